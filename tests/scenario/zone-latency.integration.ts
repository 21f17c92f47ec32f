import { cluster, runScenario, type ZoneLatencySpec } from '../../src';
import { settleTicksOf } from '../../src/analysis/measures/settle-time';
import { findDerivedSettings } from '../../src/comparison/derived-settings';
import { expandVariants } from '../../src/comparison/variants';
import { replayScenario } from '../../src/history/replay-scenario';
import { parseYamlFile } from '../../src/inputs/load-scenario';
import { NO_PLUGINS } from '../../src/scenario/builder/plugins';
import { validateScenario } from '../../src/scenario/builder/cluster';
import { readYaml } from '../../src/scenario/formats/yaml/read';
import { toYaml } from '../../src/scenario/formats/yaml/write';
import type { Scenario } from '../../src/scenario/model/scenario';
import { minimalYaml } from '../../src/search/shrink/default-settings';
import { withNodes } from '../../src/search/shrink/remove-nodes';
import { typicalTicks, type ZoneLink } from '../../src/simulation/network/delay';
import { RandomRoot } from '../../src/simulation/random';
import { problemsIn, scenarioOf } from '../support/yaml-files';

const bytesOf = (text: string) => new TextEncoder().encode(text);
const file = (zoneLatency: unknown, more = '') => `duration: 1s
cluster: { nodes: 3, replication: { n: 2 }, zones: { east-us: [n1], eu: [n2], west: [n3] } }
network: { zoneLatency: ${JSON.stringify(zoneLatency)} }
${more}`;
const linksOf = ({ network }: Scenario) =>
  (network.zoneDelay as ZoneLink[])
    .map(({ from, to, delay }) => `${from}>${to} ${typicalTicks(delay)}`)
    .join(', ');

const MAP = { 'east-us': { eu: '69ms', west: '60ms' }, west: { eu: '130ms' } };
const LINKS =
  'east-us>eu 35, eu>east-us 34, east-us>west 30, west>east-us 30, eu>west 65, west>eu 65';

test.each([
  ['a map', MAP],
  [
    'tabs, with a diagonal and another region',
    '\tEast US\tAsia\tWest\tEU\nEast US\t5.2\t?\t60.1ms\t69.2\nAsia\t1\nWest\t59.9 ms\t9\t0\t130\nEU\t68.9\t\t130\t2',
  ],
  ['the lower half, without a corner', 'east-us\teu\twest\neast-us\neu\t69\nwest\t60\t130'],
  ['CSV', '"From","eu","west"\r\n"eastus",69,60\r\n"eu",,130\r\n'],
  ['Markdown', '| | eu | west |\n|---|:--:|---:|\n| east-us | 69 | 60 |\n| eu | N/A | 130 |'],
  ['spaces', '         eu     west\neast-us  69  ms  60 ms\neu       -      130'],
])('reads round trips from %s', (_, roundTrip) => {
  expect(linksOf(scenarioOf(file({ roundTrip })))).toBe(LINKS);
});

test.each([
  [{ roundTrip: 'ms eu west east-us 69 60' }, 'put `|` before the lines'],
  [{ roundTrip: 'ms eu west\neast-us 69 60\neu 130' }, 'write - in each empty cell'],
  [{ roundTrip: ',eu,west\neast-us,69,4,60' }, 'needs 2 values in the row "east-us", which has 3'],
  [{ roundTrip: ',eu,west\neast-us,69,0\neu,,1' }, 'has "0" from east-us to west: expected milli'],
  [{ roundTrip: ',eu,west\neast-us,69,60' }, 'has no time between eu and west; add one'],
  [{ roundTrip: ',eu,wset\neast-us,69,60' }, 'has no zone west; is it "wset"?'],
  [{ roundTrip: ',eu,west\neast-us,1,2\nEast US,1,2' }, 'has two rows for east-us'],
  [{ roundTrip: { ...MAP, west: { eu: 130 } } }, 'zoneLatency.roundTrip.west.eu: cannot be "130"'],
  [{ oneWay: { ...MAP, west: { eu: '0ms' } } }, 'zoneLatency.oneWay.west.eu: cannot be "0ms"'],
  [{ roundTrip: MAP, oneWay: MAP }, 'only one form is allowed'],
  [{ oneWay: MAP, max: '1ms' }, 'applies only to a `distribution`'],
  [{ west: { eu: '1ms' } }, 'expected one of distribution, roundTrip, oneWay'],
])('rejects %j', (zoneLatency, problem) => {
  expect(problemsIn(file(zoneLatency))).toEqual([expect.stringContaining(problem)]);
});

test.each([
  [{ ...MAP, eu: { west: '0.6ms' }, west: {} }, 'takes 2 ms instead of'],
  [{ ...MAP, eu: { wset: '9ms' } }, '"wset" is not in `cluster.zones`'],
  [{ ...MAP, eu: { eu: '9ms' } }, '`latency` applies within a zone'],
])('warns of %j', (roundTrip, warning) => {
  const { warnings } = readYaml('x.yaml', bytesOf(file({ roundTrip })));
  expect(warnings).toEqual([expect.stringContaining(warning)]);
});

