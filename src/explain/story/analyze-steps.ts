/** Finds what an explanation says beside a list of steps, and which messages its diagram shows. */

import { joinWithAnd } from '../../common/join-with-and';
import type { SimulationEvent } from '../../history/event';
import { nodeName } from '../../host/base/address';
import { nodeOfStep, stepId, stepsOf } from '../../scenario/sections/schedule';
import { nameOfMessage } from '../format/message-fields';
import { faultMarksOf, marksOf, summarizeFates } from '../network/message-fates';
import { timeOf } from '../format/times';
import type { EventAnalysis, ExplainContext } from '../model/types';
import { type CallGraph, isSameOperation } from '../trace/call-graph';
import { formatSource } from '../render/format-source';
import { repeatedReply } from './hazards';
import { isFault } from './select-calls';
import type { Telling } from './story';
import { waitingMessages } from './waiting-messages';

/** @param event the event that the explanation is about */
export function analyzeSteps(
  { section, graph, selection: { essential, threads } }: Telling,
  event: SimulationEvent,
  context: ExplainContext,
): EventAnalysis {
  const calls = [...essential].filter(({ trigger }) => !isFault(trigger));
  const hazards =
    event.kind === 'invariantViolated' ? repeatedReply(calls, graph, context).slice(0, 1) : [];
  const suspects = hazards.flatMap((hazard) => hazard.calls);
  const isPast = ({ id }: { readonly id: number }) => id <= context.trace.last;
  const messages = [
    ...new Set(calls.flatMap(({ input, outputs }) => (input ? [input, ...outputs] : outputs))),
  ].filter(isPast);
  const nodes = [...suspects, ...calls]
    .flatMap(({ trigger }) => trigger.node ?? [])
    .concat(messages.flatMap(({ fate, to }) => (fate === 'arrived' ? [] : to)));
  const waiting = waitingMessages(event, nodes, graph, context);
  const marks = [...new Set([...messages, ...waiting.messages])].flatMap((message) => {
    const isSuspect = [message.sender, ...message.receivers].some((c) => suspects.includes(c));
    return marksOf([message], {
      arrived: isSuspect ? 3 : 2,
      failed: message.fate === 'under way' && !waiting.messages.includes(message) ? 1 : 2,
    });
  });
  const isSignificant = (each: SimulationEvent) =>
    each.kind === 'storeEvent' ||
    (each.kind === 'completed' && threads.some(({ subject }) => isSameOperation(each, subject)));
  const isTimeout = 'outcome' in event && event.outcome === 'unknown' && messages.length > 0;
  const fates = isTimeout ? [`Messages involved: ${summarizeFates(messages, context)}.`] : [];
  // A single step of the built-in node would only repeat the headline.
  const isTrivial = section.code === 'built-in' && section.story.steps.length <= 1;
  const { source, reads } = section.story;
  const fields =
    reads.length === 0 ? '' : `, and read ${joinWithAnd(reads.map(({ path }) => path))}`;
  const isBroken = event.kind === 'invariantViolated' && source !== undefined;
  const promise = isBroken ? [`The invariant is at ${formatSource(source)}${fields}.`] : [];
  const title = 'Steps of the schedule that ran no handler';
  return {
    why: [...promise, ...hazards.map(({ text }) => text), ...fates].join(' '),
    parts: [],
    marks: [...marks, ...faultMarksOf(messages, context)],
    nodes,
    events: calls
      .flatMap(({ effects }) => effects.filter((each) => isPast(each) && isSignificant(each)))
      .map(({ id }) => id),
    steps: [
      ...(isTrivial ? [] : [section]),
      { title, lines: stepsWithoutCalls(graph, context) },
      waiting.section,
    ],
  };
}

/** Lists a schedule's stalls and syncs, and its deliveries that did not happen. */
function stepsWithoutCalls(graph: CallGraph, context: ExplainContext): string[] {
  const { schedule } = context.scenario;
  const triggers = graph.calls.map(({ trigger }) => trigger);
  return (schedule ? stepsOf(schedule) : []).flatMap((step, i) => {
    const { deliver, from, stall, sync } = step;
    const note = triggers.find((each) => each.kind === 'note' && each.text === stepId(i));
    const time = 'at' in step ? step.at : note?.time;
    if (time === undefined || time > context.trace.now) return [];
    if (deliver === undefined && (stall ?? sync) === undefined) return [];
    const node = nodeName(nodeOfStep(step));
    const at = `At ${timeOf(time, context)}, ${node}`;
    if (deliver === undefined) return `${at} ${stall ? 'stopped syncing' : 'synced'} its disk.`;
    const isReceived = graph.calls.some(
      ({ trigger, input }) =>
        trigger.time === time &&
        input?.to === node &&
        nameOfMessage(input.type, input.fields()) === deliver,
    );
    const isKnown = time >= triggers[0]!.time;
    return isReceived || !isKnown ? [] : `${at} did not receive ${deliver} from ${nodeName(from)}.`;
  });
}
