/** Builds the jest or vitest command that reruns a single test. */

import { relative } from 'node:path';
import { detectShell } from '../../shell/detect-shell';
import { PACKAGE_RUNNER } from '../../shell/package-runner';
import { type Shell, quoteShellArg, withEnvironment } from '../../shell/shell-quote';
import { configurationFlags } from './runner-flags';

/** What remains of 80 columns after the test runner's indentation and a label. */
const WIDTH = 67;

/** The file and name of the currently running test. */
export interface RunningTest {
  readonly testPath?: string | undefined;
  readonly currentTestName?: string | undefined;
  /** The number of its assertions so far, if the test runner counts them. */
  readonly assertionCalls?: number;
  /** The command that reruns it, if neither Jest nor Vitest has named the test. */
  readonly command?: readonly string[];
}

/** `ringsim/jest` and `ringsim/vitest` replace this, because they know the name of the test. */
export const testRunner = { running: runningScript };

/**
 * Returns the shell command that reruns the current test.
 * @param variables environment variables to set for the command
 */
export function testCommand(
  variables: Readonly<Record<string, string>>,
  { testPath = '', currentTestName = '', command }: RunningTest,
  shell = detectShell(),
): string {
  if (command !== undefined)
    return withEnvironment(
      variables,
      command.map((word) => quoteShellArg(word, shell)).join(' '),
      shell,
    );
  const path = relative(process.cwd(), testPath).replaceAll('\\', '/');
  // Vitest sets this variable in every test process.
  const commandFor = process.env['VITEST'] === undefined ? jestCommand : vitestCommand;
  const [file, pattern] = commandFor(path, currentTestName, shell);
  const all = { ...variables, ...(commandFor === jestCommand && esModuleOptions()) };
  const flags = configurationFlags().map((flag) => quoteShellArg(flag, shell));
  const start = [file, ...flags].join(' ');
  const parts = [withEnvironment(all, start, shell), `-t ${quoteShellArg(pattern, shell)}`];
  return parts.join(shell === 'posix' && parts.join(' ').length > WIDTH ? ' \\\n  ' : ' ');
}

/** Without this flag of Node.js, Jest cannot load tests that are ES modules. */
function esModuleOptions(): Record<string, string> {
  const flag = '--experimental-vm-modules';
  const options = process.env['NODE_OPTIONS'] ?? '';
  if (options.includes(flag)) return { NODE_OPTIONS: options };
  return process.execArgv.includes(flag) ? { NODE_OPTIONS: `${options} ${flag}`.trim() } : {};
}

function jestCommand(path: string, testName: string, shell: Shell): [string, string] {
  // Jest treats the path as a regular expression unless `--runTestsByPath` is given.
  const isPlain = /^[\w./ -]*$/.test(path);
  const file = isPlain
    ? quoteShellArg(path, shell)
    : `--runTestsByPath ${quoteShellArg(path, shell)}`;
  return [`${PACKAGE_RUNNER} jest ${file}`, exactPattern(testName)];
}

/**
 * Builds the vitest command for one test. Vitest reports a test's name as `suite > test` but
 * matches `-t` against `suite test`.
 */
function vitestCommand(path: string, testName: string, shell: Shell): [string, string] {
  const name = exactPattern(testName).replaceAll(' > ', '( >)? ');
  return [`${PACKAGE_RUNNER} vitest run ${quoteShellArg(path, shell)}`, name];
}

/** Returns a regular expression that matches only `name`. */
function exactPattern(name: string): string {
  return `^${name.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')}$`;
}

/** Describes the running script or `node:test` file. Inside Jest or Vitest, the file is unknown. */
export function runningScript(): RunningTest {
  const { env, argv, execArgv } = process;
  if (env['VITEST'] !== undefined)
    return { command: [PACKAGE_RUNNER, 'vitest', 'run', ...configurationFlags()] };
  if (env['JEST_WORKER_ID'] !== undefined)
    return { command: [PACKAGE_RUNNER, 'jest', ...configurationFlags()] };
  const [, testPath = '', ...args] = argv;
  // `node --test` passes dozens of default flags to each file. Only those that load code matter.
  const loads = /^(-r|--require|--import|--loader|--experimental-\w+-types)(=|$)/;
  const flags = execArgv.filter((flag, i) =>
    loads.test(flag.startsWith('-') ? flag : execArgv[i - 1]!),
  );
  return { testPath, command: ['node', ...flags, relative('.', testPath), ...args] };
}
