import { ReplicaTracker } from '../../../../src/analysis/state/replica-tracker';
import { replicated } from '../../../../src/analysis/checks/store/replicated';
import type { Verdict } from '../../../../src/history/verdict';
import { type EventView, createView } from '../../../../src/host/base/events';
import { HistoryBuilder } from '../../../support/history-builder';
import { COURSE_PLAN } from '../../../support/course-plan';
import { feed } from '../../../support/feed-event';

const SETTLE = 50;

/** With four nodes, `k` and `old` belong on n3, n4 and n1. Without n3, on n4, n1 and n2. */
function nodes(...up: number[]): HistoryBuilder<ReplicaTracker> {
  return new HistoryBuilder(new ReplicaTracker(3, COURSE_PLAN)).startsTogether(...up).at(10);
}

function verdictOf({ sink }: HistoryBuilder<ReplicaTracker>, now: number): Verdict {
  return replicated(sink, now, { ticks: SETTLE });
}

test('is undecided if nothing was written', () => {
  expect(verdictOf(nodes(1, 2, 3), 700)).toMatchObject({
    verdict: 'unknown',
    reason: 'no keys to check: no key has an acknowledged value',
  });
});

test('passes if every key that is not deleted is on all its replicas', () => {
  const story = nodes(1, 2, 3, 4).operates(2, 'create', 'k', [3, 4, 1]);
  story.operates(2, 'create', 'gone', [3, 4, 1]).operates(2, 'delete', 'gone', [3, 4]);
  expect(verdictOf(story, 700).reason).toBe('every key is fully replicated (1 checked)');
});

test('reports the key and the nodes that lack and hold it, and cites the write', () => {
  const story = nodes(1, 2, 3, 4).operates(2, 'create', 'other', [3, 4, 1]);
  story.operates(2, 'create', 'k', [1, 3]);
  const write = story.id;
  expect(verdictOf(story, 700)).toMatchObject({
    check: 'replicated',
    verdict: 'fail',
    problems: [{ code: 'underReplicated' }],
    reason: 'n4 lacks "k", which n1, n3 have',
    evidence: [write],
  });
});

test('copies on non-replicas do not count', () => {
  const story = nodes(1, 2, 3, 4).operates(2, 'create', 'k', [1, 2, 3]);
  expect(verdictOf(story, 700)).toMatchObject({
    verdict: 'fail',
    reason: 'n4 lacks "k", which n1, n2, n3 have',
  });
});

test('is undecided for the settle time after a copy is lost', () => {
  const story = nodes(1, 2, 3, 4).operates(2, 'create', 'k', [3, 4, 1]).at(100).crashes(3);
  expect(verdictOf(story, 101).verdict).toBe('unknown');
  expect(verdictOf(story, 100 + SETTLE).verdict).toBe('unknown');
  expect(verdictOf(story, 101 + SETTLE).verdict).toBe('fail');
  expect(verdictOf(story.at(125).copies(2, 'k', 4), 101 + SETTLE).verdict).toBe('pass');
});

test('on a view-based ring, allows the merge time after a false removal', () => {
  const at = (now: number, operators?: readonly number[]) => {
    const story = new HistoryBuilder(new ReplicaTracker(3, { ...COURSE_PLAN, owners: operators }))
      .startsTogether(1, 2, 3, 4)
      .at(10);
    story.operates(2, 'create', 'k', [3, 4]).at(100).removes(1, 4);
    return replicated(story.sink, now, { ticks: SETTLE, mergeTicks: 200 }).verdict;
  };
  expect(at(SETTLE + 200)).toBe('unknown');
  expect(at(SETTLE + 300)).toBe('fail');
  expect(at(SETTLE + 200, [1, 2, 3, 4])).toBe('fail');
});

test('fails on a long under-replicated key even if another key is still replicating', () => {
  const story = nodes(1, 2, 3, 4).operates(2, 'create', 'old', [3, 4]).at(690);
  story.operates(2, 'create', 'k', [1]);
  expect(verdictOf(story, 700)).toMatchObject({
    verdict: 'fail',
    reason: 'n1 lacks "old", which n3, n4 have; n3, n4 lack "k", which n1 has',
  });
});

test('with fewer live nodes than replicas, one copy per node is enough', () => {
  const two = nodes(1, 2).operates(1, 'create', 'k', [1, 2]);
  expect(verdictOf(two, 700).verdict).toBe('pass');
  expect(verdictOf(two.at(400).crashes(1), 700).verdict).toBe('pass');
  expect(verdictOf(two.at(410).crashes(2), 700).reason).toBe(
    'no replica is up for "k", which no live node has',
  );
  const lost = nodes(1, 2, 3).operates(3, 'create', 'k', [1, 2]).at(50).crashes(1);
  expect(verdictOf(lost, 700)).toMatchObject({
    verdict: 'fail',
    reason: 'n3 lacks "k", which n2 has',
  });
});

test.each<[string, (story: HistoryBuilder<ReplicaTracker>) => void]>([
  ['a node start', (story) => void story.starts(4)],
  [
    'a node resuming',
    ({ sink }) => {
      feed(sink, event('resumed'));
    },
  ],
  [
    'a link change',
    ({ sink }) => {
      feed(sink, { kind: 'changed', id: 1, time: 300, node: 1, data: { text: 'heal cut' } });
    },
  ],
])('%s restarts the settle time', (_, returns) => {
  const story = nodes(1, 2, 3).operates(1, 'create', 'k', [1, 2]).at(300);
  returns(story);
  expect(verdictOf(story, 301).verdict).toBe('unknown');
  expect(verdictOf(story, 300 + SETTLE).verdict).toBe('unknown');
  expect(verdictOf(story, 301 + SETTLE).verdict).toBe('fail');
});

test('fails if every node that held a key is down', () => {
  const story = nodes(1, 2, 3, 4).operates(2, 'create', 'k', [3, 4, 1]).at(50).crashes(1, 3, 4);
  expect(verdictOf(story, 700)).toMatchObject({
    verdict: 'fail',
    reason: 'n2 lacks "k", which no live node has',
  });
});

test('keys are quoted as JSON', () => {
  const story = nodes(1, 2, 3).operates(3, 'create', 'a "b"\n', [1, 2]);
  expect(verdictOf(story, 700).reason).toBe('n3 lacks "a \\"b\\"\\n", which n1, n2 have');
});

function event(kind: string): EventView {
  return createView({ kind, id: 1, time: 300, node: 1, cause: 0, data: undefined });
}

test('expired keys are not checked', () => {
  const story = nodes(1, 2, 3, 4).operatesFor(200, 2, 'put', 'k', [1, 3]);
  expect(verdictOf(story, 100).verdict).toBe('fail');
  expect(verdictOf(story, 210).reason).toMatch(/^no keys to check/);
});

test('keys with a TTL are undecided after a clock fault', () => {
  const story = nodes(1, 2, 3, 4).operatesFor(200, 2, 'put', 'k', [1, 3]).changes(2);
  expect(verdictOf(story, 150).verdict).toBe('unknown');
  story.operates(2, 'put', 'l', [1, 3]);
  expect(verdictOf(story, 200).verdict).toBe('fail');
});

test('a disk fault does not make keys with a TTL undecided', () => {
  const story = nodes(1, 2, 3, 4).operatesFor(200, 2, 'put', 'k', [1, 3]);
  feed(story.sink, {
    kind: 'changed',
    id: 1,
    time: 0,
    node: 2,
    data: { fault: 'disk', slowTicks: 5 },
  });
  expect(verdictOf(story, 150).verdict).toBe('fail');
});
