/** Describes handler calls in the terms of the user's code, without the fields that ringsim adds. */

import type { SimulationEvent } from '../../history/event';
import { nodeName } from '../../host/base/address';
import { isMessageName, isSegmentKind, SEGMENT_KIND } from '../../host/base/segment';
import { formatSite } from '../../runtime/process-types';
import { REPLY_SUFFIX } from '../../plugins/running/async-api';
import { describeAction, describeResult } from '../format/describe-event';
import { quoteValue } from '../../common/quote-value';
import { describeFault } from '../format/describe-fault';
import { formatMessage, formatValue } from '../format/message-fields';
import type { Change } from '../format/state-diff';
import type { Call, CallGraph, Message } from '../trace/call-graph';
import type { ExplainContext } from '../model/types';
import { stepOf } from '../../analysis/state/fault-steps';
import { CallDescriber } from './describe-calls';
import type { Act, SystemTrace } from './system-trace';
import { actionsOf, circumstancesOf } from './describe-details';
import { isFault, type Selection } from './select-calls';
import type { CallRecord } from './call-record';
import type { Source, StoryStep } from '../model/story';

/** These only open, maintain or close a connection. */
const HANDSHAKE = /^tcp (connect|accept|window|probe|alive|end)$/;
/** The history adds this to a message whose name is also that of a built-in one. */
export const QUALIFIER = /^(store|protocol)\./;

export interface StepContext extends ExplainContext {
  readonly isBuiltIn: boolean;
  readonly graph: CallGraph;
  readonly records: ReadonlyMap<Call | undefined, CallRecord>;
  readonly changesOf: (call: Call) => Change[];
  readonly system: SystemTrace;
  readonly actsOf: (call: Call) => Act[];
}

export function describeSteps(selection: Selection, context: StepContext): StoryStep[] {
  const { distances: selected, essential } = selection;
  const { graph, records, changesOf, actsOf } = context;
  const describer = new CallDescriber(context.system, context, nodeName);
  // A handshake continues the step that began it.
  const ownerOf = (call: Call): Call =>
    call.input && HANDSHAKE.test(call.input.type) && changesOf(call).length === 0
      ? ownerOf(call.input.sender)
      : call;
  const shown = [...selected.keys()].filter((call, i, all) => {
    const next = all[i + 1]?.trigger;
    const isRestart = call.trigger.kind === 'crashed' && next?.node === call.trigger.node;
    return selected.get(call) === 0 || (ownerOf(call) === call && !isRestart);
  });
  return shown.map((call) => {
    const { trigger, input, effects } = call;
    const cause = input ? shown.indexOf(ownerOf(input.sender)) : -1;
    const parts = graph.calls.filter((each) => each === call || ownerOf(each) === call);
    const sent = parts
      .flatMap(({ outputs }) => outputs)
      .filter(({ from, type }) => from === trigger.node && !HANDSHAKE.test(type));
    // The fields of a built-in message are long, and the step that sent it shows them.
    const describe = context.isBuiltIn && cause >= 0 ? nameOf : contentOf;
    const local = parts.filter((each) => each.trigger.node === trigger.node);
    const acts = local.flatMap(actsOf);
    // The step's messages have its sends already.
    const facts = describer.factsOf(acts).filter(({ isSend }) => isSend !== true);
    const source = sourceOf(call, records) ?? context.system.helpers.lineOf(facts[0]?.act.site);
    const remarks = [...(records.get(call)?.remarks ?? []), ...describer.locate(facts, source)];
    const read =
      input && isMessageName(input.type, [SEGMENT_KIND]) ? describer.inputOf(acts) : undefined;
    const lastEvent = (effects.at(-1) ?? trigger).id;
    return {
      event: trigger.id,
      lastEvent,
      time: trigger.time,
      node: trigger.kind === 'changed' ? '' : (trigger.node ?? ''),
      input:
        read ?? (input ? `${describe(input)} from ${input.from}` : describeTrigger(call, context)),
      sender: input?.from,
      briefInput: read,
      circumstances: circumstancesOf(call, shown, context),
      role: isFault(trigger) ? 'fault' : trigger.kind === 'timer' ? 'timer' : undefined,
      cause: cause < 0 ? undefined : cause,
      source,
      changes: changesOf(call),
      sent: sent.map((each) => ({ event: each.id, name: nameOf(each), to: each.to })),
      effects: [...new Set(effects.flatMap((each) => describeEffect(each, context))), ...remarks],
      actions: [...local.flatMap((each) => actionsOf(each, graph, context)), ...remarks],
      details: describer.detailsOf(acts, lastEvent),
      isEssential: essential.has(call) || context.scenario.schedule !== undefined,
      distance: selected.get(call)!,
    };
  });
}

