import * as fc from 'fast-check';
import { createApplication } from '../../../src/application/create-application';
import type { FaultStep, ResolvedFault, Target } from '../../../src/scenario/model/fault-plan';
import { runScenario } from '../../../src/index';
import { positionOfKey } from '../../../src/hash-table/ring/placement/course-hash';
import { RandomRoot } from '../../../src/simulation/random';
import { range } from '../../support/course-logs';
import { eventsOf, quiet } from '../../support/course-runs';

/** Ring positions of nodes 1 to 10 under the course's hash. */
const POSITIONS = [73, 99, 368, 53, 67, 0, 413, 494, 272, 240];
const ALL_UP = 5;

function step(id: string, at: number, crash: Target): FaultStep {
  return { id, at, crash };
}

function applied(plan: readonly FaultStep[], seed = '1', nodes = 10) {
  const last = Math.max(...plan.map((fault) => ('at' in fault ? fault.at : 0)));
  const application = createApplication({ ...quiet(nodes, last + 1), faults: plan }, seed);
  application.advance();
  return { application, faults: application.run().plan.faults };
}

/** Returns the nodes that a step crashed. */
function struckBy(fault: ResolvedFault): readonly number[] {
  if (!('crash' in fault) || !('nodes' in fault.crash)) throw new Error('no resolved crash');
  return fault.crash.nodes;
}

function struck(plan: readonly FaultStep[], seed = '1', nodes = 10): (readonly number[])[] {
  return applied(plan, seed, nodes).faults.map(struckBy);
}

/** Finds a key's replicas, primary first, by scanning the ring slot by slot. */
function replicasOf(key: string, up: readonly number[]): number[] {
  const start = positionOfKey(key);
  return range(0, 511)
    .flatMap((slot) => up.filter((node) => POSITIONS[node - 1] === (start + slot) % 512))
    .slice(0, 3);
}

const key = fc.string({ minLength: 1, maxLength: 8 });

test('crashes the listed nodes in the listed order', () => {
  expect(struck([step('a', ALL_UP, { nodes: [7, 3] })])).toEqual([[7, 3]]);
});

test('skips nodes that are already down or have not started', () => {
  const plan = [
    step('early', 1, { nodes: [1, 10] }),
    step('late', ALL_UP, { nodes: [1, 2] }),
    step('none', ALL_UP, { nodes: [1] }),
  ];
  expect(struck(plan)).toEqual([[1], [2], []]);
});

test('a crashed node records an event and stays down', () => {
  const faults = [step('a', ALL_UP, { nodes: [3, 7] })];
  const { application } = applied(faults);
  expect(application.kernel.upNodes()).toEqual([1, 2, 4, 5, 6, 8, 9, 10]);
  const { events } = runScenario({ ...quiet(10, 40), faults }, { events: 'messages' });
  const crashed = events.where({ kind: 'crashed' });
  expect(crashed).toMatchObject([
    { node: 'n3', time: ALL_UP },
    { node: 'n7', time: ALL_UP },
  ]);
  const theirs = [...events.where({ node: 'n3' }), ...events.where({ node: 'n7' })];
  const after = theirs.filter(({ id }) => id > crashed[1]!.id);
  // The only later events for these nodes are dropped messages.
  expect(after.filter(({ kind }) => kind !== 'dropped')).toEqual([]);
});

test('selects replicas from the ring of live nodes', async () => {
  const property = fc.property(key, (of) => {
    const [primary, secondary, tertiary] = replicasOf(of, range(1, 10));
    const one = (replica: 'primary' | 'secondary' | 'tertiary') =>
      struck([step('a', ALL_UP, { replica, of })]);
    expect(one('primary')).toEqual([[primary]]);
    expect(one('secondary')).toEqual([[secondary]]);
    expect(one('tertiary')).toEqual([[tertiary]]);
  });
  await fc.assert(property, { seed: 7, numRuns: 15 });
});

test('resolves replicas again for each step, excluding crashed nodes', async () => {
  const property = fc.property(key, (of) => {
    const plan = (['tertiary', 'tertiary', 'secondary', 'primary'] as const).map((replica, i) =>
      step(`${i}`, ALL_UP, { replica, of }),
    );
    let up = range(1, 10);
    const expected = [2, 2, 1, 0].map((rank) => {
      const node = replicasOf(of, up)[rank]!;
      up = up.filter((each) => each !== node);
      return [node];
    });
    expect(struck(plan)).toEqual(expected);
  });
  await fc.assert(property, { seed: 8, numRuns: 15 });
});

test('noReplicaOf selects the lowest live node that is not a replica', async () => {
  const property = fc.property(key, (noReplicaOf) => {
    const others = range(1, 10).filter(
      (node) => !replicasOf(noReplicaOf, range(1, 10)).includes(node),
    );
    const plan = ['a', 'b'].map((id) => step(id, ALL_UP, { noReplicaOf }));
    const [first, second] = others;
    expect(struck(plan)).toEqual([[first], [second]]);
  });
  await fc.assert(property, { seed: 9, numRuns: 15 });
});

