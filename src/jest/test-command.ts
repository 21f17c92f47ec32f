/** Builds the jest or vitest command that reruns a single test. */

import { relative } from 'node:path';
import { detectShell } from '../io/detect-shell';
import { type Shell, quoteShellArg, withEnvironment } from '../io/shell-quote';

/** The file and name of the currently running test. */
export interface RunningTest {
  readonly testPath?: string | undefined;
  readonly currentTestName?: string | undefined;
}

/**
 * Returns the shell command that reruns the current test.
 * @param variables environment variables to set for the command
 */
export function testCommand(
  variables: Readonly<Record<string, string>>,
  { testPath = '', currentTestName = '' }: RunningTest,
  shell = detectShell(),
): string {
  const path = relative(process.cwd(), testPath).replaceAll('\\', '/');
  // Vitest sets this variable in every test process.
  const commandFor = process.env['VITEST'] === undefined ? jestCommand : vitestCommand;
  return withEnvironment(variables, commandFor(path, currentTestName, shell), shell);
}

function jestCommand(path: string, testName: string, shell: Shell): string {
  // Jest treats the path as a regular expression unless `--runTestsByPath` is given.
  const isPlain = /^[\w./ -]*$/.test(path);
  const file = isPlain
    ? quoteShellArg(path, shell)
    : `--runTestsByPath ${quoteShellArg(path, shell)}`;
  return `npx jest ${file} -t ${quoteShellArg(exactPattern(testName), shell)}`;
}

/**
 * Builds the vitest command for one test. Vitest reports a test's name as `suite > test` but
 * matches `-t` against `suite test`.
 */
function vitestCommand(path: string, testName: string, shell: Shell): string {
  const name = exactPattern(testName).replaceAll(' > ', '( >)? ');
  return `npx vitest run ${quoteShellArg(path, shell)} -t ${quoteShellArg(name, shell)}`;
}

/** Returns a regular expression that matches only `name`. */
function exactPattern(name: string): string {
  return `^${name.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')}$`;
}
