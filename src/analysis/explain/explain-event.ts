/**
 * Explains one event by replaying the run several times. The generators here yield one request per
 * replay, and the caller runs the scenario.
 */

import type { RunRecord } from '../../history/run';
import { earlyExpiryTicks } from '../checks/store/early-expiry';
import { StaleReadDetector } from '../checks/trackers/stale-read-detector';
import type { SimulationEvent } from '../../history/event';
import type { Scenario } from '../../scenario/model/scenario';
import type { EventSink } from '../../node/events';
import { Ancestry } from './trace/ancestry';
import type { Explainer, RenderedExplanation } from './types';
import { Explanation } from './explanation';
import { HintTracker } from './hints/hint-tracker';
import { explainerFor, roundsToKeep } from './select-explainer';
import { type OperationEndEvent, StaleReadExplainer } from './consistency/stale-read';
import { CustomStoreExplainer } from './operations/custom-store';

/**
 * A request to replay the scenario with the given event listeners attached. The replay stops when
 * `isEnough` returns true.
 */
export interface Pass {
  readonly sinks: readonly EventSink[];
  readonly isEnough: () => boolean;
}

/**
 * A computation that needs several replays. It yields a request for each replay, is resumed with
 * that replay's `RunRecord`, and finally returns a `T`.
 */
export type Passes<T> = Generator<Pass, T, RunRecord>;

/** Explains the event with this id. If there is no such event, returns the run's event count. */
export function* explainEvent(
  scenario: Scenario,
  id: number,
): Passes<RenderedExplanation | { readonly events: number }> {
  const ledger = new StaleReadDetector(earlyExpiryTicks(scenario));
  const ancestry = yield* firstPass(scenario, id, [ledger]);
  const { event } = ancestry;
  if (event === undefined) return { events: ancestry.count };
  if (scenario.cluster.customStore && (event.kind === 'answered' || event.kind === 'completed')) {
    const staleRead = ledger.staleReads.find((read) => read.event === id);
    return yield* explainWith(
      scenario,
      event,
      ancestry,
      new CustomStoreExplainer(event, staleRead),
    );
  }
  const stale = ledger.staleReads.find((read) => read.event === id);
  // `supersededBy` is 0 if the value was never written, so there is no newer write to explain.
  const newer = stale === undefined || stale.supersededBy === 0 ? undefined : stale.supersededBy;
  const hintTracker = 'key' in event ? yield* collectHints(scenario, event.key) : undefined;
  const explainer =
    newer === undefined
      ? explainerFor(scenario, ancestry, hintTracker)
      : new StaleReadExplainer(
          event as OperationEndEvent,
          (yield* firstPass(scenario, newer, [])).event as OperationEndEvent,
          hintTracker,
        );
  return yield* explainWith(scenario, event, ancestry, explainer);
}

/** Collects the hints stored for a key. Returns undefined if hinted handoff is disabled. */
export function* collectHints(scenario: Scenario, key: string): Passes<HintTracker | undefined> {
  if (scenario.cluster.store?.hints === undefined) return undefined;
  const hintTracker = new HintTracker(key);
  yield { sinks: [hintTracker], isEnough: () => false };
  return hintTracker;
}

/** Replays the run once more with the given explainer attached, and renders the explanation. */
export function* explainWith(
  scenario: Scenario,
  event: SimulationEvent,
  ancestry: Ancestry,
  explainer: Explainer,
  last = event.id,
): Passes<RenderedExplanation> {
  const explanation = new Explanation(scenario, event, ancestry.chain(), explainer, last);
  const { trace } = explanation;
  const { plan } = yield { sinks: [trace], isEnough: () => trace.isComplete };
  return explanation.render(plan);
}

/** Replays the run up to event `id` to find that event and the IDs of its causes. */
export function* firstPass(
  scenario: Scenario,
  id: number,
  others: readonly EventSink[],
): Passes<Ancestry> {
  const ancestry = new Ancestry(id, roundsToKeep(scenario));
  yield { sinks: [ancestry, ...others], isEnough: () => ancestry.event !== undefined };
  return ancestry;
}
