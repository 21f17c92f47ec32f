/** Says what kept a node or a link busy, and whether the fault that started it had ended. */

import { pluralize } from '../../../common/pluralize';
import { isClient, nodeName } from '../../../host/base/address';
import type { ResolvedFault } from '../../../scenario/model/fault-plan';
import { nodesIn } from '../../state/fault-steps';
import type { Subject } from '../disruptions/disruptions';
import { describeEvent, quoteValue } from '../format/describe-event';
import { describeFault } from '../format/describe-fault';
import { formatNodes } from '../format/describe-ring-change';
import { joinWithAnd } from '../format/join-with-and';
import type { Passes } from '../passes';
import { durationOf, type Moment, timeOf } from '../times';
import type { ExplainContext, Section } from '../types';
import { type BusyQueue, type Overload, Overloads } from './overloads';

const NAMED_MAX = 4;
/** A key is hot if it takes this share of a queue's work, and clearly more than the average key. */
const HOT_SHARE = 0.1;
const HOT_RATIO = 2;
/** With fewer operations, a key stands out by chance. */
const HOT_OPERATIONS = 20;

interface Disruption {
  readonly start: Moment;
  readonly end: Moment | undefined;
  readonly text: string;
  /** The factor of a surge or a slowdown; 0 if the slow nodes kept up, and 1 for any other fault. */
  readonly factor: number;
}

/** Returns a section about the subject's queue with the longest wait, if any wait was long. */
export function* explainOverload(
  { nodes, since }: Omit<Subject, 'key'>,
  context: ExplainContext,
): Passes<Section[]> {
  const isLimited = context.faults.some((step) => 'link' in step && step.link.bandwidth);
  if (!isLimited && context.scenario.cluster.cpu === undefined) return [];
  const overloads = new Overloads(context);
  yield { sinks: [overloads], isEnough: () => overloads.isOver };
  // An operation that never ended names only its client.
  const among = nodes?.every(isClient) ? undefined : nodes;
  const [queue] = overloads.all
    .flatMap(({ queues }) => [...queues.values()])
    .filter(({ node, until }) => until >= since && (among?.includes(node) ?? true))
    .sort((a, b) => b.longestTicks - a.longestTicks || b.dropped - a.dropped);
  if (queue === undefined) return [];
  const { operations, retries } = queue.overload;
  const attempts = `Clients made ${(1 + retries / operations).toFixed(1)} attempts per operation.`;
  const lines = [
    describeWaits(queue, context),
    ...describeWork(queue, context),
    ...(operations > 0 && retries > 0 ? [attempts] : []),
    ...describeTrigger(queue.overload, overloads.calmTicks, context),
  ];
  return [{ role: 'cause', title: `What kept ${queue.name} busy`, lines }];
}

function describeWaits(queue: BusyQueue, context: ExplainContext): string {
  const { longestTicks, dropped, overload } = queue;
  const until = Math.min(Math.ceil(overload.until), context.trace.now);
  const facts = [
    longestTicks > 0 && `reached a wait of ${durationOf(Math.round(longestTicks), context)}`,
    dropped > 0 && `dropped ${pluralize(dropped, 'message')}`,
  ].filter((fact) => fact !== false);
  const others = [...overload.queues.values()].flatMap(({ node }) =>
    node === queue.node ? [] : node,
  );
  const also = ` Queues also built up at ${formatNodes(others.sort((a, b) => a - b))}.`;
  return `Between ${timeOf(overload.from, context)} and ${timeOf(until, context)}, its queue ${joinWithAnd(facts)}.${others.length > 0 ? also : ''}`;
}

