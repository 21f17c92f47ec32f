/** The commands that start from cached bytecode, and the search that starts on the main thread. */

import { mkdirSync, readFileSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';

const a = tempDirectoryPerTest();

const run = (...args: string[]) => a.here.runWith({ XDG_CACHE_HOME: a.here.path }, ...args);

beforeEach(() => a.here.write('a.yaml', 'duration: 1s\ncluster: { nodes: 1 }\n'));

test('a second run reuses the bytecode of the first, and plug-ins can still use import()', () => {
  const definition =
    "{ name: 'p', ownsNode: true, messages: {}, create: () => ({ onMessage() {} }) }";
  a.here.write('p.mjs', `await 0; export default ${definition};`);
  a.here.write('p.js', `import('node:os'); module.exports = ${definition};`);
  const saved = () =>
    a.here.list('ringsim').map((name) => statSync(a.here.at('ringsim', name)).ino);
  const first = run('run', 'a.yaml', '--protocol', './p.js');
  const before = saved();
  for (const file of ['./p.js', './p.mjs']) {
    const { code, stderr, fingerprint } = run('run', 'a.yaml', '--protocol', file);
    expect([code, stderr, fingerprint]).toEqual([0, '', first.fingerprint]);
  }
  expect([before.length, saved()]).toEqual([1, before]);
});

test('saving bytecode removes the oldest, and no other file', () => {
  mkdirSync(a.here.at('ringsim'), 0o700);
  const others = [`${'a'.repeat(64)}.cache`, 'notes.txt'];
  const old = Array.from({ length: 40 }, (_, i) => `${i}.cache`);
  for (const [i, name] of [...others, ...old].entries())
    utimesSync(a.here.at(a.here.write(`ringsim/${name}`, '')), i, i);
  run('run', 'a.yaml');
  const left = a.here.list('ringsim');
  expect(left).toEqual(expect.arrayContaining([...others, ...old.slice(-31)]));
  expect(left).toHaveLength(others.length + 32);
});

test("the tests' commands do not use the developer's cache", () => {
  expect(a.here.shell('echo $XDG_CACHE_HOME').stdout).toBe(`${join(ROOT, '.build')}\n`);
});

test('the bundle calls import(), which fails in cached code, only for replay and serve', () => {
  const bundle = readFileSync(join(ROOT, 'dist/ringsim.js'), 'utf8');
  const calls = bundle.match(/(?<=(await|return) import\()[^)]*/g)!;
  expect(calls.sort()).toEqual(['"node:inspector"', expect.stringMatching(/^PACKAGE\d*$/)]);
});

// One other character, as in a regular expression, makes V8 keep the source in twice the memory.
test.each(['ringsim.js', 'course.js', 'core.js'])('the bundle %s is ASCII', (name) => {
  const bundle = readFileSync(join(ROOT, 'dist', name), 'utf8');
  expect(/\P{ASCII}.{0,40}/u.exec(bundle)?.[0]).toBeUndefined();
});

test.each([
  ['the first seed', 'false'],
  ['a later seed', 'draw % 4 !== 0'],
  ['no seed', 'true'],
])('a search that fails with %s finds the same with --fail-fast', async (name, holds) => {
  a.here.write(
    'p.js',
    `module.exports = {
      name: 'p', ownsNode: true, messages: {},
      create(host) {
        const draw = host.random.below(1000);
        return { onMessage() {}, inspect: () => draw };
      },
      invariants: { lucky: (nodes) => [...nodes.values()].every((draw) => ${holds}) },
    };`,
  );
  const search = [
    'search',
    'a.yaml',
    '--no-faults',
    '--protocol',
    './p.js',
    '--no-shrink',
    '--json',
    '--seeds',
  ];
  const { runs, failures } = a.here.run(...search, '20', '--fail-fast').json() as {
    runs: number;
    failures: unknown[];
  };
  expect(runs === 1 ? 'the first seed' : runs < 20 ? 'a later seed' : 'no seed').toBe(name);
  expect((await runCli(a.here, ...search, String(runs))).json()).toMatchObject({ runs, failures });
});

test('Ctrl-C during the first seed still prints how to resume', () => {
  a.here.write(
    'p.js',
    `const interrupt = process.kill.bind(process, process.pid, 'SIGINT');
    module.exports = { name: 'p', ownsNode: true, messages: {}, create() { interrupt(); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0); } };`,
  );
  const { code, lastLine } = run(
    'search',
    'a.yaml',
    '--no-faults',
    '--protocol',
    './p.js',
    '--fail-fast',
  );
  expect(lastLine).toContain('Interrupted with 1000 seeds left. To resume:');
  expect(code).toBe(130);
});
