import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { buildSync } from 'esbuild';
import { TimeLimitError, withTimeLimit } from '../../../src/cli/workers/time-limit';

const LIMIT_MS = 100;

/** Lets the clock go on without the processor, as it does while a program is stopped. */
function stopProcess(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

test('a program that was stopped for longer than the limit resumes', () => {
  const work = () => {
    stopProcess(3 * LIMIT_MS);
    return 'done';
  };
  expect(withTimeLimit(work, LIMIT_MS)).toBe('done');
});

test('what does not end is ended, time after time', () => {
  const work = () => {
    for (;;);
  };
  for (let time = 0; time < 3; time++) {
    expect(() => withTimeLimit(work, LIMIT_MS)).toThrow(new TimeLimitError(LIMIT_MS));
  }
  expect(withTimeLimit(() => 'done', LIMIT_MS)).toBe('done');
});

/** Runs a script beside the code under test, in a program of its own: all threads of a program share its limits. */
function runScript(contents: string): { status: number | null; output: string } {
  const stdin = { contents, resolveDir: resolve('src/cli') };
  const bundle = buildSync({ stdin, bundle: true, platform: 'node', write: false });
  const [file] = bundle.outputFiles;
  const { status, stdout, stderr } = spawnSync(process.execPath, ['-'], { input: file!.text });
  return { status, output: `${stdout.toString()}${stderr.toString()}` };
}

test('each piece of a long work has the limit to itself', () => {
  // So little that a few pieces together, before others have their turn, are sure to pass it.
  const limitMs = 60;
  const script = `
    import { piecesWithinTime } from './time-limit';
    const spentMs = () => {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1000;
    };
    let done = 0;
    const piece = () => {
      const endMs = spentMs() + ${limitMs / 4};
      while (spentMs() < endMs);
      return ++done === 40 ? 'done' : undefined;
    };
    let result;
    while (result === undefined) result = piecesWithinTime(piece, ${limitMs});
    process.stdout.write(result);`;
  expect(runScript(script)).toEqual({ status: 0, output: 'done' });
});

test('a signal that waits has its turn before work begins', () => {
  const script = `
    import { readFile } from 'node:fs/promises';
    import { signalsIn, withinTime } from './time-limit';
    process.once('SIGINT', () => process.exit(130));
    // What follows a file that was read comes after that turn's look at the signals.
    readFile(process.execPath).then(async () => {
      process.kill(process.pid, 'SIGINT');
      await signalsIn();
      withinTime(() => undefined);
    });`;
  expect(runScript(script)).toEqual({ status: 130, output: '' });
});
