/** Finds a double vote among the steps of a failure. It is stated as a fact, and never as the cause. */

import { formatMessage } from '../format/message-fields';
import { timeOf } from '../format/times';
import type { ExplainContext } from '../model/types';
import { type Call, type CallGraph, type Message } from '../trace/call-graph';

export interface Hazard {
  readonly text: string;
  readonly calls: readonly Call[];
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
