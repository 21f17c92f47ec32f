/** Finds patterns that often reveal a bug. Each is stated as a fact, and never as the cause. */

import type { SimulationEvent } from '../../history/event';
import { describeOperation } from '../format/describe-event';
import { formatMessage } from '../format/message-fields';
import { describeFate, nameOf } from '../network/message-fates';
import { isInnocent, lossOf } from '../network/obstacles';
import { timeOf } from '../format/times';
import type { ExplainContext } from '../model/types';
import { type Call, type CallGraph, isSameOperation, type Message } from '../trace/call-graph';
import type { Thread } from './threads';

export interface Hazard {
  readonly text: string;
  readonly calls: readonly Call[];
}

/** Finds a write that was started more than once. */
export function repeatedWrite({ subject, calls }: Thread, context: ExplainContext): Hazard[] {
  const own = [...calls.keys()]
    .flatMap(({ effects }) => effects.filter((each) => isSameOperation(each, subject)))
    .sort((a, b) => a.id - b.id);
  const starts = own.filter((each) => each.kind === 'invoked');
  const [write] = starts;
  if (write === undefined || starts.length < 2 || write.operation === 'read') return [];
  const ends = own.filter((each) => each.kind === 'completed' && each.outcome === 'ok');
  const [verb, events] = ends.length > 1 ? ['completed', ends] : ['started', starts];
  const place = ({ node, time }: SimulationEvent) => `on ${node!} at ${timeOf(time, context)}`;
  const requests = [...calls.keys()]
    .flatMap(({ outputs }) => outputs)
    .filter(({ type, from, fields }) => {
      return type === 'operation' && from.startsWith('c') && isSameOperation(fields(), subject);
    });
  const how = requests.length > 1 ? 'was retried, and ' : '';
  const lost = [...calls.keys()]
    .flatMap(({ outputs }) => outputs)
    .find((message) => {
      const obstacle = message.to === requests[0]?.from && lossOf(message);
      return obstacle && !isInnocent(obstacle, context) && message.id < starts.at(-1)!.id;
    });
  const reason = lost ? ` ${nameOf(lost)} ${describeFate(lost, context)}.` : '';
  const isCustom = context.scenario.cluster.customStore !== undefined;
  const advice =
    how && isCustom ? ' Unless the store should detect retries, set `workload.retries: 0`.' : '';
  const count = events.length === 2 ? 'twice' : `${events.length} times`;
  const text = `Client ${write.client}'s ${describeOperation(write, context)} ${how}${verb} ${count}: first ${place(events[0]!)}, and last ${place(events.at(-1)!)}.${reason}${advice}`;
  // A retry with a single success is routine.
  const path = ends.length > 1 ? [...calls.keys()].filter((call) => calls.get(call) === 0) : [];
  return [{ text, calls: path }];
}

/** Finds the handlers that write to the disk, and whose node crashed between reply and sync. */
export function unsyncedReplies(graph: CallGraph, context: ExplainContext): Hazard[] {
  // Only a custom store has a single file, so that each sync covers all earlier calls.
  if (context.scenario.cluster.customStore === undefined) return [];
  const appends = ({ effects }: Call) =>
    effects.some(({ id }) => graph.diskOperations.get(id) === 'append');
  const writers = new Set(graph.calls.filter(appends).map(({ input }) => input?.type));
  // The latest calls that are known to have appended come first.
  const calls = graph.calls.toReversed().sort((a, b) => Number(appends(b)) - Number(appends(a)));
  return calls.flatMap((call) => {
    const { trigger, input } = call;
    const reply = replyOf(call);
    const hasResponded = call.effects.some(({ kind }) => kind === 'completed');
    const crash = graph.crashBeforeSync(trigger);
    // An append that was still queued behind an earlier sync leaves no event.
    const mayHaveWritten = appends(call) || (!hasResponded && writers.has(input?.type));
    if (!crash || !mayHaveWritten || !(hasResponded || reply)) return [];
    const handler = `${trigger.node!}'s ${input?.type ?? (trigger.kind === 'command' ? 'operation' : trigger.kind)} handler`;
    const action = `${appends(call) ? 'appended a record and ' : ''}${hasResponded ? 'responded' : `sent ${label(reply!)}`}`;
    const text = `At ${timeOf(trigger.time, context)}, ${handler} ${action} without waiting for a sync. ${crash.node!} crashed at ${timeOf(crash.time, context)}, before a sync covered that call.`;
    return { text, calls: [call] };
  });
}

/** Finds a node that gave two nodes the same reply, as in a double vote. */
export function repeatedReply(
  calls: readonly Call[],
  graph: CallGraph,
  context: ExplainContext,
): Hazard[] {
  const sent = calls.flatMap(({ outputs }) => outputs).sort((a, b) => a.id - b.id);
  const contentOf = (each: Message) => JSON.stringify([each.from, each.type, each.fields()]);
  return calls
    .flatMap((call) => {
      const second = replyOf(call);
      const first = second && sent.find((each) => contentOf(each) === contentOf(second));
      if (!second || !first || first.sender === call || first.to === second.to) return [];
      const hasCrashed = graph.crashes.some(({ crash }) => {
        return crash.node === first.from && first.id < crash.id && crash.id < second.id;
      });
      const text = `${first.from} sent ${label(first)} to ${first.to} at ${timeOf(first.sentAt, context)}, and ${hasCrashed ? 'after a restart, ' : ''}its ${call.input!.type} handler sent the same to ${second.to} at ${timeOf(second.sentAt, context)}.`;
      return { text, calls: [first.sender, call] };
    })
    .reverse();
}

/** Returns the message, other than a broadcast, that a call sent back to the sender of its input. */
function replyOf({ input, outputs }: Call): Message | undefined {
  return outputs.find(({ to, type }) => {
    return to === input?.from && outputs.every((each) => each.type !== type || each.to === to);
  });
}

function label({ type, fields }: Message): string {
  return formatMessage(type, fields());
}
