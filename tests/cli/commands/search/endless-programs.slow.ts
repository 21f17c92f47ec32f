import { LIMITS_MS } from '../../../../src/watchdog/handler-time-limit';
import { tempDirectoryPerTest } from '../../../support/cli-program';
import { runCli } from '../../../support/run-cli';

const a = tempDirectoryPerTest();

const ASK = `fetch('http://web', { signal: AbortSignal.timeout(500) })`;
const RUNAWAY = `/^(a+)+$/.test('a'.repeat(60) + '!')`;
const serving = (reply: string) =>
  `require('node:http').createServer((_, response) => response.end(String(${reply}))).listen(80);`;

const SEARCH = ['search', 's.yaml', '--seeds', '3..20', '--jobs', '1'];

function writeSystem(server: string): void {
  a.here.write('server.js', server);
  a.here.write(
    'client.mjs',
    `import { always, eventually, withFaults } from 'ringsim/check';
    await withFaults(() => eventually(() => ${ASK}));
    always((await eventually(() => ${ASK})).ok, 'answered');`,
  );
  a.here.write(
    's.yaml',
    'apps: [{ name: web, run: ./server.js }, { run: ./client.mjs, client: true }]',
  );
}

function search(server: string, ...flags: string[]) {
  writeSystem(server);
  return a.here.run(...SEARCH, ...flags);
}

test('the time limit also stops the run that plans the faults', async () => {
  writeSystem(serving(RUNAWAY));
  const limit = jest.replaceProperty(LIMITS_MS, 'command', 2000);
  const { code, stderr } = await runCli(a.here, ...SEARCH, '--faults');
  limit.restore();
  expect(stderr).toMatch(/^server.js:1: the program timed out after 2 s.*\n.* seed 3, before any/);
  expect(code).toBe(2);
});

test('a loop after a fault is reported with the seed, the fault and a command that repeats it', () => {
  const server = `const fs = require('node:fs');
    if (fs.existsSync('lock')) for (;;);
    fs.writeFileSync('lock', '');
    ${serving('1')}`;
  const { code, stderr } = search(server, '--faults');
  expect(stderr).toMatch(/^server.js:2: endless loop.*\n.* seed \d+, after these faults:\n.*crash/);
  expect(code).toBe(2);
  expect(a.here.shell(/^Replay: (.+)/m.exec(stderr)![1]!).stderr).toBe(stderr);
});

test.each([
  ['one handler', serving(RUNAWAY)],
  [
    'many handlers',
    `for (let i = 0; i < 10_000; i++) setInterval(() => 'a'.repeat(1e6).split(''), 1);`,
  ],
])('--max-time stops a run inside %s, and names its seed', (_, server) => {
  const result = search(server, '--faults', '--fail-fast', '--max-time', '1s', '--json');
  expect(result.json()).toMatchObject({ runs: 0, unfinishedSeed: 3, seedsLeft: 18 });
  expect(result.code).toBe(3);
});

test('a seed that never ends does not hide the failure of a later one', () => {
  // Seed 1 blocks its thread, so the other thread starts seed 3 only after seed 2 has failed.
  const plugin = (body: string) =>
    a.here.write(
      'p.js',
      `module.exports = { name: 'p', ownsNode: true, messages: {}, create(host) {
        const draw = host.random.below(1e9);
        ${body}
        throw new Error('drew ' + draw);
      } };`,
    );
  a.here.write('s.yaml', '{ protocol: ./p.js, duration: 1s, cluster: { nodes: 1 } }');
  plugin('');
  const [first, third] = ['1', '3'].map(
    (seed) => /drew (\d+)/.exec(a.here.run('run', 's.yaml', '--seed', seed).stderr)![1]!,
  );
  plugin(`if (draw === ${third!}) process.kill(process.pid, 'SIGINT');
    if (draw === ${first!}) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);`);
  const result = a.here.run(
    'search',
    's.yaml',
    '--no-faults',
    '--seeds',
    '3',
    '--jobs',
    '2',
    '--json',
  );
  expect(result.json()).toMatchObject({ failures: [{ seed: 2 }], seedsLeft: 3 });
});
