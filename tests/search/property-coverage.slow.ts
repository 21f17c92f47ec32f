import { readFileSync } from 'node:fs';
import { loadScenario } from '../../src/index';
import { searchScenario } from '../../src/api/search/search-scenario';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { asWritten } from '../support/as-written';

const a = tempDirectoryPerTest();

/** Each of five nodes greets n1, which lists them in their order of arrival. */
function write(members: string, more = ''): void {
  a.here.write(
    'hello.js',
    `let saved, calls = 0;
module.exports = {
  name: 'hello',
  ownsNode: true,
  tolerates: ['delay'],
  messages: { hello: { fields: {} }, beat: { fields: {} } },
  create(host) {
    const state = { arrived: [], coin: host.self === 1 && host.random.below(2) === 0, isBare: true };
    // Only the simulator validates a measurement.
    try { host.measure('not one word', 0); } catch { state.isBare = false; }
    host.setTimer(10, () => host.send(1, { kind: 'hello' }));
    // A generated fault takes effect only if there is traffic.
    (function beat() {
      host.send(host.self % 5 + 1, { kind: 'beat' });
      host.setTimer(100, beat);
    })();
    const onMessage = (from, { kind }) => kind === 'hello' && state.arrived.push(from);
    return { onMessage, inspect: () => state };
  },
  invariants: { bounded: (nodes) => [...nodes.values()].every((node) => node.arrived.length <= 5) },
  ${members}
};`,
  );
  a.here.write('x.yaml', `protocol: ./hello.js\nduration: 1s\ncluster: { nodes: 5 }\n${more}`);
}

const search = (...args: string[]) => runCli(a.here, 'search', '--no-shrink', ...asWritten(args));
const prose = (text: string) => text.replace(/\s+/g, ' ');
const CONSTANT = 'invariants: { calm: (nodes) => !nodes.get("n2")?.coin },';
const WARNING =
  'The property calm may have tested nothing: it read only `coin`, which was always false.';
const sometimes = (condition: string) =>
  `sometimes: { goal: (nodes) => [...nodes.values()].some((node) => ${condition}) },`;

/** Returns the reports of a search, of its shards, and of their merge. */
async function sharded(seeds: number) {
  const flags = ['x.yaml', '--seeds', String(seeds), '--json'];
  const shards = [];
  for (let n = 1; n <= seeds; n++)
    shards.push(await search(...flags, '--shard', `${n}/${seeds}`, '--out', `${n}.json`));
  const merged = await search('--json', '--merge', ...shards.map((_, i) => `${i + 1}.json`));
  const whole = await search(...flags, '--jobs', '1');
  expect([merged.code, merged.json()]).toEqual([whole.code, whole.json()]);
  return { shards, merged };
}

function reportInJest(): string {
  const info = jest.spyOn(console, 'info').mockImplementation();
  try {
    searchScenario(loadScenario(a.here.at('x.yaml')), { seeds: 2, faults: true });
    return prose(info.mock.calls.join(' '));
  } finally {
    info.mockRestore();
  }
}

describe('a property that tested nothing', () => {
  test('is named just before the verdict, and in Jest', async () => {
    write(CONSTANT);
    const { code, stdout } = await search('x.yaml', '--seeds', '2', '--faults');
    expect(code).toBe(0);
    expect(prose(stdout)).toMatch(/Warning: The property calm .* progress\. All 2 runs met/);
    expect(reportInJest()).toContain(`Warning: ${WARNING}`);
  });

  test('is named after a merge and a resume, even with a shard of format version 5', async () => {
    write(CONSTANT);
    const warned = { warnings: [expect.stringContaining(WARNING)] };
    expect((await sharded(2)).merged.json()).toMatchObject(warned);
    expect((await search('--resume', '1.json', '--json')).json()).toMatchObject(warned);
    const saved = JSON.parse(readFileSync(a.here.at('1.json'), 'utf8')) as { found: object };
    const found = { ...saved.found, reads: undefined };
    a.here.write('1.json', JSON.stringify({ ...saved, version: 5, found }));
    expect((await search('--json', '--merge', '1.json', '2.json')).json()).toMatchObject(warned);
  });

  test('is not named if its value differs only between seeds', async () => {
    write('invariants: { tossed: (nodes) => nodes.get("n1")?.coin !== null },');
    const { shards, merged } = await sharded(6);
    for (const shard of shards) expect(shard.stdout).toContain('tossed may have tested nothing');
    expect(merged.json()).toMatchObject({ passed: 6, warnings: [] });
  });

  test('can be eventual, but a value that changed before the deadline has varied', async () => {
    write(`settleTicks: () => 500, eventually: {
      done: (nodes) => nodes.get('n1').arrived.length === 5,
      calm: (nodes) => !nodes.get('n2')?.coin,
    },`);
    const { warnings } = (await search('x.yaml', '--seeds', '1', '--json')).json() as {
      warnings: string[];
    };
    expect(warnings).toEqual([expect.stringContaining(WARNING)]);
  });

  test('tracing does not fail a property that keeps a state in its module', async () => {
    write(`invariants: { same(nodes) {
      if (nodes.get('n1')?.isBare !== false || ++calls < 5) return true;
      const before = saved ?? nodes.get('n1');
      return before === (saved = nodes.get('n1'));
    } },`);
    expect((await search('x.yaml', '--seeds', '1')).code).toBe(0);
  });
});

describe('a sometimes property', () => {
  test('fails a search in which no run reaches it, but no single run or shard', async () => {
    write(sometimes('node.arrived.length > 5'));
    const { shards, merged } = await sharded(2);
    expect([...shards, merged].map(({ code }) => code)).toEqual([0, 0, 1]);
    expect((await runCli(a.here, 'run', 'x.yaml', '--no-logs')).code).toBe(0);
    expect(reportInJest).toThrow('sometimes(goal) never happened');
  });

  test('needs only one shard to reach it', async () => {
    write(sometimes('node.coin'));
    const { shards, merged } = await sharded(6);
    expect(shards.some(({ stdout }) => stdout.includes('"runs": 0'))).toBe(true);
    expect(merged.code).toBe(0);
  });

  test('can be reached by a schedule of the explorer', async () => {
    // A run reaches only one of these, and a seed has only two runs apart from the explorer's.
    write(`sometimes: Object.fromEntries(
      [1, 2, 3, 4, 5].map((first) => ['n' + first, (nodes) => nodes.get('n1')?.arrived[0] === first]),
    ),`);
    const { stdout } = await search('x.yaml', '--seeds', '8..8', '--faults');
    expect(stdout.match(/sometimes\(n\d\) happened in 1 of 1 runs/g)).toHaveLength(5);
  });

  test('does not count unless the simulator reaches it', async () => {
    write(sometimes('node.isBare'));
    const { code, stdout } = await search('x.yaml', '--seeds', '2', '--faults');
    expect([code, stdout]).toEqual([1, expect.stringContaining('sometimes(goal) never happened')]);
  });

  test('that throws fails the replay too', async () => {
    write(sometimes('node.arived.length > 0'));
    expect((await search('x.yaml', '--seeds', '1')).code).toBe(1);
    expect((await runCli(a.here, 'run', 'x.yaml', '--no-logs')).stderr).toContain('TypeError');
  });

  test('is not required of a scenario that reproduces a failure', async () => {
    write(`${sometimes('false')} invariants: { no: () => false },`, 'expectFailure: [invariants]');
    expect((await search('x.yaml', '--seeds', '1')).code).toBe(0);
  });
});
