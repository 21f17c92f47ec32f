/** Disasters, their diagnosis and forced recovery, on simulated nodes. */

import { exposureOf } from '../../../../src/hash-table/ring/diagnosis';
import { swimMessages } from '../../../../src/membership/swim/swim-messages';
import {
  ringOfOwners,
  stateAfterMovement,
  votersOf,
} from '../../../../src/hash-table/ring/consensus/ring-state';
import { RandomRoot } from '../../../../src/simulation/random';
import { range } from '../../../support/course-logs';
import { KEYS, RecoveryCluster } from '../../support/recovery-cluster';

/** Seconds for failure detection, a rebuild or a ring change to finish. */
const SETTLE = 40;
const REPAIR = ['replicaRequest', 'copy'];
const MEMBERSHIP = swimMessages.kinds().map(({ name }) => name);

/** Writes "new" while `missing` nodes receive nothing; returns the acknowledged keys. */
function writeWithout(cluster: RecoveryCluster, by: number, missing: number[]): string[] {
  const keys = cluster.drop(missing, REPAIR).write(by, 'new');
  cluster.heal();
  return keys;
}

function withCopies(cluster: RecoveryCluster, value: string, copies: number): string[] {
  return KEYS.filter((key) => cluster.holders(key, value).length >= copies);
}

describe('two of five owners are dead', () => {
  test('force-remove completes a stuck removal and restores three replicas', () => {
    const cluster = new RecoveryCluster(5).crash(4, 5).run(SETTLE);
    for (const member of [4, 5]) cluster.command(1, { kind: 'removeOwner', member });
    expect(cluster.run(SETTLE).rings()).toEqual(['n1 n2 n3 n4 n5, moving']);
    expect(cluster.problems(2)).toEqual(['noQuorum 4 5']);
    expect(cluster.force(2, 4, 5).run(SETTLE).rings()).toEqual(['n1 n2 n3']);
    expect(withCopies(cluster, 'old', 3)).toEqual(KEYS);
    expect(cluster.problems(1)).toEqual([]);
    expect(cluster.write(3, 'new')).toEqual(KEYS);
  });

  test('a write with one surviving copy reaches every replica', () => {
    const cluster = new RecoveryCluster(5);
    writeWithout(cluster, 4, [2, 3]);
    const shared = KEYS.filter((key) => cluster.holders(key, 'new').length > 1);
    const surviving = withCopies(cluster.crash(4, 5), 'new', 1).filter((key) =>
      shared.includes(key),
    );
    expect(surviving).not.toEqual([]);
    cluster.run(SETTLE).drop([2, 3], ['streamKeys', 'offer'], [1]).force(3, 4, 5).run(SETTLE);
    cluster.heal().drop([2, 3], ['offer']).run(SETTLE);
    expect(withCopies(cluster, 'new', 3)).toEqual(expect.arrayContaining(surviving));
  });

  test('ranges without a quorum stay unavailable until restored, even if the removed nodes return', () => {
    const cluster = new RecoveryCluster(5).crash(4, 5).run(SETTLE);
    const before = cluster.read(1);
    expect(Object.keys(before).sort()).toEqual(['old', 'unknown']);
    cluster.drop([1, 2, 3], ['streamKeys']).force(1, 4, 5).run(SETTLE);
    expect(cluster.start(4, 5).run(SETTLE).read(1)).toEqual(before);
    cluster.command(1, { kind: 'addOwner', member: 6 });
    expect(cluster.refusals).toEqual(['n6: a movement is under way']);
    expect(cluster.heal().run(SETTLE).read(1)).toEqual({ old: KEYS });
  });

  test('a third owner that dies during recovery can be force-removed too', () => {
    const cluster = new RecoveryCluster(5).crash(4, 5).run(SETTLE);
    cluster.drop([3], ['streamKeys']).force(1, 4, 5).run(SETTLE).crash(3).run(SETTLE);
    expect(cluster.problems(1)).toEqual(['noQuorum 3']);
    expect(cluster.force(1, 3).run(SETTLE).rings()).toEqual(['n1 n2']);
    expect(cluster.read(2)).toEqual({ old: KEYS });
  });
});