function describeWork({ work, workTicks, overload }: BusyQueue, context: ExplainContext): string[] {
  if (workTicks === 0) return [];
  const share = (ticks = 0) => `${Math.round((100 * ticks) / workTicks)}%`;
  const ranked = (map: ReadonlyMap<string, number>) => [...map].sort(([, a], [, b]) => b - a);
  const types = ranked(work.type).filter(([, ticks]) => share(ticks) !== '0%');
  const named = types.slice(0, NAMED_MAX).map(([type, ticks]) => `${type} (${share(ticks)})`);
  const [[key, keyTicks] = ['', 0], ...rest] = ranked(work.key);
  const restTicks = rest.reduce((sum, [, ticks]) => sum + ticks, 0);
  const isHot =
    (overload.operationsByKey.get(key) ?? 0) >= HOT_OPERATIONS &&
    keyTicks >= HOT_SHARE * workTicks &&
    keyTicks * rest.length >= HOT_RATIO * restTicks;
  // Only a plug-in knows which of its messages are repair.
  const { store, customStore } = context.scenario.cluster;
  const repair = store && !customStore ? `, and repair ${share(work.use.get('repair'))}` : '';
  return [
    `It spent its time on ${joinWithAnd(named)} messages.`,
    `Retries made up ${share(work.use.get('retries'))} of that work${repair}.`,
    ...(isHot
      ? [`The key ${quoteValue(key)} was hot: it took ${share(keyTicks)} of the work.`]
      : []),
  ];
}

/**
 * The trigger is the strongest slowdown or surge that had just begun. Without one, it is the
 * disruption that began or ended most recently. Timing is no proof, so the others are named too.
 */
function describeTrigger(overload: Overload, calmTicks: number, context: ExplainContext): string[] {
  const { from, until } = overload;
  const disruptions = disruptionsOf(overload, context);
  // The first message that waited long may have arrived just before the fault.
  const [earliest, latest] = [from - calmTicks, from + calmTicks / 8];
  const strengthOf = ({ start, factor }: Disruption) => (start.time >= earliest ? factor : 1);
  const changedAt = ({ start, end }: Disruption) =>
    end !== undefined && end.time <= latest ? end.time : start.time;
  const candidates = disruptions
    .filter(({ start, end }) => start.time <= latest && (end?.time ?? from) >= earliest)
    .sort((a, b) => strengthOf(b) - strengthOf(a) || changedAt(b) - changedAt(a));
  if (candidates[0] === undefined) return ['No fault was active when the overload began.'];
  const { start, end } = candidates[0];
  const together = candidates.filter(
    (each) => each.start.time === start.time && each.end?.time === end?.time,
  );
  const others = candidates.filter((each) => !together.includes(each));
  const list = (some: Disruption[]) =>
    joinWithAnd(some.slice(0, NAMED_MAX).map(({ text }) => text));
  const began = `The overload followed a fault at ${timeOf(start.time, context)}: ${list(together)}.`;
  const also = others.length > 0 ? [`Other faults at that time: ${list(others)}.`] : [];
  if (end === undefined) return [`${began} That fault was still active.`, ...also];
  const ticks = Math.min(Math.ceil(until), context.trace.now) - end.time;
  if (ticks <= 0) return [began, ...also];
  const isAnyActive = disruptions.some((each) => each.end === undefined);
  return [
    `${began} That trigger had already ended at ${timeOf(end.time, context)}, but the queues were still long ${durationOf(ticks, context)} later.${isAnyActive ? ' Another fault was still active.' : ''}`,
    ...also,
  ];
}

function disruptionsOf({ queues }: Overload, context: ExplainContext): Disruption[] {
  const { changes, trace, tickMicros } = context;
  const factorOf = (step: ResolvedFault) => {
    if ('surge' in step) return step.surge;
    if (!('slow' in step)) return 1;
    return nodesIn(step.slow).some((node) => queues.has(nodeName(node))) ? step.factor : 0;
  };
  const faults = changes.spansAffecting(undefined).map(({ step, start, end }) => ({
    start,
    end,
    text: describeFault(step, tickMicros),
    factor: factorOf(step),
  }));
  const outages = trace.lifecycles
    .outagesSince(0)
    .map(({ start, end }) => ({ start, end, text: describeEvent(start, context), factor: 1 }));
  return [...faults, ...outages];
}
