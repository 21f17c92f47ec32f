import { ReplicaTracker } from '../../../src/analysis/state/replica-tracker';
import { NO_VERSION } from '../../../src/hash-table/data/record';
import { HistoryBuilder } from '../../support/history-builder';
import { COURSE_PLAN } from '../../support/course-plan';

/** With five nodes, the replicas of `k` are n3, n4 and n5. Without n3, they are n4, n5 and n1. */
const RIGHT = [3, 4, 5];

function fiveNodes(wanted = 3): HistoryBuilder<ReplicaTracker> {
  return new HistoryBuilder(new ReplicaTracker(wanted, COURSE_PLAN))
    .startsTogether(1, 2, 3, 4, 5)
    .at(10);
}

/** Writes `k` to all its replicas. The write is acknowledged at tick 12. */
function created(wanted = 3): HistoryBuilder<ReplicaTracker> {
  return fiveNodes(wanted).operates(1, 'create', 'k', RIGHT);
}

/** Returns the nodes that hold the key and the live replicas that lack it. */
function copies({ sink }: HistoryBuilder<ReplicaTracker>, key = 'k'): number[][] {
  return [sink.holders(key), sink.liveReplicasLacking(key)];
}

test('an unwritten key has no holders', () => {
  const { sink } = fiveNodes();
  expect([sink.keys.size, sink.holders('k')]).toEqual([0, []]);
});

test('an acknowledged write is held by the replicas that applied it', () => {
  const story = created();
  expect(copies(story)).toEqual([RIGHT, []]);
  expect(story.sink.keys.get('k')).toMatchObject({
    isWritten: true,
    writtenBy: story.id,
    underReplicatedSince: undefined,
  });
});

test('keys are tracked separately', () => {
  const story = created().operates(1, 'create', 'fine', [4, 5]);
  expect([copies(story), copies(story, 'fine')]).toEqual([
    [RIGHT, []],
    [[4, 5], [1]],
  ]);
});

test('copies on non-replicas do not count toward replication', () => {
  const story = fiveNodes().operates(1, 'create', 'k', [1, 2, 3]);
  expect(copies(story)).toEqual([
    [1, 2, 3],
    [4, 5],
  ]);
  expect(story.sink.keys.get('k')!.underReplicatedSince).toBe(12);
});

test('on an operator-managed ring, a node that is down remains a replica', () => {
  const story = new HistoryBuilder(new ReplicaTracker(3, { ...COURSE_PLAN, owners: [1, 2, 3, 4] }))
    .startsTogether(1, 2, 3, 4, 5)
    .at(10);
  story.operates(5, 'create', 'k', [1, 3, 4]).at(20).crashes(1);
  expect(copies(story)).toEqual([[3, 4], []]);
  story.at(30).operates(5, 'update', 'k', [3, 4]).at(40).starts(1);
  expect(copies(story)).toEqual([[3, 4], [1]]);
});

test('on a view-based ring, the next live node replaces a node that is down', () => {
  const story = created().at(20).crashes(3);
  expect(copies(story)).toEqual([[4, 5], [1]]);
  expect(story.sink.keys.get('k')!.underReplicatedSince).toBe(20);
  story.at(45).copies(1, 'k', 4);
  expect(copies(story)).toEqual([[1, 4, 5], []]);
  expect(story.sink.keys.get('k')).toMatchObject({
    underReplicatedSince: undefined,
  });
  story.at(50).handsOff(5, 'k');
  expect(copies(story)).toEqual([[1, 4], [5]]);
});

test('a slow replica counts from the time it applies the write', () => {
  const story = fiveNodes();
  const asked = story.invokes(1, 'create', 'k', 'v');
  story.at(11).serves(asked, [3, 4]).at(12).completes(1, asked);
  expect(story.sink.keys.get('k')!.underReplicatedSince).toBe(12);
  story.at(19).serves(asked, [5]);
  expect(copies(story)).toEqual([RIGHT, []]);
  expect(story.sink.keys.get('k')).toMatchObject({
    underReplicatedSince: undefined,
  });
});

