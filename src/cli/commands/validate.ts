/** `validate`: checks scenario files without running them. */

import type { Argv } from 'yargs';
import { formatTitle } from '../../analysis/summary/run-summary';
import { InputError, escapeControlCharacters } from '../../common/input-error';
import { command, requireScenarioFiles } from './command';
import { formatCommand, readScenarios, formatPluginFlags } from '../files/scenario-file';
import { DEFAULT_SEED } from '../../io/default-seed';
import { loadColors, printLine, warn } from '../terminal/terminal';
import { withPluginFlags } from '../flags/plugin-flags';
import { loadPlugins } from '../files/plugin-modules';
import { type PluginPaths, type Plugins } from '../../scenario/builder/plugins';

const BAD_INPUT = 2;

export const validate = command({
  name: 'validate',
  words: '[files..]',
  describe: 'Check scenario files without running them',
  flags: validateFlags,
  run: async (flags) =>
    validateFiles(requireScenarioFiles(flags, 'validate'), flags, await loadPlugins(flags)),
});

function validateFlags(flags: Argv) {
  return withPluginFlags(flags)
    .positional('files', {
      type: 'string',
      array: true,
      describe: 'Scenario files to validate',
    } as const)
    .example('$0 validate testcases/minority.yaml', 'Validate one scenario')
    .example('$0 validate testcases/*', 'Validate all files in a directory');
}

/** Validates each file. Returns exit code 0 if all are valid scenarios, otherwise 2. */
async function validateFiles(
  files: readonly string[],
  paths: PluginPaths,
  plugins: Plugins,
): Promise<number> {
  printLine(`Validating ${count(files.length, 'file')}`);
  let wrong = 0;
  for (const file of files) {
    try {
      const [read] = readScenarios([file], undefined, plugins);
      const scenario = read!.scenarioFor(DEFAULT_SEED);
      const { faults, expect, expectFailure } = scenario;
      const checks = expect.length + expectFailure.length;
      const plan = `${count(faults.length, 'fault')}, ${count(checks, 'check')}`;
      printLine(escapeControlCharacters(`${file}: ${formatTitle(scenario)}; ${plan}`));
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      wrong++;
      warn(error.message);
    }
  }
  const color = await loadColors();
  if (wrong === 0) {
    const words =
      files.length === 1 ? 'The file is valid.' : `All ${files.length} files are valid.`;
    printLine(
      `${color.green(words)} To run: ${formatCommand('run', ...files)}${formatPluginFlags(paths)}`,
    );
    return 0;
  }
  printLine(
    color.red(`${wrong} of ${count(files.length, 'file')} ${wrong === 1 ? 'has' : 'have'} errors.`),
  );
  return BAD_INPUT;
}

function count(number: number, what: string): string {
  return `${number} ${what}${number === 1 ? '' : 's'}`;
}
