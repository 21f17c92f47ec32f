/**
 * Explains one event by replaying the run several times. The generators here yield one request per
 * replay, and the caller runs the scenario.
 */

import { earlyExpiryTicks } from '../../analysis/state/early-expiry';
import { SinkRegistry } from '../../analysis/checks/sink-registry';
import { type ReadResult, ReadsAreMonotone } from '../../analysis/checks/store/reads-are-monotone';
import { SiblingTracker } from '../../analysis/trackers/sibling-tracker';
import { StaleReadDetector } from '../../analysis/trackers/stale-read-detector';
import { type SimulationEvent, toSimulationEvent } from '../../history/event';
import type { Scenario } from '../../scenario/model/scenario';
import { mayReadStale } from '../../scenario/sections/client-cache';
import type { Problem } from '../../history/verdict';
import { EVENT_LEVELS } from '../../history/history';
import type { EventSink, EventView } from '../../host/base/events';
import { customProtocolOf } from '../../membership/protocols';
import type { Version } from '../../host/stored-record';
import { describeEvent } from '../format/describe-event';
import { isAppEvent } from '../format/describe-app-event';
import { explainAppEvent } from '../apps/explain-apps';
import { KeyHistory } from '../../analysis/state/key-history';
import { type RecordedWrite, WriteVersions } from '../../analysis/state/write-versions';
import { MissedWrite } from '../consistency/missed-write';
import { ReplicaDivergenceExplainer } from '../consistency/replica-divergence';
import { ValueOrigins } from '../consistency/value-origins';
import type { OperationId } from '../operations/operation-trace';
import { ReadRegressionExplainer } from '../consistency/read-regression';
import { CachedReadExplainer, type CacheHit, CacheHitFinder } from '../consistency/cached-read';
import { Ancestry } from '../trace/ancestry';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import type { Explainer, Explanation, EventAnalysis, ExplainContext } from '../model/types';
import { ExplanationBuilder, keyOf, type Scope } from './explanation';
import { KeyStory } from '../consistency/key-story';
import { SiblingsExplainer } from '../consistency/siblings';
import { HintTracker } from '../hints/hint-tracker';
import { analyzeSteps } from '../story/analyze-steps';
import { tell, type Telling } from '../story/story';
import { explainerFor, NO_EXPLAINER, outcomeExplainer, roundsToKeep } from './select-explainer';
import { LostUpdateExplainer } from '../consistency/lost-update';
import { type OperationEndEvent, StaleReadExplainer } from '../consistency/stale-read';
import { AtomicOutcomeExplainer } from '../operations/atomic-outcome';
import { OperationBlockers } from '../operations/deciding-blockers';
import { withTable } from '../table/explain-by-table';
import { wholeRun } from '../../run/sources/source';

/** What a failed check adds to the explanation of its first event. */
export interface Evidence {
  /** IDs of the other events that the check cites. */
  readonly cited: readonly number[];
  /** Whether the first of those is a write that the event should have seen. */
  readonly isMissed?: boolean;
  /** ID of a later event up to which the explanation follows the run. */
  readonly last?: number | undefined;
  /** The story of the failure, if it is one of a plug-in. */
  readonly told?: Telling | undefined;
  readonly problem?: Problem | undefined;
}

/** What decides the steps of an explanation. */
interface StepScope extends Pick<Evidence, 'told'> {
  /** Set if no explainer covers this failure. The report then lists the handler calls behind it. */
  readonly isUnexplained?: boolean;
}

