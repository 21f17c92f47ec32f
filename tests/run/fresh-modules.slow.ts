/** Which runs get a fresh instance of a plug-in's module, and which show its console output. */

import { tempDirectoryPerTest } from '../support/cli-program';
import { lonelyProtocol, SCENARIO } from './lonely-protocol';

const a = tempDirectoryPerTest();

const STALE = 'left from another run';
const COUNT = `if (runs++ > 0) throw new Error('${STALE}'); console.log('counted');`;
const COUNTING = lonelyProtocol(COUNT);
const ASYNC = `{ name: 'lonely', async: true, messages: {}, noticeTicks: () => 500, create(host) {
  if (host.self === 1) { ${COUNT} }
  return { view: { size: 1, members: () => [host.self], stateOf: () => undefined } };
} }`;

/** The file and the source of a module for each loader. */
const MODULES = {
  commonjs: ['p.js', `let runs = 0; module.exports = ${COUNTING};`],
  bundle: ['p.ts', `let runs = 0; export default ${COUNTING};`],
  async: ['p.js', `let runs = 0; module.exports = ${ASYNC};`],
  import: ['p.mjs', `let runs = await 0; export default ${COUNTING};`],
} as const;

/** Returns the exit code, and the number of runs whose console output was shown. */
function run(loader: keyof typeof MODULES, command: string) {
  const [file, source] = MODULES[loader];
  a.here.write(file, source);
  a.here.write('x.yaml', SCENARIO);
  const { code, stdout, stderr } = a.here.run(...command.split(' '), '--protocol', file);
  expect(stdout + stderr).not.toContain(STALE);
  return { code, shown: stdout.match(/\] counted$/gm)?.length ?? 0 };
}

test.each(['async', 'import'] as const)('each seed of run is fresh and shown: %s', (loader) => {
  expect(run(loader, 'run x.yaml --seeds 2')).toEqual({ code: 1, shown: 2 });
});

test.each(['commonjs', 'bundle', 'async', 'import'] as const)(
  'each pass of explain is fresh: %s',
  (loader) => {
    const { code, shown } = run(loader, 'explain x.yaml');
    expect(code).toBe(0);
    expect(shown).toBeGreaterThan(0);
  },
);

test.each([
  ['commonjs', 'shrink x.yaml', 0],
  ['bundle', 'search x.yaml --no-faults --seeds 2 --jobs 1', 1],
  ['async', 'search x.yaml --no-faults --seeds 2 --jobs 1', 1],
] as const)('each seed and candidate is fresh and muted: %s, %s', (loader, command, code) => {
  expect(run(loader, command)).toEqual({ code, shown: 0 });
  // A candidate with stale state would fail in another way, and so be rejected.
  const shrunk = a.here.list('shrunk').find((name) => name.endsWith('.yaml'))!;
  expect(a.here.read('shrunk', shrunk)).toContain('nodes: 2');
});

// Shrinking is synchronous, so it cannot import a module again.
test('each seed of search is fresh and muted: import', () => {
  const search = 'search x.yaml --no-faults --seeds 2 --jobs 1 --no-shrink';
  expect(run('import', search)).toEqual({ code: 1, shown: 0 });
});
