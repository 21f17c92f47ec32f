import {
  explainAttemptOutcome,
  describeRejection,
} from '../../../src/explain/operations/describe-attempt';
import type { ExplainContext } from '../../../src/explain/model/types';
import {
  type Attempt,
  OperationTrace,
  type ReplicaExchange,
} from '../../../src/explain/operations/operation-trace';
import { NO_EXPLAINER } from '../../../src/explain/events/select-explainer';
import { EventTrace } from '../../../src/explain/trace/event-trace';
import { NO_VERSION } from '../../../src/hash-table/data/record';
import type { Outcome } from '../../../src/hash-table/messages/store-events';
import type { OperationName, Reason } from '../../../src/hash-table/messages/store-messages';
import { clusterInTicks } from '../../support/cluster-in-ticks';

const version = NO_VERSION;
const scenario = clusterInTicks({ nodes: 5, store: true });
const SCENE = { scenario, trace: new EventTrace(scenario, [1], NO_EXPLAINER) } as ExplainContext;

/**
 * Explains an attempt, given the replies of n1, n2 and so on. An undefined reply is a rejection for
 * a ring epoch mismatch.
 */
function reason(
  operation: OperationName,
  outcome: Outcome,
  said: readonly (Reason | undefined)[],
  quorum?: number,
): string {
  const story = new OperationTrace({ client: 1, request: 1, operation, key: 'k' }, undefined);
  const base = { sentAt: 5, fate: 'arrived', fateAt: 6, fateId: 7 } as const;
  const exchanges = said.map((each, i): ReplicaExchange => {
    const node = `n${i + 1}` as const;
    const outcome = each === '' ? 'ok' : 'fail';
    if (each !== undefined) {
      story.served.push({ node, id: 6, time: 6, value: '', outcome, reason: each, version });
    }
    return {
      request: { ...base, id: i, from: 'n1', to: node, type: 'replicaRequest' },
      home: undefined,
      reply: { ...base, id: 100 + i, from: node, to: 'n1', type: 'replicaReply' },
    };
  });
  const why = said.includes(undefined) ? 'wrong epoch' : 'no quorum';
  const attempt: Attempt = {
    coordinator: 'n1',
    id: 1,
    time: 5,
    quorum,
    cause: 1,
    exchanges,
    end: { id: 50, time: 9, outcome, reason: outcome === 'ok' ? '' : why },
  };
  return explainAttemptOutcome(attempt, outcome, story, SCENE);
}

test.each([
  ['no such key', 'key not found'],
  ['exists', 'key already exists'],
  ['full', 'disk full'],
  ['stale', 'a newer version exists'],
] as const)('the rejection reason "%s" is described as %j', (why, words) => {
  const served = {
    node: 'n1',
    id: 1,
    time: 1,
    outcome: 'fail',
    value: '',
    reason: why,
    version,
  } as const;
  expect(describeRejection(served)).toBe(words);
});

test('a ring epoch mismatch counts as a rejection of a write or a read', () => {
  expect(reason('put', 'fail', [undefined, undefined, undefined])).toBe(
    'All 3 replicas rejected it (ring epoch mismatch).',
  );
  expect(reason('read', 'unknown', ['', undefined, undefined])).toBe(
    'It needed 2 replies but received 1. The coordinator contacted n1, n2 and n3 at tick 5; 2 rejected it (ring epoch mismatch).',
  );
});

test('a replica with a newer version counts as a rejection', () => {
  expect(reason('put', 'fail', ['stale', 'stale', 'stale'])).toBe(
    'All 3 replicas rejected it (a newer version exists).',
  );
});

test("the required quorum is the operation's own, if it has one", () => {
  expect(reason('put', 'ok', ['', '', ''])).toContain('The quorum of 2 was met');
  expect(reason('put', 'ok', ['', '', ''], 3)).toContain('The quorum of 3 was met');
  expect(reason('read', 'ok', ['', '', ''], 1)).toContain('The quorum of 1 was met');
});
