/**
 * Explains one event by replaying the run several times. The generators here yield one request per
 * replay, and the caller runs the scenario.
 */

import type { RunRecord } from '../../history/run';
import { earlyExpiryTicks } from '../checks/early-expiry';
import { Ledger } from '../checks/ledger';
import type { SimulationEvent } from '../../history/event';
import type { Scenario } from '../../scenario/scenario';
import type { EventSink } from '../../node/events';
import { Ancestry } from './ancestry';
import type { Explainer, Told } from './explained';
import { Explanation } from './explanation';
import { KeptHints } from './kept-hints';
import { explainerFor, roundsToKeep } from './explainers';
import { type Ended, StaleRead } from './stale-read';

/** A request to replay the scenario with these sinks attached until `isEnough` returns true. */
export interface Pass {
  readonly sinks: readonly EventSink[];
  readonly isEnough: () => boolean;
}

/** A generator that yields replay requests, receives each replay's record and returns a result. */
export type Passes<T> = Generator<Pass, T, RunRecord>;

/** Explains the event with this id. If there is no such event, returns the run's event count. */
export function* explainEvent(
  scenario: Scenario,
  id: number,
): Passes<Told | { readonly events: number }> {
  const ledger = new Ledger(earlyExpiryTicks(scenario));
  const ancestry = yield* firstPass(scenario, id, [ledger]);
  const { event } = ancestry;
  if (event === undefined) return { events: ancestry.count };
  const stale = ledger.staleReads.find((read) => read.event === id);
  // `ruledOutBy` is 0 if the value was never written, so there is no newer write to explain.
  const newer = stale === undefined || stale.ruledOutBy === 0 ? undefined : stale.ruledOutBy;
  const kept = 'key' in event ? yield* keptHints(scenario, event.key) : undefined;
  const explainer =
    newer === undefined
      ? explainerFor(scenario, ancestry, kept)
      : new StaleRead(event as Ended, (yield* firstPass(scenario, newer, [])).event as Ended, kept);
  return yield* explainWith(scenario, event, ancestry, explainer);
}

/** Collects the hints stored for a key. Returns undefined if hinted handoff is disabled. */
export function* keptHints(scenario: Scenario, key: string): Passes<KeptHints | undefined> {
  if (scenario.cluster.store?.hints === undefined) return undefined;
  const kept = new KeptHints(key);
  yield { sinks: [kept], isEnough: () => false };
  return kept;
}

/** Runs the second pass with the given explainer and renders the explanation. */
export function* explainWith(
  scenario: Scenario,
  event: SimulationEvent,
  ancestry: Ancestry,
  explainer: Explainer,
  last = event.id,
): Passes<Told> {
  const explanation = new Explanation(scenario, event, ancestry.chain(), explainer, last);
  const { trace } = explanation;
  const { plan } = yield { sinks: [trace], isEnough: () => trace.isComplete };
  return explanation.told(plan);
}

/** Runs the first pass, which finds an event and the ids of its causes. */
export function* firstPass(
  scenario: Scenario,
  id: number,
  others: readonly EventSink[],
): Passes<Ancestry> {
  const ancestry = new Ancestry(id, roundsToKeep(scenario));
  yield { sinks: [ancestry, ...others], isEnough: () => ancestry.event !== undefined };
  return ancestry;
}