test('rejected writes and reads do not create copies', () => {
  const story = created();
  const update = story.invokes(1, 'update', 'k', 'w');
  story.serves(update, [3, 4]).serves(update, [5], 'fail').at(14).completes(1, update);
  expect(copies(story)).toEqual([[3, 4], [5]]);
  const read = story.invokes(1, 'read', 'k');
  story.serves(read, [5, 1]).at(16).completes(1, read);
  expect(copies(story)).toEqual([[3, 4], [5]]);
});

test.each(['fail', 'unknown'] as const)(
  'a write with outcome %s is not acknowledged',
  (outcome) => {
    const story = created();
    const { writtenBy, acknowledged } = story.sink.keys.get('k')!;
    const update = story.at(20).invokes(1, 'update', 'k', 'w');
    story.at(30).completes(1, update, outcome);
    expect(story.sink.keys.get('k')).toMatchObject({ isWritten: true, writtenBy, acknowledged });
    expect(copies(story)).toEqual([RIGHT, []]);
  },
);

test('a write whose coordinator crashed is not acknowledged', () => {
  const story = fiveNodes();
  const asked = story.invokes(1, 'create', 'k', 'v');
  story.at(11).serves(asked, RIGHT).crashes(1);
  const { isWritten, acknowledged } = story.sink.keys.get('k')!;
  expect([isWritten, acknowledged]).toEqual([false, NO_VERSION]);
});

test('a replica with a newer unacknowledged version counts as a holder', () => {
  const story = created();
  const asked = story.at(20).invokes(1, 'update', 'k', 'w');
  story.at(21).serves(asked, [3]).at(30).completes(1, asked, 'unknown');
  expect(copies(story)).toEqual([RIGHT, []]);
});

test('among concurrent writes, the highest version wins regardless of acknowledgment order', () => {
  const story = created();
  const first = story.invokes(2, 'update', 'k', 'a');
  const second = story.invokes(1, 'update', 'k', 'b');
  story.at(14).serves(second, [3, 4]).completes(1, second);
  const { writtenBy } = story.sink.keys.get('k')!;
  story.at(15).serves(first, [3, 5]).completes(2, first);
  // n2's higher storage ID breaks the timestamp tie.
  expect(story.sink.keys.get('k')).toMatchObject({ acknowledged: first.version });
  expect(copies(story)).toEqual([[3, 5], [4]]);
  const late = story.at(16).invokes(1, 'update', 'k', 'c');
  const later = story.at(17).invokes(1, 'update', 'k', 'd');
  story.at(18).serves(later, RIGHT).completes(1, later);
  story.at(19).serves(late, RIGHT).completes(1, late);
  expect(story.sink.keys.get('k')).toMatchObject({ acknowledged: later.version });
  expect(copies(story)).toEqual([RIGHT, []]);
  expect(writtenBy).toBeLessThan(story.sink.keys.get('k')!.writtenBy);
});

describe('an acknowledged delete', () => {
  test('leaves no value to replicate', () => {
    const story = created().operates(1, 'delete', 'k', [3, 4]);
    expect(story.sink.keys.get('k')).toMatchObject({
      isWritten: false,
      underReplicatedSince: undefined,
    });
  });

  test('ends the under-replication period', () => {
    const story = created().at(20).crashes(3).at(25);
    story.operates(2, 'delete', 'k', [4, 5]);
    expect(story.sink.keys.get('k')).toMatchObject({
      underReplicatedSince: undefined,
    });
    story.at(90).crashes(4);
    expect(story.sink.keys.get('k')!.underReplicatedSince).toBeUndefined();
  });

  test('is superseded by a new create', () => {
    const story = created().operates(1, 'delete', 'k', RIGHT).operates(2, 'create', 'k', [3, 4]);
    expect(story.sink.keys.get('k')!.isWritten).toBe(true);
    expect(copies(story)).toEqual([[3, 4], [5]]);
  });

  test('is required to clear the key: a failed delete changes nothing', () => {
    const story = created();
    const asked = story.invokes(1, 'delete', 'k');
    story.serves(asked, RIGHT, 'fail').completes(1, asked, 'fail');
    expect(story.sink.keys.get('k')!.isWritten).toBe(true);
    expect(copies(story)).toEqual([RIGHT, []]);
  });
});

