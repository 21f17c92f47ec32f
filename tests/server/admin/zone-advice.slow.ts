import { parseOwnersStatus } from '../../../src/cli/commands/owners/owners-status';
import { formatZoneTable } from '../../../src/cli/terminal/zone-table';
import type { NodeName } from '../../../src/host/base/address';
import { diagnosisFields, forceWarnings, zoneNotices } from '../../../src/server/admin/ring-advice';
import { commandOf, ProductionCluster } from '../../support/production-cluster';

const list = (nodes: readonly number[]) =>
  nodes
    .map((node) => `n${node}`)
    .sort()
    .join(' ');
const NO_STREAMING = { link: { cut: true }, messages: ['streamKeys'] } as const;

/** Each letter is the zone of a node, and `-` is none. The nodes after a space are spares. */
function clusterOf(layout: string): ProductionCluster {
  const letters = layout.match(/\S/g)!;
  const names = letters.map((_, i): NodeName => `n${i + 1}`);
  const zones: Record<string, NodeName[]> = {};
  for (const [i, zone] of letters.entries()) if (zone !== '-') (zones[zone] ??= []).push(names[i]!);
  const later = names.slice(layout.split(' ')[0]!.length);
  // A simulated node is a spare if a step adds it to the ring.
  const faults = later.flatMap(
    (node) =>
      [
        { at: '2s', start: node },
        { at: '50min', addOwner: node },
      ] as const,
  );
  return new ProductionCluster({ nodes: names.length, zones, later, faults }).wait(6);
}

function statusOf(sim: ProductionCluster, node = 1) {
  const fields = diagnosisFields(sim.active(node)!.ringFacts(), list);
  const status = parseOwnersStatus(
    Object.entries(fields)
      .map((field) => field.join(':'))
      .join('\r\n'),
  );
  const said = status.warnings.map(({ problem }) => problem).join('\n');
  return { ...status, health: fields['ring_health'], said };
}

test.each(['abc a', 'aabbc', 'aaa'])('the layout %s has no warning', (layout) => {
  expect(statusOf(clusterOf(layout))).toMatchObject({
    health: 'ok',
    problems: [],
  });
});

test('force-remove does not warn about the only zone', () => {
  const sim = clusterOf('aaaa')
    .inject({ crash: { nodes: [4] } })
    .wait(20);
  expect(forceWarnings(sim.active(1)!.ringFacts(), [4], list).join()).not.toContain('loss of zone');
});

test('the status and the log have the zone of a spare', () => {
  const sim = clusterOf('abc d');
  expect(statusOf(sim).nodeZones.get('n4')).toBe('d');
  expect([...zoneNotices(sim.active(1)!.ringFacts(), list).keys()]).toEqual([
    'n4 is in zone d, and is not an owner',
  ]);
});

test.each([
  ['abc-', 'These nodes have no zone: n4.'],
  ['abc -', 'These nodes have no zone: n4.'],
  ['--- a', 'These nodes have no zone: n1 n2 n3.'],
  ['abcA', 'differ only in case: A a (n1 n4).'],
  ['abc B', 'differ only in case: B b (n2 n4).'],
  ['aab c', 'The loss of zone a (n1 n2) would leave keys without a quorum'],
  ['aabc', 'The loss of zone a (n1 n2) would stop ring changes'],
])('every node warns about the layout %s', (layout, text) => {
  const sim = clusterOf(layout);
  for (const node of [1, 2, 3, 4]) {
    expect(statusOf(sim, node)).toMatchObject({ health: 'degraded', warnings: { length: 1 } });
    expect(statusOf(sim, node).said).toContain(text);
  }
});

test.each([
  ['abc a', { addOwner: 4, replaces: 3 }, 'zone a (n1 n4) would leave keys'],
  ['aabbc', { removeOwner: 5 }, 'zone b (n3 n4) would leave keys'],
  ['abc a', { addOwner: 4 }, 'zone a (n1 n4) would stop ring changes'],
])('in %s, the change %j has a warning from its start', (layout, change, text) => {
  const sim = clusterOf(layout)
    .inject({ ...NO_STREAMING, for: 2000 }, change)
    .wait(1);
  expect(statusOf(sim).health).toBe('changing');
  expect(statusOf(sim).said).toContain(`After the ring change, the loss of ${text}`);
  expect(statusOf(sim.wait(8)).said).toContain(`The loss of ${text}`);
});

test.each([
  ['is down', 'abbcc', [{ crash: { nodes: [5] } }]],
  [
    'is rebuilding',
    'abbcc',
    [NO_STREAMING, { crash: { nodes: [5] }, wipe: true, restartAfter: 1 }],
  ],
  ['is down while it joins', 'abbc c', [NO_STREAMING, { addOwner: 5 }, { crash: { nodes: [5] } }]],
] as const)(
  'the table predicts the reads that fail without zone a, if n5 %s',
  (_, layout, faults) => {
    const sim = clusterOf(layout);
    for (const fault of faults) sim.inject(fault).wait(0.5);
    const { zones, said } = statusOf(sim.wait(15));
    expect(said).toBe('Without n5, keys need each of these zones for their quorum: a b.');
    expect(zones[2]!.withoutQuorum).toBe(0);
    sim.inject({ crash: { nodes: [1] } });
    const outcomes = sim.await<string[]>((done) => {
      const seen: string[] = [];
      for (let i = 0; i < 300; i++)
        sim.submit(2, commandOf('read', `key ${i}`), ({ outcome }) => {
          if (seen.push(outcome) === 300) done(seen);
        });
    });
    const failed = outcomes.filter((outcome) => outcome !== 'ok').length;
    // Three standard deviations of a sample of 300 keys.
    expect(Math.abs(failed / 300 - zones[0]!.withoutQuorum)).toBeLessThan(0.087);
  },
);

test('with two zones down, the quorum is lost, and no warning claims that the last zone keeps it', () => {
  const sim = clusterOf('abc')
    .inject({ crash: { nodes: [2, 3] } })
    .wait(30);
  const { problems, said } = statusOf(sim);
  expect(problems[0]!.problem).toContain('100% of the key space has no quorum.');
  expect(said).toBe('');
});

test('with a zone down, ring changes need the others, and force-remove warns about the layout', () => {
  const sim = clusterOf('aabbc')
    .inject({ crash: { nodes: [5] } })
    .wait(20);
  const table = formatZoneTable(statusOf(sim).zones, 5, ['n5']);
  expect(table).toMatch(/^a .*100% of keys lose their quorum; ring changes stop$/m);
  expect(table).toMatch(/^c .*every key keeps its quorum$/m);
  expect(forceWarnings(sim.active(1)!.ringFacts(), [5], list).join()).toContain(
    'After the ring change, the loss of zone a',
  );
});

test.each([
  ['aabbcc', [{ removeOwner: 5 }], 'owners add n5', { addOwner: 5 }],
  ['aabbcc a', [{ addOwner: 7, replaces: 5 }], 'owners remove n7', { removeOwner: 7 }],
])('in %s, the advice for the stuck change %j cancels it', (layout, change, command, cancel) => {
  const sim = clusterOf(layout)
    .inject({ crash: { nodes: [5, 6] } })
    .wait(20);
  expect(statusOf(sim.inject(...change).wait(3)).problems[0]).toMatchObject({ command });
  expect(statusOf(sim.inject(cancel).wait(3)).problems[0]).toMatchObject({
    command: 'owners replace n5 NEW',
  });
});
