/**
 * Explains one event by replaying the run several times. The generators here yield one request per
 * replay, and the caller runs the scenario.
 */

import type { RunRecord } from '../../history/run';
import { earlyExpiryTicks } from '../checks/store/early-expiry';
import { SinkRegistry } from '../checks/sink-registry';
import { type ReadResult, ReadsAreMonotone } from '../checks/store/reads-are-monotone';
import { SiblingTracker } from '../checks/trackers/sibling-tracker';
import { StaleReadDetector } from '../checks/trackers/stale-read-detector';
import type { SimulationEvent } from '../../history/event';
import type { Scenario } from '../../scenario/model/scenario';
import { mayReadStale } from '../../scenario/parts/client-cache';
import type { EventSink } from '../../node/base/events';
import type { Version } from '../../node/data/record';
import { KeyHolders } from './consistency/key-holders';
import { ReadRegressionExplainer } from './consistency/read-regression';
import { CachedReadExplainer, type CacheHit, CacheHitFinder } from './consistency/cached-read';
import { Ancestry } from './trace/ancestry';
import type { Explainer, RenderedExplanation } from './types';
import { Explanation } from './explanation';
import { HintTracker } from './hints/hint-tracker';
import { explainerFor, roundsToKeep } from './select-explainer';
import { LostUpdateExplainer } from './consistency/lost-update';
import { type OperationEndEvent, StaleReadExplainer } from './consistency/stale-read';
import { AtomicOutcomeExplainer } from './operations/atomic-outcome';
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
  const purges = new SinkRegistry(scenario.cluster).purgeTracker();
  const earlierReads = new Map<number, ReadResult>();
  const reads = new ReadsAreMonotone(purges, (read, earlier) => {
    if (read === id) earlierReads.set(read, earlier);
  });
  const siblings = new SiblingTracker(earlyExpiryTicks(scenario));
  const ancestry = yield* firstPass(scenario, id, [ledger, purges, reads, siblings]);
  const { event } = ancestry;
  if (event === undefined) return { events: ancestry.count };
  const stale = ledger.staleReads.find((read) => read.event === id);
  if (scenario.cluster.customStore && (event.kind === 'answered' || event.kind === 'completed'))
    return yield* explainWith(scenario, event, ancestry, new CustomStoreExplainer(event, stale));
  const hit = event.kind === 'answered' ? yield* findCacheHit(scenario, id) : undefined;
  const isAtomic = scenario.cluster.store?.atomic === true && hit === undefined;
  if (isAtomic && (event.kind === 'answered' || event.kind === 'completed'))
    return yield* explainWith(scenario, event, ancestry, new AtomicOutcomeExplainer(event));
  const earlier = earlierReads.get(id);
  const wrong = siblings.wrongReads.find((read) => read.event === id);
  const hasSiblings = scenario.cluster.store?.clock === 'vector';
  // `supersededBy` is 0 if the value was never written, so there is no newer write to explain.
  let newer = (hasSiblings ? wrong?.write : stale?.supersededBy) ?? 0;
  if (newer === 0 && earlier !== undefined)
    newer = yield* findWrite((event as OperationEndEvent).key, earlier.version);
  if (newer === 0 && wrong?.winner !== undefined) {
    const lost = yield* findOperationEnd(scenario, wrong.write);
    const winner = yield* findOperationEnd(scenario, wrong.winner);
    const update = new LostUpdateExplainer(event as OperationEndEvent, lost, winner);
    return yield* explainWith(scenario, event, ancestry, update);
  }
  if (hit !== undefined) {
    const write = newer === 0 ? undefined : yield* findOperationEnd(scenario, newer);
    return yield* explainWith(scenario, event, ancestry, new CachedReadExplainer(hit, write));
  }
  const hintTracker = 'key' in event ? yield* collectHints(scenario, event.key) : undefined;
  let explainer =
    newer === 0
      ? explainerFor(scenario, ancestry, hintTracker)
      : new StaleReadExplainer(
          event as OperationEndEvent,
          yield* findOperationEnd(scenario, newer),
          hintTracker,
        );
  if (earlier !== undefined) {
    const read = yield* findOperationEnd(scenario, earlier.event);
    explainer = new ReadRegressionExplainer(read, explainer, hintTracker);
  }
  return yield* explainWith(scenario, event, ancestry, explainer);
}

/** Returns the ID of the event that reports the write of a version, or 0 if there is none. */
function* findWrite(key: string, version: Version): Passes<number> {
  const holders = new KeyHolders(key);
  yield { sinks: [holders], isEnough: () => false };
  return holders.writes.of(version)?.id ?? 0;
}

function* findOperationEnd(scenario: Scenario, id: number): Passes<OperationEndEvent> {
  return (yield* firstPass(scenario, id, [])).event as OperationEndEvent;
}

/** Returns undefined unless the event ends a read that a client served from its cache alone. */
function* findCacheHit(scenario: Scenario, id: number): Passes<CacheHit | undefined> {
  const { workload } = scenario;
  if ('course' in workload || !mayReadStale(workload.clients)) return undefined;
  const finder = new CacheHitFinder(workload.clients!, id);
  yield* firstPass(scenario, id, [finder]);
  return finder.hit;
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