/** Explains the event with this id. If there is no such event, returns the run's event count. */
export function* explainEvent(
  scenario: Scenario,
  id: number,
  evidence?: Evidence,
): Task<Explanation | { readonly events: number }> {
  const { cited = [], isMissed = false, last, told, problem } = evidence ?? {};
  const reads = new ReadFindings(scenario, id, problem?.code);
  const found: SimulationEvent[] = [];
  const on = (view: EventView) => {
    if (view.id < id && cited.includes(view.id)) found.push(toSimulationEvent(view));
  };
  const sinks = [...reads.sinks, { kinds: cited.length === 0 ? [] : EVENT_LEVELS.messages, on }];
  const ancestry = yield* firstPass(scenario, id, sinks);
  const { event } = ancestry;
  if (event === undefined) return { events: ancestry.count };
  // `appServed` happens in the cluster, so the nodes' messages explain it, not the app's calls.
  if (isAppEvent(event) && event.kind !== 'appServed') return yield* explainAppEvent(scenario, id);
  // The evidence of a check can span several violations, so keep only the events on the same key.
  const citedKey = keyOf(found.find((each) => each.id === cited[0]));
  // A `copied` event may only show that the node rejoined, so prefer the key of the cited write.
  const key = event.kind === 'copied' ? (citedKey ?? event.key) : (keyOf(event) ?? citedKey);
  const earlier = found.filter((each) => (keyOf(each) ?? key) === key);
  const missed = earlier.find((each) => isMissed && each.id === cited[0] && isOperationEnd(each));
  const specific =
    (yield* explainWrongRead(scenario, event, reads, missed?.id)) ??
    (last === undefined ? undefined : yield* explainLaggingWrite(scenario, event, problem));
  const main = specific ?? (yield* explainOutcome(scenario, ancestry));
  const explainers = [main];
  if (isOperationEnd(event) && scenario.cluster.store?.clock === 'vector')
    explainers.push(new SiblingsExplainer(event));
  if (specific === undefined && (earlier.length > 0 || last !== undefined)) {
    const history = key === undefined ? undefined : new KeyHistory(key, scenario.cluster);
    explainers.push(new KeyStory(history, earlier, id));
  }
  const explainer = new CombinedExplainer(explainers);
  // An explainer covers one event, so it cannot explain a conflict among several cited events.
  const isUnexplained =
    evidence !== undefined &&
    specific === undefined &&
    (main === NO_EXPLAINER || earlier.length > 0);
  const scope = { last, key, earlier, isUnexplained, told };
  return yield* explainWith(scenario, event, ancestry, explainer, scope);
}

/** Runs the consistency checks during a replay, and keeps their findings about one read. */
class ReadFindings {
  readonly sinks: readonly EventSink[];
  /** An earlier read that returned a newer version. */
  earlier: ReadResult | undefined;
  private readonly detector: StaleReadDetector;
  private readonly siblings: SiblingTracker;

  /** @param code the kind of problem to prefer, because one read can be wrong in several ways */
  constructor(
    scenario: Scenario,
    private readonly id: number,
    private readonly code: string | undefined,
  ) {
    const purges = new SinkRegistry(scenario).purgeTracker();
    const monotone = new ReadsAreMonotone(purges, scenario.tickMicros, (read, earlier) => {
      if (read === id) this.earlier = earlier;
    });
    this.detector = StaleReadDetector.of(scenario);
    this.siblings = new SiblingTracker(earlyExpiryTicks(scenario));
    this.sinks = [this.detector, purges, monotone, this.siblings];
  }

  get stale() {
    return this.detector.staleReads.find((read) => read.event === this.id);
  }

  get wrong() {
    const all = this.siblings.wrongReads.filter((read) => read.event === this.id);
    return all.find(({ kind }) => kind === this.code) ?? all[0];
  }
}

/** Returns the explainer for a read that was cached, stale or otherwise wrong. */
function* explainWrongRead(
  scenario: Scenario,
  event: SimulationEvent,
  { stale, wrong, earlier }: ReadFindings,
  missedWrite = 0,
): Task<Explainer | undefined> {
  if (!isOperationEnd(event)) return undefined;
  const { store, customStore } = scenario.cluster;
  if (customStore !== undefined) return undefined;
  const hit = event.kind === 'answered' ? yield* findCacheHit(scenario, event.id) : undefined;
  if (store?.atomic === true && hit === undefined) return undefined;
  if (stale?.supersededBy === 0 && stale.value !== undefined && stale.failedWrite === undefined)
    return new ValueOrigins(event, new KeyHistory(event.key, scenario.cluster));
  // `supersededBy` is 0 if no write stored the value, so there is no newer write to explain.
  let newer = (store?.clock === 'vector' ? wrong?.write : stale?.supersededBy) ?? 0;
  if (newer === 0 && earlier !== undefined)
    newer = (yield* findWrite(event.key, earlier.version))?.id ?? 0;
  if (newer === 0 && wrong?.winner !== undefined) {
    const lost = yield* findOperationEnd(scenario, wrong.write);
    return new LostUpdateExplainer(event, lost, yield* findOperationEnd(scenario, wrong.winner));
  }
  // A quorum can miss a write whose client has not yet heard that it succeeded.
  if (newer === 0 && event.operation === 'read') newer = missedWrite;
  const write = newer === 0 ? undefined : yield* findOperationEnd(scenario, newer);
  if (hit !== undefined) return new CachedReadExplainer(hit, write);
  if (write === undefined && earlier === undefined) return undefined;
  const hints = yield* collectHints(scenario, event.key);
  const missed = write
    ? new StaleReadExplainer(
        event,
        write,
        new MissedWrite(write, new KeyHistory(event.key, scenario.cluster), hints),
        hints,
      )
    : outcomeExplainer(scenario, event, hints);
  if (earlier === undefined) return missed;
  const read = yield* findOperationEnd(scenario, earlier.event);
  return new ReadRegressionExplainer(read, missed, hints);
}

