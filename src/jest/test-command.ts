/** Builds the jest or vitest command that reruns a single test. */

import { relative } from 'node:path';
import { thisShell } from '../cli/this-shell';
import { type Shell, shellWord, withEnvironment } from '../cli/shell';

/** The file and name of the currently running test. */
export interface RunningTest {
  readonly testPath?: string | undefined;
  readonly currentTestName?: string | undefined;
}

/** @param variables environment variables to set for the command */
export function testCommand(
  variables: Readonly<Record<string, string>>,
  { testPath = '', currentTestName = '' }: RunningTest,
  shell = thisShell(),
): string {
  const path = relative(process.cwd(), testPath).replaceAll('\\', '/');
  // Vitest sets this variable in every test process.
  const commandFor = process.env['VITEST'] === undefined ? jestCommand : vitestCommand;
  return withEnvironment(variables, commandFor(path, currentTestName, shell), shell);
}

function jestCommand(path: string, testName: string, shell: Shell): string {
  // Jest treats the path as a regular expression unless `--runTestsByPath` is given.
  const isPlain = /^[\w./ -]*$/.test(path);
  const file = isPlain ? shellWord(path, shell) : `--runTestsByPath ${shellWord(path, shell)}`;
  return `npx jest ${file} -t ${shellWord(exactly(testName), shell)}`;
}

/** Vitest reports a test's name as `suite > test` but matches `-t` against `suite test`. */
function vitestCommand(path: string, testName: string, shell: Shell): string {
  const name = exactly(testName).replaceAll(' > ', '( >)? ');
  return `npx vitest run ${shellWord(path, shell)} -t ${shellWord(name, shell)}`;
}

/** Returns a regular expression that matches only `name`. */
function exactly(name: string): string {
  return `^${name.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')}$`;
}