describe('two of three owners are dead', () => {
  test('the survivor serves alone, restarts and grows back to three replicas', () => {
    const cluster = new RecoveryCluster(3).crash(1, 2).run(SETTLE);
    cluster.command(3, { kind: 'replaceOwner', member: 4, replaced: 1 }).run(SETTLE);
    expect(cluster.problems(3)).toEqual(['noMajority 1 2']);
    expect(exposureOf(cluster.facts(3))).toEqual({ atRisk: 1, lost: 0 });
    cluster.force(3, 1, 2).run(SETTLE).crash(3, 4, 5).start(3, 4, 5).run(SETTLE);
    expect(cluster.problems(3)).toEqual(['tooFewOwners 3']);
    expect(cluster.read(3)).toEqual({ old: KEYS });
    for (const member of [4, 5]) cluster.command(3, { kind: 'addOwner', member });
    expect(withCopies(cluster.run(SETTLE), 'old', 3)).toEqual(KEYS);
    expect(cluster.problems(3)).toEqual([]);
  });

  test('removed nodes that return do not spread their data until they are added again', () => {
    const cluster = new RecoveryCluster(3);
    expect(writeWithout(cluster, 2, [1])).toEqual(KEYS);
    cluster.crash(2, 3).run(SETTLE).force(1, 2, 3).run(SETTLE).start(2, 3).run(SETTLE);
    expect(cluster.crash(2).start(2).run(SETTLE).rings()).toEqual(['n1']);
    expect(cluster.problems(1)).toContain('removedNodeUp 2 3');
    expect(cluster.read(2)).toEqual({ old: KEYS });
    expect(withCopies(cluster, 'new', 2)).toEqual(KEYS);
    for (const member of [2, 3]) cluster.command(1, { kind: 'addOwner', member });
    expect(withCopies(cluster.run(SETTLE), 'old', 3)).toEqual(KEYS);
    expect(cluster.problems(1)).toEqual([]);
  });

  test('the forced ring supersedes changes that the survivor never saw', () => {
    const cluster = new RecoveryCluster(3).crash(1).run(SETTLE);
    cluster.command(2, { kind: 'replaceOwner', member: 4, replaced: 1 }).run(SETTLE);
    expect(cluster.command(2, { kind: 'addOwner', member: 5 }).run(SETTLE).rings()).toEqual([
      'n2 n3 n4 n5',
    ]);
    cluster.crash(2, 3, 4, 5).start(1).run(1).force(1, 2, 3).run(SETTLE);
    expect(cluster.start(2, 3, 4, 5).run(SETTLE).rings()).toEqual(['n1']);
    expect(withCopies(cluster, 'old', 4)).toEqual(KEYS);
  });

  test("a joining node's copy survives", () => {
    const cluster = new RecoveryCluster(3).drop([1, 2, 3], ['ringStreamed']);
    cluster.command(1, { kind: 'replaceOwner', member: 4, replaced: 3 }).run(SETTLE);
    expect(cluster.drop([1], REPAIR).write(2, 'new')).toEqual(KEYS);
    cluster.crash(2, 3).heal().run(SETTLE).force(1, 2, 3).run(SETTLE);
    expect(cluster.rings()).toEqual(['n1 n4']);
    expect(withCopies(cluster, 'new', 2)).toEqual(KEYS);
  });

  test('a wiped survivor is warned of total loss, and serves afterwards', () => {
    const cluster = new RecoveryCluster(3).crash(2, 3).run(SETTLE).wipe(1).run(1);
    expect(exposureOf(cluster.facts(1))).toEqual({ atRisk: 1, lost: 1 });
    expect(cluster.force(1, 2, 3).run(SETTLE).write(1, 'new')).toEqual(KEYS);
  });
});

test('survivors merge their copies even if they gain no range', () => {
  const cluster = new RecoveryCluster(3);
  expect(writeWithout(cluster, 1, [2])).toEqual(KEYS);
  cluster.crash(3).run(SETTLE).drop([2], ['streamKeys']).force(1, 3).run(SETTLE);
  expect(withCopies(cluster.heal().run(SETTLE), 'new', 2)).toEqual(KEYS);
});

test('a majority of the survivors is not enough', () => {
  const cluster = new RecoveryCluster(5).crash(4, 5).run(SETTLE).drop([3], ['ringForcePrepare']);
  expect(cluster.force(1, 4, 5).run(SETTLE).refusals).toEqual(['n3: it did not agree in time']);
});