/** Returns the explainer for a write that a check cites because too few replicas had it later. */
function* explainLaggingWrite(
  scenario: Scenario,
  event: SimulationEvent,
  problem: Problem | undefined,
): Task<Explainer | undefined> {
  if (scenario.cluster.customStore !== undefined) return undefined;
  if (event.kind !== 'completed' && event.kind !== 'roundEnded') return undefined;
  const missed =
    event.kind === 'roundEnded'
      ? yield* traceWrite(scenario, { ...NO_REQUEST, key: event.key }, event.ballot)
      : yield* traceWrite(scenario, event);
  return new ReplicaDivergenceExplainer(missed, event, undefined, problem);
}

/** A round of consensus belongs to no single request. */
const NO_REQUEST = { client: -1, request: -1, operation: 'put' } as const;

export function* traceWrite(
  scenario: Scenario,
  write: OperationId,
  version?: Version,
): Task<MissedWrite> {
  const hints = yield* collectHints(scenario, write.key);
  return new MissedWrite(write, new KeyHistory(write.key, scenario.cluster), hints, version);
}

/** Returns the explainer for an event that is not a cached or inconsistent read. */
function* explainOutcome(scenario: Scenario, ancestry: Ancestry): Task<Explainer> {
  const event = ancestry.event!;
  const { store, customStore } = scenario.cluster;
  if (isOperationEnd(event) && customStore !== undefined) return blockersOf(scenario, event);
  if (store?.atomic === true) {
    const end = isOperationEnd(event) ? event : yield* findResponse(scenario, event);
    if (end !== undefined) return new AtomicOutcomeExplainer(scenario, end);
  }
  const key = keyOf(event);
  const hints = key === undefined ? undefined : yield* collectHints(scenario, key);
  return explainerFor(scenario, ancestry, hints);
}

/** Of a custom store's operation, only what kept it from being answered is known. */
function blockersOf(scenario: Scenario, end: OperationEndEvent): Explainer {
  const blockers = new OperationBlockers(scenario, end);
  return {
    on: blockers.on.bind(blockers),
    analyze: (context) => ({
      why: blockers.describe(context).join(' '),
      parts: [],
      marks: [],
      nodes: [],
    }),
  };
}

function isOperationEnd(event: SimulationEvent): event is OperationEndEvent {
  return event.kind === 'answered' || event.kind === 'completed';
}

/** A command such as INCR has no `completed` event, so a node's response stands for its end. */
function* findResponse(
  scenario: Scenario,
  event: SimulationEvent,
): Task<OperationEndEvent | undefined> {
  if (event.kind !== 'sent' || event.type !== 'answer') return undefined;
  const { id, time, node, cause, message } = event;
  let asked: SimulationEvent | undefined;
  const on = (view: EventView<'asked'>) => {
    const { client, request } = view.data;
    if (client === message?.['client'] && request === message['request'])
      asked = toSimulationEvent(view);
  };
  yield* firstPass(scenario, id, [{ kinds: ['asked'], on }]);
  const end = { ...asked, ...message, id, time, node, cause, kind: 'answered' };
  return asked && (end as OperationEndEvent);
}

/** Finds the event that reports the write of a version. */
export function* findWrite(key: string, version: Version): Task<RecordedWrite | undefined> {
  const writes = new WriteVersions();
  const on = ({ id, data }: EventView<'served' | 'completed'>) => {
    if (data.key === key) writes.on(id, data);
  };
  yield* replay(wholeRun([{ kinds: ['served', 'completed'], on }]));
  return writes.of(version);
}

