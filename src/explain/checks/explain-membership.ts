/** Explains the verdicts of the membership checks. */

import { maxBy } from '../../common/max-by';
import {
  type LifecycleEvent,
  type MemberEvent,
  type SimulationEvent,
  toSimulationEvent,
} from '../../history/event';
import type { RunRecord } from '../../history/run';
import type { Verdict } from '../../history/verdict';
import { type Address, nodeName, parseAddress } from '../../host/base/address';
import type { EventName, ViewFor } from '../../host/base/events';
import { type Expectation, PAIRS_NODES_MAX } from '../../scenario/model/expectation';
import type { Scenario } from '../../scenario/model/scenario';
import {
  firstMissedDeadline,
  type TimeLimit,
} from '../../analysis/checks/membership/detection-time';
import { ViewTracker } from '../../analysis/checks/membership/view-tracker';
import { settleTicksOf } from '../../analysis/measures/settle-time';
import { SinkRegistry } from '../../analysis/checks/sink-registry';
import { DetectionTracker } from '../../analysis/measures/detection';
import { MemberStanding } from '../../analysis/state/member-standing';
import { RemovableSteps } from '../cause/removable-steps';
import { explainEvent, explainWith, firstPass } from '../events/explain-event';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import type { Innocence, Moment } from '../format/times';
import { type Explanation, sectionOf } from '../model/types';
import { detectorTraitsOf } from '../membership/detector-traits';
import { MissingMemberExplainer } from '../membership/missing-member';
import { RumorExplainer } from '../membership/rumor';
import { UndetectedFailureExplainer } from '../membership/undetected-failure';
import { wholeRun } from '../../run/sources/source';

type Explained = Task<Explanation | undefined>;

/**
 * Explains a failed node that stayed in a view, or a live node that is missing from one.
 * @param about the node to explain; by default, the first affected node
 */
export function* explainViews(scenario: Scenario, verdict: Verdict, about?: Address): Explained {
  const views = new ViewTracker(settleTicksOf(scenario), scenario.cluster.recorded !== undefined);
  const { counts } = yield* replay(wholeRun([views]));
  const up = views.up();
  const viewOf = (node: Address) => views.boots.get(node)!.view;
  for (const observer of verdict.check === 'viewsAgree' ? up : []) {
    const member = up.find((node) => !viewOf(observer).has(node) && (about ?? node) === node);
    if (member !== undefined)
      return yield* explainMissing(scenario, views, observer, member, counts.events);
  }
  const first = (about && views.boots.get(about)?.changedBy) ?? verdict.evidence[0];
  for (const [node, { failedAt, changedBy }] of views.boots) {
    if (failedAt === undefined || changedBy !== first) continue;
    const observer = up.find((each) => viewOf(each).has(node));
    if (observer !== undefined)
      return yield* explainFailure(scenario, changedBy, observer, counts.events);
  }
  for (const [node, { event, failedAt }] of views.slowestRemovals) {
    if (event === first) return yield* explainSlowDetection(scenario, node, failedAt, event);
  }
  return undefined;
}

/**
 * Explains a replica that lacks a write and has not joined the cluster, if there is one.
 * @param write ID of the event that acknowledged the write
 */
export function* explainUnjoinedReplica(scenario: Scenario, write: number | undefined): Explained {
  const { cluster } = scenario;
  if (cluster.nodes > PAIRS_NODES_MAX) return undefined;
  const registry = new SinkRegistry(scenario);
  const views = registry.of(ViewTracker);
  const copies = registry.replicaTracker(cluster.store?.replicas ?? 0);
  const { counts } = yield* replay(wholeRun(registry.sinks));
  const [key] = [...copies.keys].find(([, { writtenBy }]) => writtenBy === write) ?? [];
  if (key === undefined) return undefined;
  const [holder] = copies.holders(key);
  if (holder === undefined) return undefined;
  const replica = copies.liveReplicasLacking(key).find((node) => {
    const { view, changedBy } = views.boots.get(node)!;
    const isUnknown = view.size <= 1 && !views.boots.get(holder)!.view.has(node);
    return isUnknown && views.missingSince(holder, node) === changedBy;
  });
  if (replica === undefined) return undefined;
  return yield* explainMissing(scenario, views, holder, replica, counts.events);
}

function* explainMissing(
  scenario: Scenario,
  views: ViewTracker,
  observer: Address,
  member: Address,
  last: number,
): Explained {
  const ancestry = yield* firstPass(scenario, views.missingSince(observer, member), []);
  const event = ancestry.event as LifecycleEvent | MemberEvent;
  const traits = detectorTraitsOf(scenario);
  const removal = event.kind === 'removed' ? yield* explainEvent(scenario, event.id) : [];
  const why = 'events' in removal ? '' : (sectionOf(removal, 'headline')?.why ?? '');
  const missing = new MissingMemberExplainer(
    event,
    nodeName(observer),
    nodeName(member),
    traits,
    why,
  );
  return yield* explainWith(scenario, event, ancestry, missing, { last });
}

/** Explains the first crash whose detection or dissemination missed its time limit. */
export function* explainDetectionTime(
  scenario: Scenario,
  expectation: Extract<Expectation, { check: 'detectionTime' | 'disseminationTime' }>,
): Explained {
  const detection = new DetectionTracker();
  yield* replay(wholeRun([detection]));
  const missed = firstMissedDeadline(detection, scenario.durationTicks, expectation);
  if (missed === undefined) return undefined;
  const isSuspicion = expectation.check === 'detectionTime' && expectation.of === 'suspicion';
  const kinds: EventName[] = isSuspicion ? ['suspected', 'removed', 'left'] : ['removed', 'left'];
  return yield* explainSlowDetection(
    scenario,
    missed.node,
    missed.at,
    { kinds, at: missed.metAt },
    missed,
  );
}

