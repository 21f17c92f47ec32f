import { mkdirSync } from 'node:fs';
import { loadScenario, runScenario, simulation } from '../../src/index';
import { readDraft } from '../../src/viewer/playground/parse-draft';
import { tempDirectoryPerTest } from '../support/cli-program';
import { GOSSIP, QUORUM } from '../support/examples';
import { runCli } from '../support/run-cli';

const a = tempDirectoryPerTest();
const RANGED =
  'duration: 1s\ncluster: { nodes: 3, replication: {} }\nnetwork: { latency: 1ms..90ms }\n';

async function fingerprintOf(...args: string[]): Promise<string> {
  const result = await runCli(a.here, 'run', ...args, '--json', '--no-logs');
  return (result.json() as { run: { fingerprint: string } }).run.fingerprint;
}

test("a file's seed is the default everywhere, and a given seed replaces it", async () => {
  const text = `seed: 007\n${RANGED}`;
  a.here.write('plain.yaml', RANGED);
  a.here.write('x.yaml', text);
  const named = await fingerprintOf('plain.yaml', '--seed', '007');
  const other = await fingerprintOf('plain.yaml', '--seed', '3');
  const scenario = loadScenario(a.here.at('x.yaml'));
  const inPlayground = (text: string) => {
    const { scenario, seed = '3' } = readDraft({ file: 'x.yaml', text, seed: '3' });
    return runScenario(scenario!, { seed }).fingerprint;
  };
  expect(await fingerprintOf('x.yaml')).toBe(named);
  expect(simulation(scenario).finish().fingerprint).toBe(named);
  expect(inPlayground(text)).toBe(named);
  expect(await fingerprintOf('x.yaml', '--seed', '3')).toBe(other);
  expect(runScenario(scenario, { seed: '3' }).fingerprint).toBe(other);
  expect(inPlayground(RANGED)).toBe(other);
});

test('a file names its modules relative to itself, and a flag replaces one', async () => {
  mkdirSync(a.here.at('sub'));
  a.here.write('s.ts', QUORUM);
  a.here.write('sub/p.ts', GOSSIP);
  a.here.write('plain.yaml', RANGED);
  a.here.write('sub/x.yaml', `store: ../s.ts\nprotocol: p.ts\n${RANGED}`);
  a.here.write('sub/y.yaml', `store: missing.ts\nprotocol: p.ts\n${RANGED}`);
  const wanted = await fingerprintOf('plain.yaml', '--store', 's.ts', '--protocol', 'sub/p.ts');
  const run = runScenario(loadScenario(a.here.at('sub/x.yaml')));
  expect(run.fingerprint).toBe(wanted);
  expect(run.scenario.cluster.customStore).toBeDefined();
  expect(await fingerprintOf('sub/x.yaml')).toBe(wanted);
  expect(await fingerprintOf('sub/y.yaml', '--store', 's.ts')).toBe(wanted);
});

test.each([
  ['store: missing.ts', /x\.yaml:1:8: store: .*missing\.ts: cannot be loaded: no such file/],
  ['store: [a]', /x\.yaml:1:8: store: /],
  ['protocol: throws.js', /protocol: .*throws\.js: cannot be loaded: Error: no \(throws\.js:1\)/],
  ['seed: "a\\nb"', /x\.yaml:1:7: seed: the seed must be 1 to 200 printable/],
])('%s is rejected at its position', (line, message) => {
  a.here.write('throws.js', 'throw new Error("no");');
  a.here.write('x.yaml', `${line}\n${RANGED}`);
  expect(() => loadScenario(a.here.at('x.yaml'))).toThrow(message);
});

test('the playground rejects a module instead of running the built-in store', () => {
  const { remarks } = readDraft({ file: 'x.yaml', text: `store: s.ts\n${RANGED}`, seed: '1' });
  expect(remarks).toMatchObject([{ line: 1, isError: true }]);
});
