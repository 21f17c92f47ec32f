/** Describes a thread with one line per handler call: its input, then its effects in order. */

import type { SimulationEvent } from '../../../history/event';
import { parseAddress } from '../../../host/base/address';
import { isMessageName, isSegmentKind, SEGMENT_KIND } from '../../../host/base/segment';
import { abridge } from '../format/abridge';
import {
  describeAction,
  describeEvent,
  describeOperation,
  describeResult,
  quoteValue,
} from '../format/describe-event';
import { formatMessage } from '../format/message-fields';
import { timeOf } from '../times';
import { describeDelay, describeFateCause } from '../network/message-fates';
import { formatStepName, nodesIn } from '../../state/fault-steps';
import type { ExplainContext, Section } from '../types';
import type { Call, CallGraph, Message } from './call-graph';
import { isOfOtherOperation, isSameOperation, type Thread } from './threads';

const LINES_MAX = 18;
/** Maximum number of effects, receivers or nodes in one line. */
const ITEMS_MAX = 7;

export class ThreadDescriber {
  /** The faults that slowed a message or a sync. Each is named once, after the calls. */
  private readonly slowdowns = new Set<string>();

  constructor(
    private readonly thread: Thread,
    private readonly graph: CallGraph,
    private readonly context: ExplainContext,
  ) {}

  section(): Section {
    const { thread, context } = this;
    const rows: { call: Call; text: string; calls: Call[] }[] = [];
    for (const call of [...thread.calls.keys()].sort((a, b) => a.trigger.id - b.trigger.id)) {
      // The replay ends before the effects of its last event.
      const effects =
        call.trigger.id === context.trace.last ? '' : `: ${this.describeEffects(call)}`;
      const text = this.describeTrigger(call) + effects;
      // Nodes that handle a broadcast identically share one line.
      const alike = rows.find((row) => {
        return row.text === text && call.input && row.call.input?.sender === call.input.sender;
      });
      if (alike === undefined) rows.push({ call, text, calls: [call] });
      else alike.calls.push(call);
    }
    const lines = rows.map(({ call, text, calls }) => {
      const nodes = calls.map(({ trigger }) => trigger.node ?? '');
      const handlers = calls
        .flatMap(({ trigger, effects }) => [trigger, ...effects.filter((e) => e.kind === 'stored')])
        .map(({ id }) => id);
      return {
        id: call.trigger.id,
        time: call.trigger.time,
        text: `${list(nodes)} ${text}`,
        handlers,
      };
    });
    const { subject } = thread;
    const title =
      'operation' in subject && 'request' in subject
        ? `Steps of ${subject.client > 0 ? `client ${subject.client}'s` : 'the'} ${describeOperation(subject)}`
        : `Steps around event ${subject.id} (${describeEvent(subject, context)})`;
    return {
      role: 'steps',
      title,
      lines: [...abridge(lines, LINES_MAX), ...abridge([...this.slowdowns], ITEMS_MAX)],
    };
  }

  private describeTrigger({ trigger, input, setter }: Call): string {
    if (trigger.kind === 'timer' && trigger.timer === 'askAgain') return 'on its retry timer';
    if (setter?.trigger.kind === 'started') return 'on a timer from its boot';
    if (setter) return `on a timer from its step at ${timeOf(setter.trigger.time, this.context)}`;
    if (trigger.kind === 'timer') return `on timer ${quoteValue(trigger.timer)}`;
    if (trigger.kind === 'command' && 'operation' in trigger) return 'on a new operation';
    if (input === undefined) return describeAction(trigger, this.context);
    const { calls } = this.thread;
    // The earlier replies to the same broadcast show which quorum the handler has seen.
    const request = input.sender.input;
    const before = (request?.from === input.to ? request.sender.outputs : [])
      .flatMap((each) => [each, ...each.receivers.flatMap(({ outputs }) => outputs)])
      .filter(({ type, to }) => type === input.type && to === input.to)
      .flatMap(({ from, receivers }) =>
        receivers.flatMap((each) => (each.trigger.id < trigger.id ? from : [])),
      );
    const remarks = [
      ...(before.length === 0 ? [] : [`after that of ${list(before)}`]),
      ...this.describeTransit(input, trigger),
    ];
    const name = formatMessage(input.type, calls.has(input.sender) ? {} : input.fields());
    return `on ${name} from ${input.from}${remarks.length === 0 ? '' : ` (${remarks.join('; ')})`}`;
  }