type Alarms = 'falseSuspicions' | 'falseRemovals';
type Alarm = Moment & { readonly member: Address };

/**
 * Returns the ID of a false alarm that shows the cause: one of those that the needed steps add, about
 * the member for which they add most. If the failure needs no step, no step may have caused it.
 */
export function* findFalseAlarm(
  run: RunRecord,
  kind: Alarms,
  except: readonly Address[] = [],
): Task<number | undefined> {
  const steps = new RemovableSteps(run);
  function* alarmsIn(variant?: Scenario): Task<Innocence & { alarms: Alarm[] }> {
    const detection = new DetectionTracker(settleTicksOf(run.scenario));
    const alarms: Alarm[] = [];
    const on = (event: ViewFor<DetectionTracker>) => {
      const before = detection[kind];
      detection.on(event);
      const { member } = (event.data ?? {}) as { readonly member: Address };
      if (detection[kind] > before && !except.includes(member))
        alarms.push({ id: event.id, time: event.time, member });
    };
    const other = variant && { variant: { scenario: variant, seed: run.seed } };
    const { innocent } = yield* replay({
      sinks: [{ kinds: detection.kinds, on }],
      isEnough: () => false,
      ...other,
    });
    return { alarms, innocent };
  }
  const { alarms, innocent } = yield* alarmsIn();
  if (innocent === undefined || steps.ids.length === 0) return alarms[0]?.id;
  const needed = steps.except(innocent);
  const others = steps.ids.filter((id) => !needed.includes(id));
  const caused = others.length === 0 ? alarms : (yield* alarmsIn(steps.without(others))).alarms;
  const usual = needed.length === 0 ? [] : (yield* alarmsIn(steps.without(steps.ids))).alarms;
  const keyOf = ({ member, time }: Alarm) => `${member} ${time}`;
  const known = new Set(usual.map(keyOf));
  const added = caused.filter((alarm) => !known.has(keyOf(alarm)));
  const excess = new Map<Address, number>();
  for (const [list, change] of [
    [caused, 1],
    [usual, -1],
  ] as const)
    for (const { member } of list) excess.set(member, (excess.get(member) ?? 0) + change);
  const typical = maxBy(added, ({ member }) => excess.get(member)!);
  const same = alarms.filter(({ member }) => member === typical?.member);
  return (maxBy(same, ({ time }) => -Math.abs(time - typical!.time)) ?? alarms[0])?.id;
}

/** The kinds of event that count as a detection, and its tick, which is undefined if none came. */
interface WantedDetection {
  readonly kinds: readonly EventName[];
  readonly at: number | undefined;
}

/**
 * @param wanted the ID of the event in which an observer detected the failure or went down, or how
 * to recognize a detection
 */
function* explainSlowDetection(
  scenario: Scenario,
  member: Address,
  failedAt: number,
  wanted: number | WantedDetection,
  limit?: TimeLimit,
): Explained {
  const found: { failure?: number; restart?: number; down?: Address; detection?: SimulationEvent } =
    {};
  const standing = new MemberStanding();
  const what =
    typeof wanted !== 'number' && wanted.kinds.includes('suspected') ? 'suspicion' : 'removal';
  /** The nodes that have been up since the failure and have not reported it. */
  const silent = new Set<Address>();
  const on = (event: ViewFor<MemberStanding>) => {
    const { kind, id, node, time, data } = event;
    if (kind === 'started') {
      if (found.failure === undefined) silent.add(node);
      else if (node === member) found.restart ??= id;
    } else if (kind === 'crashed' || kind === 'stopped') {
      if (found.restart === undefined) silent.delete(node);
      if (node === member && time === failedAt) found.failure = id;
      if (id === wanted) found.down = node;
    } else if (found.failure !== undefined && kind !== 'knewAll' && data.member === member) {
      const isWanted = typeof wanted === 'number' ? id === wanted : wanted.kinds.includes(kind);
      if (isWanted && (typeof wanted === 'number' || time === wanted.at))
        found.detection ??= toSimulationEvent(event);
      if (isWanted && found.restart === undefined) silent.delete(node);
    }
    if (found.restart === undefined) standing.on(event);
  };
  const { counts } = yield* replay({
    sinks: [{ kinds: standing.kinds, on }],
    isEnough: () => false,
  });
  const unaware = [...silent].filter((node) => standing.hasDetected(node, member, what) === false);
  const { failure, restart, down, detection } = found;
  if (failure !== undefined && down !== undefined)
    return yield* explainFailure(scenario, failure, down, wanted as number);
  const [observer] = detection === undefined ? unaware : [parseAddress(detection.node!)!];
  if (failure === undefined || observer === undefined) return undefined;
  const last = detection?.id ?? restart ?? counts.events;
  return yield* explainFailure(scenario, failure, observer, last, detection, limit);
}

/** @param last ID of the event that ends the replay */
function* explainFailure(
  scenario: Scenario,
  failure: number,
  observer: Address,
  last: number,
  detection?: SimulationEvent,
  limit?: TimeLimit,
): Explained {
  const ancestry = yield* firstPass(scenario, failure, []);
  const event = ancestry.event as LifecycleEvent;
  const name = nodeName(observer);
  const late = new UndetectedFailureExplainer(
    event,
    name,
    detectorTraitsOf(scenario),
    detection,
    limit,
  );
  const explainer = new RumorExplainer(late, name, event.node);
  return yield* explainWith(scenario, event, ancestry, explainer, { last });
}
