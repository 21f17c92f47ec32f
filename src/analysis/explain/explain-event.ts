/** The passes over a run that explain one of its events. The caller runs the scenario for each. */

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

/** One run of the scenario, watched by sinks until they have seen enough. */
export interface Pass {
  readonly sinks: readonly EventSink[];
  readonly isEnough: () => boolean;
}

/** Yields passes, receives the run so far after each, and returns what it found. */
export type Passes<T> = Generator<Pass, T, RunRecord>;

/** What is told of an event; where there is no such event, the number of events. */
export function* explainEvent(
  scenario: Scenario,
  id: number,
): Passes<Told | { readonly events: number }> {
  const ledger = new Ledger(earlyExpiryTicks(scenario));
  const ancestry = yield* firstPass(scenario, id, [ledger]);
  const { event } = ancestry;
  if (event === undefined) return { events: ancestry.count };
  const stale = ledger.staleReads.find((read) => read.event === id);
  // A value that nobody ever wrote is ruled out by nothing.
  const newer = stale === undefined || stale.ruledOutBy === 0 ? undefined : stale.ruledOutBy;
  const kept = 'key' in event ? yield* keptHints(scenario, event.key) : undefined;
  const explainer =
    newer === undefined
      ? explainerFor(scenario, ancestry, kept)
      : new StaleRead(event as Ended, (yield* firstPass(scenario, newer, [])).event as Ended, kept);
  return yield* explainWith(scenario, event, ancestry, explainer);
}

/** The hints of a key, where any are kept. */
export function* keptHints(scenario: Scenario, key: string): Passes<KeptHints | undefined> {
  if (scenario.cluster.store?.hints === undefined) return undefined;
  const kept = new KeptHints(key);
  yield { sinks: [kept], isEnough: () => false };
  return kept;
}

/** What is told with a given explainer. */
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

/** The first pass: finds an event with its causes. */
export function* firstPass(
  scenario: Scenario,
  id: number,
  others: readonly EventSink[],
): Passes<Ancestry> {
  const ancestry = new Ancestry(id, roundsToKeep(scenario));
  yield { sinks: [ancestry, ...others], isEnough: () => ancestry.event !== undefined };
  return ancestry;
}