describe('a node that was down', () => {
  test('keeps its copies after a restart', () => {
    const story = created().at(20).crashes(3).at(29).starts(3);
    expect(copies(story)).toEqual([RIGHT, []]);
    expect(story.sink.keys.get('k')).toMatchObject({
      underReplicatedSince: undefined,
    });
  });

  test('has no copies after its disk is wiped', () => {
    const story = created().operates(1, 'create', 'fine', [4, 5, 1]).at(20).crashes(4);
    story.wipes(4).at(29).starts(4);
    expect(copies(story)).toEqual([[3, 5], [4]]);
    expect(copies(story, 'fine')).toEqual([[1, 5], [4]]);
    expect(copies(story.at(40).copies(4, 'k', 3))).toEqual([RIGHT, []]);
  });

  test('lacks the writes that it missed', () => {
    const story = created().at(20).crashes(4).operates(1, 'update', 'k', [3, 5, 1]);
    expect(copies(story.at(30).starts(4))).toEqual([[1, 3, 5], [4]]);
  });
});

test('a copy older than the acknowledged version does not count', () => {
  const story = created().at(20).operates(1, 'update', 'k', [3, 4]).at(30).copies(1, 'k', 5);
  expect(copies(story)).toEqual([[3, 4], [5]]);
});

test('handing off a key that was never written leaves no holders', () => {
  const { sink } = fiveNodes().copies(4, 'k', 2).handsOff(4, 'k');
  expect([sink.holders('k'), sink.keys.get('k')!.isWritten]).toEqual([[], false]);
});

test('under-replication starts with the first lost replica, not with a lost extra copy', () => {
  const story = created(2).at(20).crashes(5);
  expect(story.sink.keys.get('k')!.underReplicatedSince).toBeUndefined();
  story.at(30).crashes(4).at(40).crashes(3);
  expect(story.sink.keys.get('k')!.underReplicatedSince).toBe(30);
});

describe('purging a tombstone', () => {
  test('of an acknowledged delete leaves nothing to replicate', () => {
    const story = created().operates(1, 'delete', 'k', RIGHT);
    for (const node of RIGHT) story.purges(node, 'k');
    expect(story.sink.keys.get('k')).toMatchObject({
      isWritten: false,
      underReplicatedSince: undefined,
    });
    expect(story.sink.nodesStoring('k')).toEqual([]);
  });

  test('of an unacknowledged delete leaves nothing to replicate', () => {
    const story = created();
    story.serves(story.invokes(1, 'delete', 'k'), RIGHT);
    for (const node of RIGHT) story.purges(node, 'k');
    expect(story.sink.keys.get('k')).toMatchObject({
      isWritten: false,
      underReplicatedSince: undefined,
    });
  });

  test('older than the acknowledged write leaves that replica without a copy', () => {
    const story = created().operates(1, 'delete', 'k', [3]);
    story.operates(1, 'put', 'k', [4, 5]).purges(3, 'k');
    expect(story.sink.keys.get('k')).toMatchObject({ isWritten: true });
    expect(copies(story)).toEqual([[4, 5], [3]]);
  });
});

test('an expired key is not under-replicated', () => {
  const expiring = (end: number) => {
    const story = fiveNodes().operatesFor(30, 1, 'put', 'k', RIGHT);
    expect(story.sink.keys.get('k')).toMatchObject({
      expiresAt: 40,
      underReplicatedSince: undefined,
    });
    return story.at(end).crashes(3).sink.keys.get('k')!.underReplicatedSince;
  };
  expect([expiring(39), expiring(40)]).toEqual([39, undefined]);
});