describe('wiped owners', () => {
  test('two of three: every node reports the lost votes, and a reset unblocks the ring', () => {
    const cluster = new RecoveryCluster(3).wipe(2, 3).run(SETTLE);
    expect(cluster.command(1, { kind: 'addOwner', member: 4 }).run(SETTLE).rings()).toEqual([
      'n1 n2 n3',
    ]);
    for (const node of range(1, 5)) expect(cluster.problems(node)).toEqual(['votesLost 2 3']);
    expect(cluster.force(2).run(SETTLE).rings()).toEqual(['n1 n2 n3 n4']);
    expect(cluster.problems(1)).toEqual([]);
    expect(withCopies(cluster, 'old', 3)).toEqual(KEYS);
  });

  test('one of three is reported until it recovers automatically', () => {
    const cluster = new RecoveryCluster(3).wipe(2).run(5);
    expect(cluster.problems(1)).toEqual(['rebuilding 2']);
    expect(cluster.run(SETTLE).problems(1)).toEqual([]);
  });

  test('a rebuild stops waiting for a force-removed owner', () => {
    const cluster = new RecoveryCluster(3).wipe(2).run(5).crash(3).run(SETTLE);
    expect(cluster.problems(1)).toEqual(['rebuildStuck 3', 'rebuilding 2']);
    expect(cluster.force(1, 3).run(SETTLE).rings()).toEqual(['n1 n2']);
    expect(cluster.read(2)).toEqual({ old: KEYS });
  });
});

test('a named owner may finish leaving while the command is in progress', () => {
  const cluster = new RecoveryCluster(5).crash(5).run(SETTLE).drop([1], ['ringAccepted']);
  // Any owner that hears of the finished streams would complete the removal.
  cluster.drop([2, 3, 4], ['ringStreamed']);
  cluster.command(2, { kind: 'removeOwner', member: 5 }).run(SETTLE).crash(1).run(SETTLE);
  expect(cluster.rings()).toEqual(['n1 n2 n3 n4 n5, moving']);
  expect(cluster.force(3, 1, 5).run(10).heal().run(SETTLE).rings()).toEqual(['n2 n3 n4']);
});

test('a write acknowledged by a single owner is on a quorum once the ring has grown', () => {
  const cluster = new RecoveryCluster(1).drop([1], ['ringStreamed']);
  cluster.command(1, { kind: 'addOwner', member: 2 }).run(SETTLE);
  const acknowledged = writeWithout(cluster, 1, [2]);
  cluster.drop([2, 3], ['offer']).command(1, { kind: 'addOwner', member: 3 }).run(SETTLE);
  expect(withCopies(cluster, 'new', 2)).toEqual(expect.arrayContaining(acknowledged));
});

test('one node that is down is diagnosed by what it blocks', () => {
  const cluster = new RecoveryCluster(4).crash(4, 5).run(SETTLE);
  expect(cluster.problems(1)).toEqual(['ownerDown 4']);
  expect(exposureOf(cluster.facts(1))).toEqual({ atRisk: 0, lost: 0 });
  cluster.command(1, { kind: 'removeOwner', member: 3 }).run(SETTLE);
  expect(cluster.problems(1)).toEqual(['movementStuck 4', 'pendingUnavailable 4']);
  // Without n4, too few owners would remain for n3 to leave.
  expect(cluster.force(1, 4).run(SETTLE).rings()).toEqual(['n1 n2 n3']);
  cluster.command(1, { kind: 'addOwner', member: 5 }).run(SETTLE);
  expect(cluster.problems(1)).toEqual(['joinerDown 5', 'pendingUnavailable 5']);
});

test('a full disk that blocks a ring change is reported until it has space', () => {
  const cluster = new RecoveryCluster(4);
  const { disk } = cluster.simulation.machineOf(2);
  disk.isFull = true;
  cluster.command(1, { kind: 'removeOwner', member: 4 }).run(SETTLE);
  expect(cluster.problems(1)).toEqual(['diskFull 2']);
  disk.isFull = false;
  expect(cluster.run(SETTLE).problems(1)).toEqual([]);
});

