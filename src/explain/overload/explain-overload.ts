/** Says what kept a node or a link busy, and whether the fault that started it had ended. */

import { pluralize } from '../../common/pluralize';
import { isClient } from '../../host/base/address';
import { hasEffect } from '../../scenario/model/fault-traits';
import { formatStepName, stepOf } from '../../analysis/state/fault-steps';
import type { Subject } from '../disruptions/disruptions';
import { describeEvent } from '../format/describe-event';
import { quoteValue } from '../../common/quote-value';
import { describeFault } from '../format/describe-fault';
import { formatNodes } from '../../analysis/summary/describe-ring-change';
import { joinWithAnd } from '../../common/join-with-and';
import { isInnocent } from '../network/obstacles';
import { REPAIR_TYPES } from './message-purposes';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import { durationOf, timeOf } from '../format/times';
import type { ExplainContext, Section } from '../model/types';
import { type BusyQueue, Overloads } from './overloads';
import { formatShortPercent } from '../../common/percent';

const NAMED_MAX = 4;
const TRIGGERS_MAX = 3;
/** A key is hot if it takes this share of a queue's work, and clearly more than the average key. */
const HOT_SHARE = 0.1;
const HOT_RATIO = 2;
/** With fewer operations, a key stands out by chance. */
const HOT_OPERATIONS = 20;

interface Disruption {
  readonly step: string | undefined;
  readonly start: number;
  readonly end: number | undefined;
  readonly text: string;
}

/** Returns a section about the subject's queue with the longest wait, if any wait was long. */
export function* explainOverload(
  { nodes, since }: Subject,
  context: ExplainContext,
): Task<Section[]> {
  const isLimited = context.faults.some((step) => 'link' in step && step.link.bandwidth);
  if (!isLimited && context.scenario.cluster.cpu === undefined) return [];
  const overloads = new Overloads(context);
  yield* replay({ sinks: [overloads], isEnough: () => overloads.isOver });
  // An operation that never ended names only its client.
  const among = nodes?.every(isClient) ? undefined : nodes;
  const isNeededSurge = (step: { readonly id: string }) =>
    'surge' in step && !context.innocent?.has(step.id);
  const [queue] = overloads.all
    .flatMap(({ queues }) => [...queues.values()])
    .filter(({ node, until }) => until >= since && (among?.includes(node) ?? true))
    .filter(
      ({ steps }) =>
        !isInnocent({ steps: [...steps] }, context) || context.faults.some(isNeededSurge),
    )
    .sort((a, b) => b.longestTicks - a.longestTicks || b.dropped - a.dropped);
  if (queue === undefined) return [];
  const { operations, retries } = queue.overload;
  const attempts = `Clients made ${(1 + retries / operations).toFixed(1)} attempts per operation.`;
  const lines = [
    describeWaits(queue, context),
    ...describeWork(queue, context),
    ...(operations > 0 && retries > 0 ? [attempts] : []),
    ...describeTrigger(queue, overloads.calmTicks, context),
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
  const share = (ticks = 0) => formatShortPercent(ticks / workTicks, 0);
  const ranked = (map: ReadonlyMap<string, number>) => [...map].sort(([, a], [, b]) => b - a);
  const types = ranked(work.type).filter(([, ticks]) => Math.round((100 * ticks) / workTicks) > 0);
  const named = types.slice(0, NAMED_MAX).map(([type, ticks]) => `${type} (${share(ticks)})`);
  const [[key, keyTicks] = ['', 0], ...rest] = ranked(work.key);
  const restTicks = rest.reduce((sum, [, ticks]) => sum + ticks, 0);
  const isHot =
    (overload.operationsByKey.get(key) ?? 0) >= HOT_OPERATIONS &&
    keyTicks >= HOT_SHARE * workTicks &&
    keyTicks * rest.length >= HOT_RATIO * restTicks;
  // Only a plug-in knows which of its messages are repair.
  const { store, customStore } = context.scenario.cluster;
  const repairTicks = REPAIR_TYPES.reduce((sum, type) => sum + (work.type.get(type) ?? 0), 0);
  const repair = store && !customStore ? `, and repair ${share(repairTicks)}` : '';
  return [
    `It spent its time on ${joinWithAnd(named)} messages.`,
    `Retries made up ${share(work.use.get('retries'))} of that work${repair}.`,
    ...(isHot
      ? [`The key ${quoteValue(key)} was hot: it took ${share(keyTicks)} of the work.`]
      : []),
  ];
}

/**
 * Names the faults that the record shows to have slowed the queue. A surge is not in the record, so it
 * is named if reruns need it. Any other fault is named only if nothing better is known.
 */
function describeTrigger(queue: BusyQueue, calmTicks: number, context: ExplainContext): string[] {
  const { innocent, trace } = context;
  const { from, until } = queue.overload;
  const all = disruptionsOf(context).filter(({ step }) => !innocent?.has(step ?? ''));
  const recorded = all.filter(({ step }) => queue.steps.has(step ?? ''));
  // The first message that waited long may have arrived just before the fault.
  const earliest = from - calmTicks;
  const latest = from + calmTicks / 8;
  const recent = all.filter(({ start, end = from }) => start <= latest && end >= earliest);
  const isSurge = ({ step }: Disruption) =>
    context.faults.some((each) => each.id === step && 'surge' in each);
  const named =
    recorded.length === 0
      ? recent
      : [...new Set([...recorded, ...(innocent ? recent.filter(isSurge) : [])])];
  if (named.length === 0)
    return all.some(({ start }) => start <= latest)
      ? []
      : ['The load exceeded the capacity that cluster.cpu sets.'];
  return named.slice(0, TRIGGERS_MAX).map((each) => {
    const { start, end, text } = each;
    const verb = recorded.includes(each)
      ? 'Its messages waited because of'
      : 'The overload followed';
    const began = `${verb} a step at ${timeOf(start, context)}: ${text}.`;
    const ticks = Math.min(Math.ceil(until), trace.now) - (end ?? Infinity);
    if (ticks <= 0) return began;
    return `${began} That had already ended at ${timeOf(end!, context)}, but the queues were still long ${durationOf(ticks, context)} later.`;
  });
}

function disruptionsOf(context: ExplainContext): Disruption[] {
  const { changes, trace, tickMicros } = context;
  const faults = changes.spansAffecting(undefined).map(({ step, start, end }) => {
    return {
      step: step.id,
      start: start.time,
      end: end?.time,
      text: describeFault(step, tickMicros),
    };
  });
  const outages = trace.lifecycles.outagesSince(0).map(({ start, end }) => {
    const text = describeEvent(start, context);
    return { step: stepOf(start, context)?.id, start: start.time, end: end?.time, text };
  });
  const end = trace.ring.unfinished() ? undefined : [...trace.epochs.values()].at(-1)?.time;
  const ringChanges = context.faults
    .filter((step) => hasEffect(step, 'ring') && step.at <= (end ?? trace.now))
    .map((step) => ({
      step: step.id,
      start: step.at,
      end,
      text: `a ring change (${formatStepName(step)})`,
    }));
  return [...faults, ...outages, ...ringChanges].sort((a, b) => b.start - a.start);
}