test('selects no node if the cluster is too small for the target', () => {
  expect(struck([step('a', ALL_UP, { replica: 'tertiary', of: 'k' })], '1', 2)).toEqual([[]]);
  expect(struck([step('a', ALL_UP, { noReplicaOf: 'k' })], '1', 3)).toEqual([[]]);
  const plan = [step('a', 1, { nodes: [1] }), step('b', 2, { draw: 'one' })];
  expect(struck(plan, '1', 1)).toEqual([[1], []]);
});

describe('random targets', () => {
  const seeds = range(1, 300).map(String);

  test('`one` selects uniformly among live nodes', () => {
    const counts = new Map<number, number>();
    for (const seed of seeds) {
      const [, nodes] = struck(
        [step('down', ALL_UP, { nodes: [1, 2] }), step('a', ALL_UP, { draw: 'one' })],
        seed,
      );
      expect(nodes).toHaveLength(1);
      counts.set(nodes![0]!, (counts.get(nodes![0]!) ?? 0) + 1);
    }
    expect([...counts.keys()].sort((a, b) => a - b)).toEqual(range(3, 10));
    // The expected count is 37.5, with a standard deviation of 5.7.
    for (const count of counts.values()) expect(Math.abs(count - 37.5)).toBeLessThan(4 * 5.7);
  });

  test.each([1, 2, 3, 10, 11])(
    '`half` selects half of %d nodes, starting at index random(N) / 2',
    (nodes) => {
      const firsts = new Set<number>();
      for (const seed of seeds.slice(0, 50)) {
        const drawn = new RandomRoot(seed).stream('fault half').below(nodes);
        const index = Math.floor(drawn / 2);
        firsts.add(index);
        const [hit] = struck([step('half', ALL_UP, { draw: 'half' })], seed, nodes);
        expect(hit).toEqual(range(index + 1, index + Math.floor(nodes / 2)));
      }
      expect([...firsts].sort((a, b) => a - b)).toEqual(range(0, Math.floor((nodes - 1) / 2)));
    },
  );

  test('do not depend on other steps or on the time', () => {
    const others = [step('x', ALL_UP, { draw: 'one' }), step('y', ALL_UP + 1, { draw: 'half' })];
    for (const seed of seeds.slice(0, 20)) {
      const alone = struck([step('a', ALL_UP + 2, { draw: 'half' })], seed)[0]!;
      const later = struck([step('a', ALL_UP + 9, { draw: 'half' })], seed)[0]!;
      const among = struck([...others, step('a', ALL_UP + 2, { draw: 'half' })], seed);
      expect(later).toEqual(alone);
      const dead = among.slice(0, 2).flat();
      expect(among[2]).toEqual(alone.filter((node) => !dead.includes(node)));
    }
  });

  test('steps with different ids use different random streams', () => {
    const picks = (id: string) =>
      seeds.slice(0, 40).map((seed) => struck([step(id, ALL_UP, { draw: 'one' })], seed)[0]![0]);
    expect(picks('a')).not.toEqual(picks('b'));
  });
});

test('the resolved plan lists each rule with its result, in time order', () => {
  const late = step('late', 9, { draw: 'one' });
  const early = step('early', ALL_UP, { replica: 'primary', of: 'k' });
  const { faults } = applied([late, early]);
  expect(faults.map(({ id, at, rule }) => ({ id, at, ...rule }))).toEqual([early, late]);
  for (const fault of faults) expect(struckBy(fault)).toHaveLength(1);
});

test('replaying the resolved plan gives the same run', () => {
  const drawn = { ...quiet(10, 60), faults: [step('a', 20, { draw: 'half' })] };
  const application = createApplication(drawn, '5');
  application.advance();
  const run = application.run();
  const faults = run.plan.faults.map(({ rule: _rule, ...fault }) => fault);
  const again = createApplication({ ...drawn, faults }, '5');
  again.advance();
  expect(again.run().fingerprint).toBe(run.fingerprint);
});

test('the announcement is logged once per crashed node', () => {
  const announce = ['', 'Failed a node'];
  const faults = [{ ...step('a', ALL_UP, { nodes: [2, 3] }), announce }];
  const notes = eventsOf({ ...quiet(10, 8), faults }, '1').filter(({ node }) => node === 0);
  expect(notes.filter(({ data }) => (data as { text: string }).text === announce[1])).toHaveLength(
    2,
  );
});

test('a node that is listed twice crashes once', () => {
  expect(struck([step('a', ALL_UP, { nodes: [3, 3] })])).toEqual([[3]]);
});