function* findOperationEnd(scenario: Scenario, id: number): Task<OperationEndEvent> {
  return (yield* firstPass(scenario, id, [])).event as OperationEndEvent;
}

/** Returns undefined unless the event ends a read that a client served from its cache alone. */
function* findCacheHit(scenario: Scenario, id: number): Task<CacheHit | undefined> {
  const { workload } = scenario;
  if ('course' in workload || !mayReadStale(workload.clients)) return undefined;
  const finder = new CacheHitFinder(workload.clients!, id);
  yield* firstPass(scenario, id, [finder]);
  return finder.hit;
}

/** Collects the hints stored for a key. Returns undefined if hinted handoff is disabled. */
function* collectHints(scenario: Scenario, key: string): Task<HintTracker | undefined> {
  if (scenario.cluster.store?.hints === undefined) return undefined;
  const hintTracker = new HintTracker(key);
  yield* replay(wholeRun([hintTracker]));
  return hintTracker;
}

/** Replays the run once more with the given explainer attached, and builds the explanation. */
export function* explainWith(
  scenario: Scenario,
  event: SimulationEvent,
  ancestry: Ancestry,
  explainer: Explainer,
  scope: Scope & StepScope,
): Task<Explanation> {
  const told = scope.told ?? (yield* tellEvent(scenario, event, scope));
  const steps = told && {
    ...NO_EXPLAINER,
    analyze: (context: ExplainContext) => analyzeSteps(told, event, context),
  };
  const all = new CombinedExplainer(steps ? [explainer, steps] : [explainer]);
  const builder = new ExplanationBuilder(scenario, event, ancestry.chain(), all, scope);
  const { trace } = builder;
  const found = yield* builder.build(
    yield* replay({ sinks: [trace], isEnough: () => trace.isComplete }),
  );
  const evidence = [event, ...(scope.earlier ?? [])].map(({ id }) => id);
  return yield* withTable(found, scenario, { evidence, tick: scope.last && trace.now });
}

/** Returns the steps behind an event, unless an explainer of the built-in node covers it. */
function* tellEvent(
  scenario: Scenario,
  event: SimulationEvent,
  { earlier = [], last, isUnexplained = false }: Scope & StepScope,
): Task<Telling | undefined> {
  const isProperty = event.kind === 'invariantViolated' || event.kind === 'propertyChanged';
  const isBuiltIn = !isInPlugin(event, scenario);
  if ((event.node === undefined && !isProperty) || (isBuiltIn && !isUnexplained)) return undefined;
  const evidence = [event, ...earlier.toReversed()].map(({ id }) => id);
  const check = isProperty && !isBuiltIn ? 'invariants' : '';
  const reason = describeEvent(event, { ...scenario, faults: [], omitsIds: true });
  return yield* tell(scenario, { check, reason, evidence, last, isBuiltIn });
}

function isInPlugin(event: SimulationEvent, { cluster }: Scenario): boolean {
  if (event.kind === 'lost' || event.kind === 'dropped') return false;
  if (cluster.customStore !== undefined && !('member' in event)) return true;
  return customProtocolOf(cluster.membership) !== undefined && keyOf(event) === undefined;
}

/** Replays the run up to event `id` to find that event and the IDs of its causes. */
export function* firstPass(
  scenario: Scenario,
  id: number,
  others: readonly EventSink[],
): Task<Ancestry> {
  const ancestry = new Ancestry(id, roundsToKeep(scenario));
  yield* replay({ sinks: [ancestry, ...others], isEnough: () => ancestry.event !== undefined });
  return ancestry;
}

/** Merges the findings of several explainers of the same event. */
class CombinedExplainer implements Explainer {
  /** @param explainers the most relevant explainer first */
  constructor(private readonly explainers: readonly Explainer[]) {}

  on(event: EventView): void {
    for (const explainer of this.explainers) explainer.on(event);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const all = this.explainers.map((explainer) => explainer.analyze(context));
    return {
      why: all.flatMap(({ why }) => (why === '' ? [] : why)).join(' '),
      parts: all.flatMap(({ parts }) => parts),
      marks: all.flatMap(({ marks }) => marks),
      nodes: all.flatMap(({ nodes }) => nodes),
      events: all.flatMap(({ events = [] }) => events),
      steps: all.flatMap(({ steps = [] }) => steps),
      start: all[0]!.start,
    };
  }
}