test('survivors without memory for the restored ranges are reported', () => {
  const cluster = new RecoveryCluster(5, '1', { maxMemoryBytes: 20_000 }).crash(4, 5).run(SETTLE);
  expect(cluster.force(1, 4, 5).run(SETTLE).problems(1)).toEqual(['memoryFull 1 2 3']);
});

describe('force-remove changes nothing', () => {
  test.each<[string, string, (cluster: RecoveryCluster) => unknown]>([
    ['a named node is up', 'n2: it is up', (c) => c.force(1, 2)],
    [
      'a named node is not an owner',
      'n4: it is not on the ring',
      (c) => c.crash(4).run(SETTLE).force(1, 4),
    ],
    [
      'another owner is down',
      'n3: it is down and was not named',
      (c) => c.crash(2, 3).run(SETTLE).force(1, 2),
    ],
    [
      'no owner survives',
      'n1: too few owners would be left',
      (c) => c.crash(1, 2, 3).run(SETTLE).force(4, 1, 2, 3),
    ],
    [
      'a node answers the probe before membership finds it',
      'n2: it is up',
      (c) => c.crash(1, 3).drop([1], MEMBERSHIP).start(1).run(1).force(1, 2, 3),
    ],
    [
      'a survivor does not answer',
      'n2: it did not agree in time',
      (c) => c.crash(3).run(SETTLE).drop([2], ['ringForcePrepare']).force(1, 3),
    ],
    [
      'another survivor sees a node return',
      'n3: it is up',
      (c) => {
        c.crash(3).run(SETTLE).drop([2], ['ringForcePrepare']).force(1, 3).run(5);
        c.drop([1], undefined, [3]).start(3).run(5).heal().drop([1], undefined, [3]);
      },
    ],
  ])('if %s', (_, refusal, act) => {
    const cluster = new RecoveryCluster(3);
    act(cluster);
    expect(cluster.run(SETTLE).heal().run(SETTLE).rings()).toEqual(['n1 n2 n3']);
    expect(cluster.refusals).toEqual([refusal]);
  });
});

test.each(range(1, 6))(
  'concurrent commands and restarts keep every surviving copy (seed %d)',
  (seed) => {
    const random = new RandomRoot(String(seed)).stream('disaster');
    const owners = random.integer(4, 7);
    const cluster = new RecoveryCluster(owners, String(seed));
    const alive = range(1, owners);
    const pick = () => alive[random.below(alive.length)]!;
    const acknowledged = writeWithout(cluster, owners + 2, [pick()]);
    const moves = [
      { kind: 'addOwner', member: owners + 1 },
      { kind: 'removeOwner', member: pick() },
      { kind: 'replaceOwner', member: owners + 1, replaced: pick() },
    ] as const;
    cluster.command(pick(), moves[random.below(3)]!).run(random.below(100) / 1000);
    cluster.crash(
      ...range(1, random.integer(2, owners - 2)).flatMap(() =>
        alive.splice(random.below(alive.length), 1),
      ),
    );
    const { state } = cluster.run(SETTLE).facts(pick());
    // The dead owners may have decided to end the movement; its leaving replicas then drop their copies.
    const ring = ringOfOwners(cluster.initial, stateAfterMovement(state));
    const surviving = acknowledged.filter((key) => {
      const holders = cluster.holders(key, 'new');
      return ring.preferenceList(key, 3).some(({ address }) => holders.includes(address));
    });
    const deadOwners = () =>
      votersOf(cluster.facts(pick()).state).filter((node) => !cluster.simulation.isUp(node));
    const dead = deadOwners();
    cluster.force(pick(), ...dead).force(pick(), ...dead);
    for (const seconds of [2 + random.below(2100) / 1000, random.below(100) / 1000]) {
      const node = pick();
      cluster.run(seconds).crash(node).start(node);
    }
    // A restart may have discarded the commands.
    cluster
      .run(SETTLE)
      .force(pick(), ...deadOwners())
      .run(SETTLE)
      .start(...dead)
      .run(SETTLE);
    expect(cluster.rings()).toEqual([expect.not.stringMatching(`moving|n[${dead.join('')}]`)]);
    expect(cluster.read(pick())['new']).toEqual(expect.arrayContaining(surviving));
    expect(cluster.write(pick(), 'last')).toEqual(KEYS);
  },
);