  /** Names the faults and outages that delayed a delivered message. */
  private describeTransit(message: Message, arrival: SimulationEvent): string[] {
    const { context } = this;
    const outages = context.trace.lifecycles
      .outagesSince(message.sentAt)
      .flatMap(({ start, end }) => {
        if (start.node !== message.to || !end || end.id < message.id || end.id > arrival.id)
          return [];
        return `${message.to} was ${start.kind === 'paused' ? 'paused' : 'down'} until ${timeOf(end.time, context)}`;
      });
    const faults = [
      message.fateId === arrival.id ? '' : 'a duplicate',
      ...outages.slice(-1),
    ].filter((text) => text !== '');
    const delay = describeDelay(message, context);
    if (delay !== '') this.slowdowns.add(`Some messages were ${delay}.`);
    return faults.length === 0 && delay === ''
      ? []
      : [`sent at ${timeOf(message.sentAt, context)}`, ...faults];
  }

  private describeEffects({ trigger, effects, outputs }: Call): string {
    // Only a machine's TCP sends a message outside a handler.
    if (trigger.kind === 'sent' && isSegmentKind(trigger.type))
      return `${outputs[0]!.type}, because its process was down`;
    const parts: { text: string; to: string[] }[] = [];
    for (const effect of effects) {
      const message = outputs.find(({ id }) => id === effect.id);
      const fields = message?.fields();
      if (isOfOtherOperation(message?.type === 'answer' ? fields! : effect, this.thread.subject))
        continue;
      const isRecovery = trigger.kind === 'started' && effect.kind === 'stored';
      const text = message
        ? `sent ${formatMessage(message.type, fields!)} to `
        : isRecovery
          ? 'read its disk'
          : this.describeEffect(effect);
      if (parts.at(-1)?.text !== text) parts.push({ text, to: [] });
      if (message === undefined) continue;
      parts.at(-1)!.to.push(message.to + this.describeFate(message));
    }
    return (
      list(
        parts.map(({ text, to }) => text + list(to)),
        '; ',
      ) || (effects.length === 0 ? 'sent nothing' : 'served other operations')
    );
  }

  private describeFate(message: Message): string {
    if (message.fate === 'arrived') return '';
    const cause = describeFateCause(message, this.context);
    const lost = isMessageName(message.type, [SEGMENT_KIND]) ? 'not received' : 'never received';
    const fate = message.fate === 'under way' ? 'not yet received' : lost;
    return ` (${fate}${cause === '' ? '' : `: ${cause}`})`;
  }

  private describeEffect(event: SimulationEvent): string {
    if (event.kind === 'stored') return this.describeDiskOperation(event);
    if (!isSameOperation(event, this.thread.subject)) return describeAction(event, this.context);
    switch (event.kind) {
      case 'asked':
      case 'invoked': {
        const { operation, value } = event;
        const hasValue = value !== '' && operation !== 'read' && operation !== 'delete';
        return `started the ${operation}${hasValue ? ` with ${quoteValue(value)}` : ''}`;
      }
      case 'retried':
        return 'retried';
      case 'served':
        return `its local ${event.operation} ${describeResult(event)}`;
      case 'completed':
      case 'answered':
        return `the ${event.operation} ${describeResult(event)}`;
      default:
        return describeAction(event, this.context);
    }
  }

  private describeDiskOperation({ id, time, node, cause }: SimulationEvent): string {
    const kind = this.graph.diskOperations.get(id);
    if (kind === 'append') {
      const crash = this.graph.crashBeforeSync({ id: cause, node });
      return `appended to disk${crash ? ` (not synced before the crash at ${timeOf(crash.time, this.context)})` : ''}`;
    }
    if (kind !== 'fsync') return 'used its disk';
    const fault = this.context.changes.before(cause).findLast((step) => {
      return 'disk' in step && nodesIn(step.disk).includes(parseAddress(node!)!);
    });
    if (fault === undefined) return 'synced';
    this.slowdowns.add(`${node!}'s disk was under ${formatStepName(fault)}.`);
    return `synced at ${timeOf(time, this.context)}`;
  }
}

function list(items: readonly string[], separator = ', '): string {
  return abridge(items, ITEMS_MAX).join(separator);
}