/** A helper that several lines call, such as `save`, says less than its caller. */
function sourceOf(call: Call, records: StepContext['records']): Source | undefined {
  const { source, caller } = records.get(call) ?? {};
  const isShared = [...records.values()].some(
    (other) =>
      other.caller && other.caller !== caller && formatSite(other.source) === formatSite(source),
  );
  return caller && isShared ? { file: caller.file, line: caller.line } : source;
}

function nameOf({ type, fields }: Message): string {
  if (type === 'operation') return 'request';
  if (type === 'answer') return 'response';
  return type.endsWith(REPLY_SUFFIX) && 'call' in fields() ? 'reply' : type.replace(QUALIFIER, '');
}

function contentOf(message: Message): string {
  const name = nameOf(message);
  const fields = message.fields();
  const { call, body, value, data, ...rest } = fields;
  if (message.type === 'operation') return describeRequest(fields);
  if (message.type === 'answer') return name;
  if (name === 'reply' && call !== undefined)
    return value === undefined ? name : `${name} ${formatValue(value)}`;
  if ('sourcePort' in fields && !('connection' in fields)) return `${name} ${formatValue(data)}`;
  return formatMessage(name, call === undefined ? fields : { value, data, ...rest, ...body! });
}

function describeRequest({ operation, key, value }: Record<string, unknown>): string {
  const written = value && operation !== 'read' ? ` ${quoteValue(value as string)}` : '';
  return `${String(operation)} ${quoteValue(key as string)}${written}`;
}

function describeTrigger(call: Call, context: StepContext): string {
  const { trigger } = call;
  const { kind } = trigger;
  if (kind === 'timer') return context.records.get(call)?.abandoned ?? 'timer';
  // Only a machine's TCP sends a message outside a handler.
  if (kind === 'sent' && isSegmentKind(trigger.type))
    return `${call.outputs[0]!.type}, because its process was down`;
  if (kind === 'acted') return `action ${trigger.name}(${trigger.value})`;
  if (kind === 'command' && 'operation' in trigger) return describeRequest({ ...trigger });
  if (kind === 'changed') {
    const fault = context.faults.find(({ id }) => id === trigger.step);
    const ended = fault && 'heal' in fault && context.faults.find(({ id }) => id === fault.heal);
    if (ended) return `end of ${describeFault(ended, context.tickMicros)}`;
    return (fault ? describeFault(fault, context.tickMicros) : '') || trigger.text;
  }
  if (kind !== 'started' && kind !== 'crashed') return describeAction(trigger, context);
  const { crash } = context.graph.crashes.findLast(
    ({ crash }) => crash.node === trigger.node && crash.id <= trigger.id,
  ) ?? { crash: trigger };
  const isUnsynced = isPowerFailure(crash, context);
  if (kind === 'crashed') return isUnsynced ? 'power failure' : (trigger.ending ?? 'crash');
  return trigger.boot === 1 ? 'start' : isUnsynced ? 'power failure, restart' : 'restart';
}

function isPowerFailure(crash: SimulationEvent, context: StepContext): boolean {
  return Reflect.get(stepOf(crash, context) ?? {}, 'unsynced') !== undefined;
}

function describeEffect(event: SimulationEvent, context: StepContext): string[] {
  const { graph } = context;
  switch (event.kind) {
    case 'storeEvent':
      return [formatMessage(event.name, event.fields)];
    case 'asked':
      return [describeRequest({ ...event })];
    case 'completed':
    case 'answered':
      return [`${event.operation} ${quoteValue(event.key)} ${describeResult(event)}`];
    case 'stored': {
      const crash = graph.crashBeforeSync({ id: event.cause, node: event.node });
      // Unsynced data survives the crash of a process.
      const isLost = crash !== undefined && isPowerFailure(crash, context);
      return graph.diskOperations.get(event.id) === 'append' && isLost ? ['append not synced'] : [];
    }
    default:
      return 'member' in event && event.member !== event.node
        ? [describeAction(event, context)]
        : [];
  }
}
