/** The `toHaveEventsInOrder` matcher. */

import type { MatcherContext, MatcherResult } from './matcher';
import type { SimulationEvent } from '../history/event';
import { type ObservedRun, requireRun } from './observation';
import { buildResult } from './result';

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
  for (const event of expected) requireRecorded(event, run);
  const found: SimulationEvent[] = [];
  const testers = [...this.customTesters, this.utils.iterableEquality, this.utils.subsetEquality];
  for (const event of run.events) {
    if (found.length === expected.length) break;
    if (this.equals(event, expected[found.length], testers)) found.push(event);
  }
  const pass = found.length === expected.length;
  const printed = (event: unknown) => this.utils.stringify(event, 3);
  const lines = found.slice(-3).map((event) => `found    ${printed(event)}`);
  const missing = `no ${found.length === 0 ? '' : 'later '}event matches ${printed(expected[found.length])}`;
  return buildResult(this, run, 'toHaveEventsInOrder', [], {
    pass,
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
 * Throws if the run did not record events of the expected kind. Otherwise a `.not` assertion would
 * pass even if such an event had occurred.
 */
function requireRecorded(expected: ExpectedEvent, { events }: ObservedRun): void {
  const { kind } = expected as { readonly kind?: unknown };
  if (typeof kind === 'string') events.requireKept([kind]);
}

/**
 * Whether the argument is a non-empty array of objects. An empty array is rejected because it would
 * always match.
 */
function isListOfEvents(expected: unknown): boolean {
  if (!Array.isArray(expected) || expected.length === 0) return false;
  return expected.every((event) => typeof event === 'object' && event !== null);
}
