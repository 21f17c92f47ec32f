/** Selects and describes the obstacles without which an operation would have been answered in time. */

import type { AnsweredEvent, OutcomeEvent } from '../../history/event';
import { groupsOf } from '../../common/group-by';
import { isAnswered } from '../../history/operation-span';
import { requestKey } from '../../history/request-key';
import { nodeName } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { Scenario } from '../../scenario/model/scenario';
import { formatStepName, stepOf } from '../../analysis/state/fault-steps';
import { describeEventWithTime } from '../format/describe-event';
import { formatNodes } from '../../analysis/summary/describe-ring-change';
import { describeConditions } from '../evidence/node-condition';
import { describeFate, describeLongWait, nameOf } from '../network/message-fates';
import { blamedStep, causeOf, isInnocent } from '../network/obstacles';
import { LONG_SHARE, timeoutOf } from '../network/timeouts';
import { durationOf, type TimedPlan, timeOf } from '../format/times';
import type { ExplainContext } from '../model/types';
import { type Blockage, type Blocker, Blockers } from './blockers';

/** Maximum number of obstacles in the explanation of one operation. */
const NAMED_MAX = 2;

/** The blockers that have the same place and steps. */
export interface Decider {
  readonly blockers: readonly [Blocker, ...Blocker[]];
  /** A `spare` replica is one that the quorum should have done without. */
  readonly leg: 'quorum' | 'route' | 'spare';
  readonly isInnocent: boolean;
}

/**
 * Returns the obstacles that decided an operation, strongest first. They are innocent only if all of
 * its obstacles are. A missing quorum precedes the route, because no other route would have helped.
 */
export function decidersOf({ replicas, missing, route }: Blockage, plan: TimedPlan): Decider[] {
  const decidersIn = (blockers: readonly Blocker[], leg: Decider['leg']) =>
    groupsOf(
      blockers.map((each) => withSteps(each, plan)),
      causeOf,
    ).map((all) => ({
      blockers: all as [Blocker, ...Blocker[]],
      leg,
      isInnocent: isInnocent(all[0], plan),
    }));
  const all = [
    ...decidersIn(replicas, missing > 0 ? 'quorum' : 'spare'),
    ...decidersIn(route, 'route'),
  ];
  // An innocent step may be all that blocked the route, and a spare replica is then beside the point.
  const relevant = all.filter(({ leg }) => leg !== 'spare' || route.length === 0);
  const rankOf = ({ blockers, leg, isInnocent }: Decider) => {
    const isEnough = leg === 'route' || new Set(blockers.map(({ node }) => node)).size >= missing;
    return 4 * Number(isInnocent) + 2 * Number(leg === 'route') + Number(!isEnough);
  };
  const best = Math.min(...relevant.map(rankOf));
  const hasStep = ({ blockers }: Decider) => Number(blockers[0].steps.length > 0);
  const ticksOf = ({ blockers }: Decider) => Math.min(blockers[0].ticks, Number.MAX_SAFE_INTEGER);
  return relevant
    .filter((each) => rankOf(each) === best)
    .sort((a, b) => hasStep(b) - hasStep(a) || ticksOf(b) - ticksOf(a));
}

function withSteps(blocker: Blocker, plan: TimedPlan): Blocker {
  if (blocker.place === 'cpu')
    return isLongAnyway(blocker, plan) ? { ...blocker, steps: [] } : blocker;
  const steps = blocker.outages?.flatMap((outage) => stepOf(outage, plan)?.id ?? []);
  return steps === undefined ? blocker : { ...blocker, steps };
}

/** Whether a queue was long apart from the slowdown that the record names, if that is slight or innocent. */
function isLongAnyway(blocker: Blocker, plan: TimedPlan): boolean {
  const step = plan.faults.find(({ id }) => id === blamedStep(blocker, plan));
  if (step === undefined || !('slow' in step)) return false;
  const isMinor = plan.innocent?.has(step.id) ?? step.factor < 2;
  return isMinor && blocker.ticks / step.factor >= LONG_SHARE * timeoutOf(plan.scenario!);
}

/** Follows one operation, to say what kept it from being answered. */
export class OperationBlockers {
  private readonly blockers: Blockers;
  private blockage: Blockage | undefined;

  constructor(
    scenario: Scenario,
    private readonly end: AnsweredEvent | OutcomeEvent,
  ) {
    this.blockers = new Blockers(scenario, end);
  }

  on(event: EventView): void {
    const { blockers, end } = this;
    if (event.id > end.id || isAnswered(end)) return;
    blockers.on(event);
    const operation = event.id === end.id && blockers.operations.open.get(requestKey(end));
    if (!operation) return;
    // A client's route has no bearing on the outcome at a coordinator.
    this.blockage = { ...blockers.of(operation), ...(end.kind === 'completed' && { route: [] }) };
  }

  get isClosed(): boolean {
    return this.blockage?.isClosed === true;
  }

  deciders(context: ExplainContext): Decider[] {
    return this.blockage === undefined ? [] : decidersOf(this.blockage, context);
  }

  /** Returns a sentence for each deciding obstacle that is not innocent. */
  describe(context: ExplainContext): string[] {
    const named = this.deciders(context).filter((each) => !each.isInnocent);
    const change = context.trace.ring.unfinished();
    const joiner = change?.action === 'add' && change.isStarted ? change.member : undefined;
    return named.slice(0, NAMED_MAX).map(({ blockers, leg }) => {
      const first = firstOf(blockers);
      const ends = [nodeName(first.node), first.message?.to];
      const others = [...new Set(blockers.map(({ node }) => node))].filter(
        (node) => !ends.includes(nodeName(node)),
      );
      const likewise =
        others.length === 0 ? '' : `; likewise for ${formatNodes(others.sort((a, b) => a - b))}`;
      const isJoiner = leg === 'quorum' && first.node === joiner;
      const role = isJoiner
        ? ` ${nodeName(joiner)} was still joining the ring, so it was a pending replica.`
        : '';
      return `${describeBlocker(first, this.end.id, context)}${likewise}.${role}`;
    });
  }
}

/** Later losses may only be attempts to get around the first. */
function firstOf(blockers: Decider['blockers']): Blocker {
  const lostAt = ({ ticks, message }: Blocker) => (ticks === Infinity && message ? message.id : 0);
  return blockers.reduce((first, each) => (lostAt(each) < lostAt(first) ? each : first));
}

function describeBlocker(blocker: Blocker, end: number, context: ExplainContext): string {
  const { place, node, message, outages, singleTicks } = blocker;
  if (place === 'absent') return describeEventWithTime(outages![0]!, context);
  if (place === 'recovering') {
    const event = message?.fateId ?? end;
    const [condition = `${nodeName(node)} was recovering.`] = describeConditions(
      nodeName(node),
      event,
      context,
    );
    return condition.slice(0, -1);
  }
  const id = blamedStep(blocker, context);
  if (place === 'stopping')
    return `${nameOf(message!)} arrived at ${timeOf(message!.fateAt, context)}, but ${message!.to} was shutting down (${formatStepName({ id: id! })}) and accepted no new requests`;
  if (place === 'disk') {
    const { to, from, type, fateAt } = message!;
    return `${to} received ${from === to ? 'its own' : `${from}'s`} ${type} at ${timeOf(fateAt, context)} and then waited for its disk, where an operation took ${durationOf(singleTicks!, context)} (${id === undefined ? 'disk.latency' : formatStepName({ id })})`;
  }
  if (blocker.ticks === Infinity) return `${nameOf(message!)} ${describeFate(message!, context)}`;
  return describeLongWait(message!, { ...blocker, place, ticks: singleTicks! }, context);
}
