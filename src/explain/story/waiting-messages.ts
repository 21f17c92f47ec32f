/** Lists a plug-in's messages that had not arrived by an event. No chain of causes leads to them. */

import { pluralize } from '../../common/pluralize';
import type { SimulationEvent } from '../../history/event';
import { pluginMessagesOf } from '../../scenario/model/scenario';
import { formatMessage } from '../format/message-fields';
import { timeOf } from '../format/times';
import { describeFateCause } from '../network/message-fates';
import type { ExplainContext, Section } from '../model/types';
import type { CallGraph, Message } from '../trace/call-graph';
import { isMessageName } from '../../host/base/segment';

const LINES_MAX = 6;

/**
 * Shows the oldest waiting message of each kind on each link, those among `nodes` first.
 * @returns the section, and those of its messages that are among `nodes`
 */
export function waitingMessages(
  event: SimulationEvent,
  nodes: readonly string[],
  graph: CallGraph,
  context: ExplainContext,
): { section: Section; messages: Message[] } {
  const kinds = pluginMessagesOf(context.scenario.cluster);
  const waiting = graph.calls
    .filter((call) => call !== graph.callOf.get(event.id))
    .flatMap(({ outputs }) => outputs)
    .filter(
      ({ id, fate, type }) => id < event.id && fate === 'under way' && isMessageName(type, kinds),
    )
    .filter(({ fields }) => !('key' in event) || (fields()['key'] ?? event.key) === event.key);
  const outsiders = ({ from, to }: Message) =>
    [from, to].filter((end) => !nodes.includes(end)).length;
  let rest = waiting.sort((a, b) => outsiders(a) - outsiders(b) || a.id - b.id);
  const lines: string[] = [];
  const messages: Message[] = [];
  while (rest.length > 0 && lines.length < LINES_MAX) {
    const [first, ...later] = rest as [Message, ...Message[]];
    const { type, from, to, sentAt } = first;
    rest = later.filter((each) => each.type !== type || each.from !== from || each.to !== to);
    const cause = describeFateCause(first, context);
    const more = later.length - rest.length;
    lines.push(
      `${formatMessage(type, first.fields())} from ${from} to ${to}, sent at ${timeOf(sentAt, context)}${cause && ` (${cause})`}${more > 0 ? `, and ${pluralize(more, 'later one')}` : ''}`,
    );
    if (outsiders(first) === 0) messages.push(first);
  }
  if (rest.length > 0) lines.push(`... ${pluralize(rest.length, 'other message')} omitted`);
  return { section: { role: 'faults', title: 'Messages that had not arrived', lines }, messages };
}
