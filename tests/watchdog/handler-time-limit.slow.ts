import { spawnSync } from 'node:child_process';
import { buildSync } from 'esbuild';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { sweep } from '../support/trials';

const a = tempDirectoryPerTest();
const TIMEOUT = 'timed out after 0.2 s';

const PRELUDE = `
  import { execSync } from 'node:child_process';
  import { writeSync } from 'node:fs';
  import { isMainThread, Worker, workerData } from 'node:worker_threads';
  import { limitHandlerTime } from './src/watchdog/handler-time-limit';
  import { ignoreProgress, noteProgress, withTimeLimit } from './src/simulation/time-limit';
  limitHandlerTime(200);
  const loop = () => { for (;;); };
  const cpuMs = () => process.cpuUsage().user / 1000;
  const compute = (ms) => { for (const end = cpuMs() + ms; cpuMs() < end; ) JSON.stringify(process.config); };
  const sleep = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
  const attempt = (work) => {
    try {
      withTimeLimit(work);
      writeSync(1, 'ended\\n');
    } catch (error) {
      writeSync(1, error.message + '\\n');
    }
  };`;

/** Returns what a script prints in a process of its own. */
function run(script: string): string[] {
  const outfile = a.here.at('script.js');
  const stdin = { contents: PRELUDE + script, resolveDir: ROOT };
  buildSync({ stdin, bundle: true, platform: 'node', outfile });
  const { status, stdout, stderr } = spawnSync(process.execPath, [outfile], {
    encoding: 'utf8',
    timeout: 120_000,
  });
  expect([status, stderr]).toEqual([0, '']);
  return stdout.trimEnd().split('\n');
}

const ENDLESS = [
  'loop',
  `() => /^(a+)+$/.test('a'.repeat(60) + '!')`,
  '() => { for (;;) try { withTimeLimit(loop); } catch {} }',
  '() => { for (ignoreProgress(); ; ) noteProgress(); }',
];

test.each([
  ['the main thread', 'true', ENDLESS],
  ['a worker thread', '!isMainThread', sweep(ENDLESS.slice(0, 1), ENDLESS.slice(1))],
])('on %s, the limit aborts endless work, and later work runs', (_, isChosen, endless) => {
  const script = `
    if (${isChosen}) {
      [${endless.join()}].forEach(attempt);
      attempt(() => { throw new Error('its own'); });
      attempt(() => compute(10));
    } else new Worker(__filename);`;
  expect(run(script)).toEqual([...endless.map(() => TIMEOUT), 'its own', 'ended']);
});

test('the limit works while a test replaces the functions of fs', () => {
  const script = `
    const fs = require('node:fs');
    fs.readlinkSync = fs.realpathSync = fs.existsSync = () => { throw new Error('mocked'); };
    attempt(loop);`;
  expect(run(script)).toEqual([TIMEOUT]);
});

test('slow handlers do not add up', () => {
  const script = `attempt(() => { for (let i = 0; i < 100; i++, noteProgress()) compute(15); });`;
  expect(run(script)).toEqual(['ended']);
});

test('the time for which the process is suspended does not count', () => {
  const suspend = 'kill -STOP $PPID; sleep 1; kill -CONT $PPID; sleep 0.5';
  expect(run(`attempt(() => execSync('${suspend}'));`)).toEqual(['ended']);
});

test('the time of another thread does not count, and only that thread is aborted', () => {
  const script = `
    if (isMainThread) {
      const isDone = new Int32Array(new SharedArrayBuffer(4));
      for (const waits of [true, false]) new Worker(__filename, { workerData: { waits, isDone } });
    } else if (workerData.waits) {
      attempt(() => { while (Atomics.load(workerData.isDone, 0) === 0) sleep(100); });
    } else {
      compute(1000);
      attempt(loop);
      Atomics.store(workerData.isDone, 0, 1);
    }`;
  expect(run(script)).toEqual([TIMEOUT, 'ended']);
});

test('a slow machine gets more time', () => {
  // To the watching thread, its own work seems to take a hundred times as long.
  const slowClock = `
    const fs = require('node:fs');
    const read = fs.readFileSync;
    fs.readFileSync = (path, ...rest) =>
      read(path, ...rest).replace(/ \\d+/g, path.includes('thread-self') ? '$&00' : '$&');`;
  const script = `
    const threads = require('node:worker_threads');
    threads.Worker = class extends threads.Worker {
      constructor(code, options) { super(${JSON.stringify(slowClock)} + code, options); }
    };
    attempt(() => compute(1500));`;
  expect(run(script)).toEqual(['ended']);
});
