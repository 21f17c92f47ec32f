/** The `toHaveEventsInOrder` matcher, and the validation of expected events. */

import { type MatcherContext, type MatcherResult, subsetTesters } from './matcher';
import type { SimulationEvent } from '../history/event';
import type { EventList } from '../history/event-list';
import { isAsymmetric, type Pattern } from '../history/event-pattern';
import { EVENT_LEVELS } from '../history/history';
import { requireRun, resolveContained } from './observation';
import { isRecord } from '../api/require-options';
import { buildResult } from './result';

const COMMON_FIELDS = ['id', 'time', 'kind', 'cause'];

/** An event, a subset of its fields, or an asymmetric matcher for an event. */
export type ExpectedEvent = Readonly<Record<string, unknown>> | { asymmetricMatch: unknown };

export function toHaveEventsInOrder(
  this: MatcherContext,
  received: unknown,
  expected: readonly ExpectedEvent[],
): MatcherResult {
  const run = requireRun(received, 'toHaveEventsInOrder');
  if (!isListOfEvents(expected)) {
    throw new TypeError(
      'toHaveEventsInOrder requires a non-empty array of events, such as [{ kind: "crashed" }]',
    );
  }
  const patterns = expected.map((event) => resolveEvent(event, run.events, this.isNot === true));
  const found: SimulationEvent[] = [];
  const testers = subsetTesters(this);
  const isNamed = patterns.every((pattern) => typeof (pattern as Pattern)['kind'] === 'string');
  for (const event of isNamed ? run.events.candidatesFor(patterns) : run.events) {
    if (found.length === expected.length) break;
    if (this.equals(event, patterns[found.length], testers)) found.push(event);
  }
  const pass = found.length === expected.length;
  const printed = (event: unknown) => this.utils.stringify(event, 3);
  const lines = found.slice(-3).map((event) => `found    ${printed(event)}`);
  const missing = `no ${found.length === 0 ? '' : 'later '}event matches ${printed(expected[found.length])}`;
  return buildResult(this, run, 'toHaveEventsInOrder', [], {
    pass,
    code: `${found.length} found`,
    expected:
      expected.length === 1 ? 'a matching event' : `${expected.length} events in this order`,
    negated:
      expected.length === 1
        ? 'no matching event'
        : `no sequence of ${expected.length} matching events`,
    received: pass ? lines : [...lines, missing],
    toExplain: () => (pass ? found.at(-1)?.id : undefined),
  });
}

/**
 * Returns the argument for the built-in `toContainEqual`. For an event log, it has the times and names
 * that events use. Throws if `.not.toContainEqual(expected)` could never fail.
 */
export function resolveContainable(received: unknown, expected: unknown, isNot: boolean): unknown {
  if (!Array.isArray(received) || !('resolveKinds' in received)) return expected;
  const resolve = () =>
    resolveEvent(Object(expected) as ExpectedEvent, received as unknown as EventList, isNot);
  // `expect.not` matches what its fields do not, and a whole event may come from another run.
  if (isAsymmetric(expected))
    return Reflect.get(expected, 'inverse') === true ? expected : resolve();
  if (!isNot || COMMON_FIELDS.every((field) => field in Object(expected))) return expected;
  resolve();
  throw new TypeError(
    'toContainEqual compares whole events; to match some fields, use expect.objectContaining',
  );
}

/**
 * Returns the expected event with the names that events use. Throws if no recorded event could
 * match it, because a `.not` assertion would then always pass.
 */
function resolveEvent(expected: ExpectedEvent, events: EventList, isNot: boolean): ExpectedEvent {
  if (isAsymmetric(expected))
    return resolveContained(expected, (fields) => resolveEvent(fields, events, isNot));
  const { kind } = expected as Pattern;
  if (isAsymmetric(kind) && !events.kinds.some((each) => kind.asymmetricMatch(each))) {
    // This throws a more precise error for a kind that exists, but is not recorded.
    events.resolveKinds(EVENT_LEVELS.messages.filter((each) => kind.asymmetricMatch(each)));
    throw new TypeError('kind: the matcher accepts no kind of event');
  }
  if (typeof kind !== 'string') return events.resolvePattern(expected);
  const kinds = events.resolveKinds([kind], isNot);
  return events.resolvePattern({ ...expected, kind: kinds[0] }, kinds);
}

/**
 * Whether the argument is a non-empty array of objects. An empty array is rejected because it would
 * always match.
 */
function isListOfEvents(expected: unknown): boolean {
  if (!Array.isArray(expected) || expected.length === 0) return false;
  return expected.every(isRecord);
}