test('a table survives writing, and the removal of a zone', () => {
  const jitter = { distribution: 'uniform', min: '5ms', max: '9ms' };
  const scenario = scenarioOf(file({ oneWay: { ...MAP, eu: { west: jitter } } }));
  expect(scenarioOf(toYaml(scenario))).toEqual(scenario);
  expect(scenarioOf(minimalYaml(scenario))).toEqual(scenario);
  const smaller = withNodes(scenario, [1, 3]);
  expect(linksOf(smaller)).toBe('east-us>west 60, west>east-us 60');
  expect(() => {
    validateScenario({ ...scenario, network: smaller.network });
  }).toThrow('needs one link from each zone to each other zone');
});

test('derived times follow the slowest link of the cluster', () => {
  const settleTicks = (zoneLatency: unknown) => settleTicksOf(scenarioOf(file(zoneLatency)));
  const roundTrip = ',eu,west,moon\neast-us,69,60,2600\neu,,1300';
  expect(settleTicks({ roundTrip })).toBe(settleTicks('650ms'));
  expect(settleTicks({ roundTrip })).toBeGreaterThan(settleTicks('35ms'));
});

test('a comparison can vary one pair, and shows the delays that follow', () => {
  const name = 'network.zoneLatency.roundTrip.west.eu';
  const { variants } = expandVariants([{ name, texts: ['20ms', '80ms'] }]);
  const scenarios = variants.map(({ overrides }) =>
    parseYamlFile('x.yaml', bytesOf(file({ roundTrip: MAP })), overrides, NO_PLUGINS).scenarioFor(
      '1',
    ),
  );
  expect(findDerivedSettings(variants, scenarios)).toMatchObject([
    { name: 'network.zoneLatency.oneWay.eu.west', values: ['10ms', '40ms'] },
    { name: 'network.zoneLatency.oneWay.west.eu', values: ['10ms', '40ms'] },
  ]);
});

test.each(Array.from({ length: 12 }, (_, i) => String(i + 1)))(
  'a write takes the round trip to the replica that completes its quorum, for table %s',
  (seed) => {
    const draw = new RandomRoot(seed).stream('table');
    const zones = ['e', 'd', 'c', 'b', 'a'].slice(draw.below(3));
    const count = zones.length;
    const w = draw.integer(2, count);
    // Each pair has a time above the diagonal, below it, or both.
    const ms = zones.map(() => zones.map((): number | undefined => draw.integer(20, 3000) / 10));
    for (let i = 0; i < count; i++)
      for (let j = 0; j < i; j++) {
        const omitted = draw.below(3);
        if (omitted < 2) ms[omitted ? i : j]![omitted ? j : i] = undefined;
      }
    const lines = [['', ...zones], ...ms.map((row, i) => [zones[i], ...row])];
    const zoneLatency: ZoneLatencySpec = {
      roundTrip: lines.map((line) => line.join('\t')).join('\n'),
    };
    const scenario = cluster({
      nodes: count,
      duration: '1s',
      start: 'converged',
      membership: 'swim',
      zones: Object.fromEntries(zones.map((zone, i) => [zone, [`n${i + 1}` as const]])),
      replication: { n: count, w },
      network: { zoneLatency, selfMessages: 'local' },
      workload: {
        operations: zones.map((key, i) => ({
          at: '100ms',
          operation: 'put',
          key,
          value: 'v',
          coordinator: `n${i + 1}` as const,
        })),
      },
    });
    const expected = zones.map((_, i) => {
      const roundTrips = zones.map((_, j) => {
        const given = [ms[i]![j], ms[j]![i]].filter((each) => each !== undefined);
        return i === j ? 0 : given.reduce((a, b) => a + b) / given.length;
      });
      return roundTrips.sort((a, b) => a - b)[w - 1]!;
    });
    const run = runScenario(scenario, { seed });
    const ends = new Map(
      run.events.where({ kind: 'completed' }).map(({ key, time }) => [key, time]),
    );
    // Only the rounding to whole ticks may differ.
    const errors = zones.map((key, i) => Math.abs(ends.get(key)! - 100 - expected[i]!));
    expect(Math.max(...errors)).toBeLessThan(0.5 + 1e-9);
    const saved = JSON.parse(JSON.stringify(run.record())) as ReturnType<typeof run.record>;
    expect(runScenario(replayScenario(saved), { seed }).fingerprint).toBe(run.fingerprint);
  },
);

test('the row of a table is the sender', () => {
  const roundTrip = ',east-us,eu,west\neast-us,,20,60\neu,80,,130';
  expect(linksOf(scenarioOf(file({ roundTrip })))).toContain('east-us>eu 10, eu>east-us 40');
  const operations =
    'workload: { operations: [{ at: 500ms, operation: put, key: k, value: v, coordinator: n1 }] }';
  const { events } = runScenario(
    scenarioOf(
      file({ roundTrip }, operations)
        .replace('nodes: 3', 'nodes: 3, start: converged, membership: swim')
        .replace('n: 2', 'n: 3'),
    ),
    { seed: '1' },
  );
  expect(events.where({ kind: 'served', node: 'n2' })).toMatchObject([{ time: 510 }]);
});
