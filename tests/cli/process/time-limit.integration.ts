import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { buildSync } from 'esbuild';

/** Runs a script in a separate process, because CPU time and signals are per process. */
function runScript(contents: string, thread = 'main'): { status: number | null; output: string } {
  const stdin = { contents, resolveDir: resolve('src/cli/process') };
  const bundle = buildSync({ stdin, bundle: true, platform: 'node', write: false });
  const [file] = bundle.outputFiles;
  const onWorker = `new (require('node:worker_threads').Worker)(${JSON.stringify(file!.text)}, { eval: true })`;
  const input = thread === 'main' ? file!.text : onWorker;
  const { status, stdout, stderr } = spawnSync(process.execPath, ['-'], { input });
  return { status, output: `${stdout.toString()}${stderr.toString()}` };
}

// On the main thread, the slices of one event loop turn exceed the limit together. On a worker
// thread, only all slices do, because its wall-clock limit needs a margin for a busy machine.
test.each([
  ['main', 60, 15],
  ['worker', 1000, 30],
])('on the %s thread, the limit applies to each slice separately', (thread, limitMs, sliceMs) => {
  const script = `
    import { runSlicesWithTimeLimit } from './time-limit';
    const spentMs = () => {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1000;
    };
    let done = 0;
    const piece = () => {
      const endMs = spentMs() + ${sliceMs};
      while (spentMs() < endMs);
      return ++done === 40 ? 'done' : undefined;
    };
    let result;
    while (result === undefined) result = runSlicesWithTimeLimit(piece, ${limitMs});
    process.stdout.write(result);`;
  expect(runScript(script, thread)).toEqual({ status: 0, output: 'done' });
});

test('a pending signal is handled before work starts', () => {
  const script = `
    import { readFile } from 'node:fs/promises';
    import { flushSignals, withTimeLimit } from './time-limit';
    process.once('SIGINT', () => process.exit(130));
    // An I/O callback runs after the event loop has polled for signals.
    readFile(process.execPath).then(async () => {
      process.kill(process.pid, 'SIGINT');
      await flushSignals();
      withTimeLimit(() => undefined);
    });`;
  expect(runScript(script)).toEqual({ status: 130, output: '' });
});
