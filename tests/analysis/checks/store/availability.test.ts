import { AvailabilityCheck } from '../../../../src/analysis/checks/store/availability';
import { runAsWritten } from '../../../../src/api/simulation/create-simulation';
import type { Outcome } from '../../../../src/hash-table/messages/store-events';
import type { OperationName, Reason } from '../../../../src/hash-table/messages/store-messages';
import { cluster, type ClusterOptions } from '../../../../src/scenario/builder/cluster';
import { feed } from '../../../support/feed-event';

/** Feeds operation events to an `AvailabilityCheck`. Request numbers start at 1. */
class AvailabilityStory {
  readonly availability: AvailabilityCheck;
  private requests = 0;

  constructor(atLeast = 0.5) {
    this.availability = new AvailabilityCheck({ atLeast });
  }

  tell(kind: string, node: number, data?: object): this {
    const event = { id: 1, time: 1, node, kind, cause: 0, a: 0, b: 0, c: 0, data };
    feed(this.availability, event);
    return this;
  }

  begins(client: number, node = 1): object {
    const operation = {
      client,
      request: ++this.requests,
      operation: 'update',
      key: 'k',
      value: '',
    };
    this.tell(client > 0 ? 'asked' : 'invoked', node, operation);
    return operation;
  }

  /** The coordinator completes the operation. */
  completes(operation: object, outcome: Outcome, reason: Reason): this {
    return this.tell('completed', 1, { ...operation, outcome, reason });
  }

  /** The client receives a response. */
  answers(operation: object, outcome: Outcome, reason: Reason = ''): this {
    return this.tell('answered', 1, { ...operation, outcome, reason });
  }

  get reason(): string {
    return this.availability.verdict().reason;
  }
}

const ENDS: readonly (readonly [Outcome, Reason, number])[] = [
  ['ok', '', 1],
  ['fail', 'no such key', 1],
  ['fail', 'exists', 1],
  ['fail', 'full', 0],
  ['fail', 'no quorum', 0],
  ['unknown', 'no quorum', 0],
];

describe.each(ENDS)('an operation with outcome %s and reason %j', (outcome, reason, answered) => {
  const expected = `${answered} of 1 operations were answered`;

  test('is classified when a scripted operation completes', () => {
    const story = new AvailabilityStory();
    expect(story.completes(story.begins(0), outcome, reason).reason).toBe(expected);
  });

  test('is counted once for a client, regardless of retries', () => {
    const story = new AvailabilityStory();
    const begun = story.begins(3);
    story.tell('invoked', 1, begun).tell('invoked', 2, begun);
    story.completes(begun, 'unknown', 'no quorum');
    expect(story.reason).toBe('no operations finished');
    story.completes(begun, outcome, reason).completes(begun, 'fail', 'exists');
    expect(story.answers(begun, outcome, reason).reason).toBe(expected);
    expect(story.completes(begun, outcome, reason).reason).toBe(expected);
  });
});

test('a client operation is unanswered if it times out or is rejected on a retry', () => {
  const story = new AvailabilityStory();
  const silent = story.begins(1);
  const refused = story.begins(1);
  story.answers(silent, 'unknown');
  story.completes(refused, 'fail', 'no such key').answers(refused, 'unknown', 'no such key');
  expect(story.reason).toBe('0 of 2 operations were answered');
});

test('a coordinator crash ends scripted operations unanswered, but not client operations', () => {
  const story = new AvailabilityStory();
  story.begins(0, 1);
  story.begins(0, 2);
  const clients = story.begins(5, 1);
  story.tell('crashed', 1);
  expect(story.reason).toBe('0 of 1 operations were answered');
  story.completes(clients, 'ok', '').answers(clients, 'ok');
  expect(story.tell('stopped', 2).reason).toBe('1 of 3 operations were answered');
});

test('passes if the answered fraction reaches the threshold', () => {
  const verdictOf = (atLeast: number, ends = ENDS) => {
    const story = new AvailabilityStory(atLeast);
    for (const [outcome, reason] of ends) story.completes(story.begins(0), outcome, reason);
    return story.availability.verdict().verdict;
  };
  expect([0, 0.5, 0.51].map((atLeast) => verdictOf(atLeast))).toEqual(['pass', 'pass', 'fail']);
  expect(verdictOf(0, [])).toBe('unknown');
});

test('a window includes the operations that began in it, whenever they finish', () => {
  const availability = new AvailabilityCheck({ atLeast: 1, firstTick: 10, lastTick: 20 });
  const tell = (kind: string, time: number, data: object) => {
    feed(availability, { id: 1, time, node: 1, kind, cause: 0, data });
  };
  for (const [request, time] of [9, 10, 20, 21].entries()) {
    tell('asked', time, { client: 1, request });
    tell('invoked', time, { client: 0, request });
  }
  expect(availability.verdict().reason).toBe('no operations finished');
  for (const [request, outcome] of ['unknown', 'ok', 'unknown', 'unknown'].entries()) {
    tell('answered', 30, { client: 1, request, outcome });
    tell('completed', 30, { client: 0, request, outcome });
  }
  expect(availability.verdict().reason).toBe(
    '2 of 4 operations that began between tick 10 and tick 20 were answered',
  );
});

describe('in a run', () => {
  function reasonOf(operation: OperationName, options: Partial<ClusterOptions>): string {
    const script = [
      { id: 'one', at: 20, operation, key: 'k', value: 'v', coordinator: 1 },
      { id: 'two', at: 60, operation, key: 'k', value: 'w', coordinator: 1 },
    ];
    const run = runAsWritten(
      cluster({
        nodes: 5,
        durationTicks: 100,
        store: true,
        workload: { announcements: [], operations: script },
        expect: [{ check: 'availability', atLeast: 1 }],
        ...options,
      }),
    );
    const ends = run.events.where({ kind: 'completed' }).map(({ reason }) => reason);
    return `${ends.join(', ')}: ${run.expected[0]!.verdict.reason.slice(0, 6)}`;
  }

  const full = { disk: { maxRecords: 0 } };
  const alone = { faults: [{ id: 'c', at: 10, crash: { nodes: [2, 3, 4, 5] } }] };

  test.each<[OperationName, Partial<ClusterOptions>, string]>([
    ['create', {}, ', exists: 2 of 2'],
    ['read', {}, 'no such key, no such key: 2 of 2'],
    ['delete', {}, 'no such key, no such key: 2 of 2'],
    ['create', full, 'full, full: 0 of 2'],
    ['update', full, 'no such key, no such key: 2 of 2'],
    // The first operation times out. By the second, the view is too small for a quorum.
    ['create', alone, 'no quorum, no quorum: 0 of 2'],
  ])('%s, %j', (operation, options, expected) => {
    expect(reasonOf(operation, options)).toBe(expected);
  });
});
