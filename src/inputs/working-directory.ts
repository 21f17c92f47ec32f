import { existsSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { InputError } from '../common/input-error';
import { resolveScenarioPath } from './bundled-scenarios';

/**
 * Calls `read`, and says where it looked if one of its paths does not exist. The working directory of
 * a test is that of its runner, which need not be where the test file is.
 */
export function namingWorkingDirectory<T>(paths: readonly string[], read: () => T): T {
  try {
    return read();
  } catch (error) {
    const isMissing = (path: string) => !isAbsolute(path) && !existsSync(resolveScenarioPath(path));
    if (!(error instanceof InputError && paths.some(isMissing))) throw error;
    const where = `relative paths start from the working directory, ${process.cwd()}`;
    throw new InputError(error.location, `${error.problem} (${where})`);
  }
}
