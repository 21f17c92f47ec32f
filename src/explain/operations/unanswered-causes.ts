/** Names the cause under which an unanswered operation is counted. */

import type { Reason } from '../../hash-table/messages/store-messages';
import type { Address } from '../../host/base/address';
import { withoutRepetition } from '../../scenario/model/step-ids';
import { formatStepName } from '../../analysis/state/fault-steps';
import type { Scenario } from '../../scenario/model/scenario';
import { blamedStep } from '../network/obstacles';
import { timeoutOf } from '../network/timeouts';
import { durationOf, type TimedPlan } from '../format/times';
import type { Blockage, Blocker } from './blockers';
import { type Decider, decidersOf } from './deciding-blockers';
import type { OpenOperation } from './operation-messages';

export interface Cause {
  /** A column heading. */
  readonly name: string;
  readonly text: string;
  /** The nodes whose replies were missing. */
  readonly nodes: readonly Address[];
  /** The steps or settings behind it. */
  readonly sources: readonly string[];
  /** The delay that the text states, if any. */
  readonly ticks?: number;
  readonly isInnocent?: boolean;
}

export interface Unanswered extends Pick<OpenOperation, 'quorum' | 'coordinator' | 'refusals'> {
  readonly blockage: Blockage;
  readonly reason: Reason;
}

/** Reasons that only report a timeout, and so say nothing about its cause. */
const TIMEOUTS: readonly Reason[] = ['', 'no quorum', 'canceled'];
const REFUSALS: Partial<Record<Reason, string>> = {
  full: 'disk full',
  'wrong epoch': 'outdated ring',
  stale: 'outdated version',
};
const ABSENCES = {
  quorum: ['no quorum', 'too many replicas of the key were down, paused or recovering'],
  route: ['dead node', 'the request went to a node that was down, paused or recovering'],
  spare: ['failover', 'it timed out while other nodes were down, paused or recovering'],
} as const;
const LOSS = ['loss', 'the network lost or dropped its messages'] as const;
const HOLD = ['hold', 'its messages were held'] as const;
/** The name and text of each cause, and the setting behind it if no step is. */
const CAUSES: Partial<Record<Blocker['place'], readonly [string, string, string?]>> = {
  stopping: ['shutdown', 'the request went to a node that was shutting down'],
  cut: ['partition', 'a cut link blocked its messages'],
  lost: [...LOSS, 'network.loss'],
  'link full': LOSS,
  'network full': LOSS,
  'too large': LOSS,
  'unknown kind': LOSS,
  hold: HOLD,
  order: HOLD,
  schedule: HOLD,
  latency: ['latency', 'one message took up to', 'network.latency'],
  'zone latency': ['latency', 'one message took up to', 'network.zoneLatency'],
  bandwidth: ['overload', 'its messages waited for a limited link'],
  cpu: ['overload', 'its messages waited for a busy node', 'cluster.cpu'],
  'queue full': ['overload', 'a full queue dropped its messages', 'cluster.cpu'],
  disk: ['slow disk', 'one disk operation took up to', 'disk.latency'],
};

export function causeOf(operation: Unanswered, scenario: Scenario, plan: TimedPlan): Cause {
  const { blockage, quorum, coordinator } = operation;
  const { customStore, store } = scenario.cluster;
  const refusals = [...(operation.refusals?.values() ?? [])];
  const deciders = decidersOf({ ...blockage, missing: blockage.missing + refusals.length }, plan);
  if (blockage.missing > 0 && !deciders[0]!.isInnocent)
    return causeOfDeciders(deciders, scenario, plan);
  // A coordinator also reports `no quorum` if refusals left too few replicas.
  const hasGone = blockage.route.some(
    ({ place, node }) => place === 'absent' && node === coordinator,
  );
  const isRefused =
    !hasGone && refusals.length > 0 && (store?.replicas ?? 0) - refusals.length < quorum;
  const reason = TIMEOUTS.includes(operation.reason) && isRefused ? refusals[0]! : operation.reason;
  const none = { nodes: [], sources: [] };
  if (!TIMEOUTS.includes(reason)) {
    const isPartial = refusals.length > 0 && refusals.length < (store?.replicas ?? 0);
    const text = isPartial
      ? 'some replicas rejected it, and others may have applied it'
      : 'the store refused the operation';
    return { name: REFUSALS[reason] ?? reason, text, ...none };
  }
  // With vector clocks, a write can time out before it is sent to its replicas.
  const sendsAtOnce = !customStore && (store?.clock !== 'vector' || !operation.refusals);
  if (
    reason === 'no quorum' &&
    !blockage.hasAsked &&
    sendsAtOnce &&
    !store?.atomic &&
    blockage.missing <= 0
  ) {
    const text = "the coordinator's ring had too few nodes for a quorum";
    return { name: 'small ring', text, nodes: coordinator ? [coordinator] : [], sources: [] };
  }
  // Neither a spare replica nor a timeout ends an operation by closing its connection.
  if (blockage.isClosed && deciders[0]?.leg !== 'route' && blockage.missing <= 0)
    return { name: 'closed', text: "the client's connection was closed or refused", ...none };
  if (deciders.length > 0) return causeOfDeciders(deciders, scenario, plan);
  const text = scenario.cluster.recorded
    ? 'it timed out, and a recording does not show where messages wait'
    : 'it timed out, although none of its messages was lost or waited long';
  return { name: 'timeout', text, ...none };
}

/** The operations of one cause may meet many repetitions of a step. */
function writtenIdOf(id: string, { faults }: Scenario): string {
  return faults.some((step) => step.id === withoutRepetition(id)) ? withoutRepetition(id) : id;
}

function causeOfDeciders(deciders: readonly Decider[], scenario: Scenario, plan: TimedPlan): Cause {
  const wordsOf = ({ blockers, leg }: Decider) => CAUSES[blockers[0].place] ?? ABSENCES[leg];
  const [name, words] = wordsOf(deciders[0]!);
  const alike = deciders.filter((each) => wordsOf(each)[0] === name);
  const sources = alike.flatMap((each) => {
    const id = blamedStep(each.blockers[0], plan);
    if (id === undefined) return CAUSES[each.blockers[0].place]?.[2] ?? [];
    return formatStepName({ id: writtenIdOf(id, scenario) });
  });
  const nodes = alike.flatMap(({ blockers }) => blockers.map(({ node }) => node));
  const { blockers, isInnocent } = deciders[0]!;
  const cause = { name, text: words, nodes, sources, isInnocent };
  if (name !== 'latency' && name !== 'slow disk') return cause;
  const ticks = Math.max(...blockers.map(({ singleTicks }) => singleTicks!));
  const [timeout, time] = [timeoutOf(scenario), ticks].map((each) => durationOf(each, scenario));
  return { ...cause, ticks, text: `the timeout is ${timeout!}, and ${words} ${time!}` };
}
