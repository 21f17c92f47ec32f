/**
 * Runs the CLI in the test's process, about ten times faster than spawning it. Use
 * `TempDirectory.run` to test signals, pipes, terminals, memory use or module loading.
 */

import './set-cli-name';
import { spawnSync } from 'node:child_process';
import { Writable } from 'node:stream';
import { runCommandLine } from '../../src/cli/command-line';
import { ENVIRONMENT, type TempDirectory, Result, ROOT } from './cli-program';

/** Captures stdout or stderr. Acts as a terminal if `columns` is set. */
class CapturedStream extends Writable {
  text = '';
  readonly isTTY: boolean;

  constructor(readonly columns?: number) {
    super();
    this.isTTY = columns !== undefined;
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: () => void): void {
    this.text += chunk.toString();
    done();
  }
}

/** Runs the CLI with `here` as its working directory. */
export function runCli(here: Pick<TempDirectory, 'path'>, ...args: string[]): Promise<Result> {
  return captureOutput(here, () => runCommandLine(args));
}

/** Runs the CLI with stdout attached to a fake terminal of the given width. */
export function runCliOnTerminal(
  columns: number,
  here: TempDirectory,
  ...args: string[]
): Promise<Result> {
  return captureOutput(here, () => runCommandLine(args), new CapturedStream(columns));
}

/**
 * Runs a function in `here` and captures its output and exit code. Calls must not overlap, because
 * a process has only one working directory.
 */
export async function captureOutput(
  here: Pick<TempDirectory, 'path'>,
  part: () => Promise<number>,
  stdout = new CapturedStream(),
): Promise<Result> {
  const stderr = new CapturedStream();
  const replaced = [
    jest.spyOn(process, 'stdout', 'get').mockReturnValue(stdout as never),
    jest.spyOn(process, 'stderr', 'get').mockReturnValue(stderr as never),
    // yargs prints help with console.log.
    jest.spyOn(console, 'log').mockImplementation((text) => stdout.write(`${text}\n`)),
  ];
  process.chdir(here.path);
  try {
    const status = await part();
    return new Result({ status, stdout: stdout.text, stderr: stderr.text });
  } finally {
    process.chdir(ROOT);
    for (const spy of replaced) spy.mockRestore();
  }
}

/** Runs a command line that the CLI printed, using a real shell to split it into arguments. */
export function runCliCommand(here: TempDirectory, command: string): Promise<Result> {
  const { stdout } = spawnSync('sh', ['-c', `printf '%s\\0' ${command}`], {
    cwd: here.path,
    encoding: 'utf8',
    env: ENVIRONMENT,
  });
  const [program, ...args] = stdout.split('\0').slice(0, -1);
  if (program !== './Application') throw new Error(`not an ./Application command: ${command}`);
  return runCli(here, ...args);
}
