/** Drafts the rows of a table in one replay: the part that keys and members have in common. */

import { HANDLER_KINDS } from '../../application/last-handled';
import { messageTypeOf, toSimulationEvent } from '../../history/event';
import { EVENT_LEVELS } from '../../history/history';
import { type Address, isClient, nodeName } from '../../host/base/address';
import { type EventView, hasKind } from '../../host/base/events';
import { isSegment, messageName } from '../../host/base/segment';
import type { PluginHost } from '../../plugins/running/plugin-api';
import type { PluginSink, PropertyMonitor } from '../../plugins/running/property-monitor';
import { isTransparent } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import { describeAction } from '../format/describe-event';
import { timeOf } from '../format/times';
import type { Cell, TableRow } from '../model/table';
import type { Focus } from './focus';
import type { Group } from './select-rows';

/** A row without its source lines, which take another replay. */
export interface Draft extends Pick<TableRow, 'kind' | 'event' | 'lastEvent' | 'time' | 'input'> {
  readonly group: Group;
  /** 0 for a fault of the network, and for the end. */
  readonly node: Address;
  /** The name of the message, and its sender or, if it was lost, its receiver. */
  readonly message?: string;
  readonly from?: Address;
  readonly to?: Address;
  /** The event that sent the message, or that of the handler which set the timer. */
  readonly sent?: number | undefined;
  readonly setter?: number | undefined;
  /** The ID of the fault step, which only the finished run can describe. */
  readonly step?: string;
  readonly notes: string[];
  readonly effects: readonly DraftEffect[];
  readonly cells: readonly Cell[];
  readonly replicas: readonly Address[];
}

export interface DraftEffect {
  readonly text: string;
  /** What to find the line of: the code that recorded an event, or that changed the cell. */
  readonly at?: number | 'change';
}

export interface Finding {
  readonly text: string;
  readonly evidence: readonly Draft[];
}

export interface Call {
  /** Undefined for `onLeave`, the only handler that no event calls. */
  readonly trigger: EventView | undefined;
  readonly node: Address;
  readonly event: number;
  lastEvent: number;
  readonly effects: DraftEffect[];
  /** The messages about the subject. */
  readonly sent: Sent[];
  /** Whether a handler of the plug-in has run, and whether it has sent any message or set a timer. */
  hasRun?: true;
  hasActed?: true;
  /** Whether it has created the plug-in from what its disk held. */
  isRecovery?: true;
}

export interface Sent {
  readonly id: number;
  readonly name: string;
  readonly from: Address;
  readonly to: Address;
  /** Whether it goes back to the sender of the message that its handler received, or only controls TCP. */
  readonly isReply: boolean;
  /** A segment without data. What follows it is the first request of a connection, and no reply. */
  readonly isControl: boolean;
  deliveries: number;
}

const DOWN: Cell = { state: 'down' };
/** A node may do the same thing in vain many times. Only the last time gets a row. */
const REPETITIVE: readonly Group[] = ['lost', 'message'];

export abstract class SubjectLog implements PluginSink {
  readonly kinds = EVENT_LEVELS.messages;
  isDone = false;
  /** Oldest first. */
  readonly drafts = new Set<Draft>();
  /** Indexed by address, less one. Rows share the list, so a change replaces it. */
  protected cells: readonly Cell[];
  protected readonly messages = new Map<number, Sent>();
  protected call: Call | undefined;
  protected now = 0;
  private latest = 0;
  /** A message can be lost before its handler has ended, but its row comes after the handler's. */
  private readonly losses: (() => void)[] = [];
  private readonly repeats = new Map<string, { draft: Draft; count: number; since: number }>();
  private lastFault = '';

  constructor(
    protected readonly focus: Focus,
    protected readonly scenario: Scenario,
  ) {
    const isOpaque = focus.key !== undefined && !isTransparent(scenario.cluster);
    this.cells = Array<Cell>(isOpaque ? 0 : scenario.cluster.nodes).fill(DOWN);
  }

  /** Gives the log the host of each boot, before the plug-in gets it. */
  protected abstract spyOn(host: PluginHost): void;
  protected abstract isAbout(sent: EventView<'sent'>): boolean;
  protected abstract onEvent(event: EventView): void;
  /** Drafts the row of a handler that has returned, if it needs one. */
  protected abstract onReturn(call: Call, reactor: object | undefined): void;
  protected abstract groupOfLoss(sent: Sent): Group;
  /** Brings the cells of the other nodes up to date, before a row shows them. */
  protected abstract lookAround(except?: Address): void;
  protected abstract replicasSeenBy(node: Address): readonly Address[];

  watch(monitor: PropertyMonitor): void {
    const { plugin, onHandled } = monitor;
    if (plugin.kind !== this.focus.plugin.kind) return;
    monitor.onHandled = (...args) => {
      onHandled?.(...args);
      if (this.call !== undefined) this.call.hasRun = true;
    };
    monitor.onTimerSet = () => this.call && (this.call.hasActed = true);
    monitor.create = (host, options) => {
      if (!this.isDone) this.spyOn(host);
      if (this.call?.trigger?.kind === 'stored') this.call.isRecovery = true;
      return plugin.create(host, options);
    };
  }

  on(event: EventView): void {
    if ((this.isDone ||= event.time > this.focus.lastTick)) return;
    const { id, kind, node } = event;
    const isFault = hasKind(event, ['crashed', 'stopped', 'paused', 'resumed', 'changed']);
    if (isFault || hasKind(event, HANDLER_KINDS)) this.endCall();
    this.now = event.time;
    this.latest = id;
    if (isFault) this.onFault(event);
    else if (hasKind(event, HANDLER_KINDS)) this.begin(event, event.copy());
    else if (kind === 'lost' || kind === 'dropped') this.onLoss(event);
    else if (kind === 'sent') this.onSent(event, this.call ?? this.begin(event));
    if (this.call?.node === node) this.call.lastEvent = id;
    this.onEvent(event);
  }

  afterHandler(_event: number, _node: Address, reactor: object): void {
    this.endCall(reactor);
  }

  /** Adds the last row, and returns the sentences about the failure for which the rows are evidence. */
  finish(): Finding[] {
    this.endCall();
    this.lookAround();
    const { lastTick: time, nodes, isLasting } = this.focus;
    const replicas = this.replicasSeenBy(nodes[0] ?? 0);
    if (isLasting) this.add('cited', { kind: 'end', node: 0, time, replicas });
    return [];
  }

  protected setCell(node: Address, cell: Cell): void {
    if (node <= this.cells.length) this.cells = this.cells.with(node - 1, cell);
  }

  /** Drafts the row of a handler. */
  protected addCall(group: Group, call: Call, more: Partial<Draft> = {}): Draft {
    const { trigger, node, event, lastEvent, effects } = call;
    const common = { node, event, lastEvent, effects };
    if (trigger?.kind === 'delivered') {
      const { name = nameOf(trigger), deliveries = 1 } = this.inputOf(call) ?? {};
      const input = `${name} from ${nodeName(trigger.from)}`;
      const draft = this.add(group, {
        ...common,
        input,
        message: name,
        from: trigger.from,
        sent: trigger.cause,
        ...more,
      });
      if (deliveries > 1) draft.notes.unshift('a duplicate');
      return draft;
    }
    if (call.isRecovery) return this.add(group, { ...common, input: 'recovered', ...more });
    const input = trigger?.kind === 'started' ? describeStart(trigger) : handlerOf(trigger);
    const setter = input === 'timer' ? trigger!.cause : undefined;
    const kind = trigger?.kind === 'started' ? 'fault' : 'handler';
    return this.add(group, { ...common, kind, input, setter, ...more });
  }

  protected inputOf({ trigger }: Call): Sent | undefined {
    return trigger?.kind === 'delivered' ? this.messages.get(trigger.cause) : undefined;
  }

  protected add(group: Group, fields: Partial<Draft> & Pick<Draft, 'node'>): Draft {
    const { latest: event, now: time, cells, repeats } = this;
    const replicas = this.replicasSeenBy(fields.kind === 'fault' ? 0 : fields.node);
    const blank = { kind: 'handler' as const, input: '', notes: [], effects: [] };
    const draft: Draft = {
      ...blank,
      group,
      event,
      lastEvent: event,
      time,
      cells,
      replicas,
      ...fields,
    };
    this.drafts.add(draft);
    // Most of these are deleted at the end, so they must not separate repeats.
    if (group === 'reply') return draft;
    if (!REPETITIVE.includes(group)) repeats.clear();
    else {
      // Any message from a member is a sign of life, whatever its kind.
      const { node, from, to, effects } = draft;
      const input = this.focus.member && (from ?? to) ? '' : draft.input;
      const identity = [node, input, from, to, ...effects.map(({ text }) => text)].join();
      const { draft: earlier, count = 0, since = time } = repeats.get(identity) ?? {};
      repeats.set(identity, { draft, count: count + 1, since });
      if (earlier !== undefined && this.drafts.delete(earlier))
        draft.notes.push(`last of ${count + 1} since ${timeOf(since, this.scenario)}`);
    }
    return draft;
  }

  protected begin({ id, node }: EventView, trigger?: EventView): Call {
    const call = { trigger, node, event: id, lastEvent: id, effects: [], sent: [] };
    const input = this.inputOf(call);
    if (input !== undefined) input.deliveries++;
    return (this.call = call);
  }

  private endCall(reactor?: object): void {
    const { call } = this;
    this.call = undefined;
    if (call !== undefined && !isClient(call.node)) this.onReturn(call, reactor);
    for (const add of this.losses.splice(0)) add();
  }

  private onSent(event: EventView<'sent'>, call: Call): void {
    const { id, node: from, to, data } = event;
    call.hasActed = true;
    if (!this.isAbout(event)) return;
    const segment = data && isSegment(data) ? data : undefined;
    const name = segment ? messageName(segment) : nameOf(event);
    const isControl = segment?.data === '';
    const goesBack = call.trigger?.kind === 'delivered' && call.trigger.from === to;
    const isReply = isControl || (goesBack && this.inputOf(call)?.isControl !== true);
    const sent = { id, name, from, to, isReply, isControl, deliveries: 0 };
    this.messages.set(id, sent);
    call.sent.push(sent);
  }

  private onLoss(event: EventView<'lost' | 'dropped'>): void {
    const sent = this.messages.get(event.cause);
    if (sent === undefined) return;
    const text = event.kind === 'lost' ? 'lost' : `lost (${this.reasonOf(event)})`;
    const { name: input, from: node, to } = sent;
    const ids = { event: event.id, lastEvent: event.id, sent: sent.id };
    const fields = { ...ids, kind: 'lost' as const, node, input, to, effects: [{ text }] };
    const add = () => {
      this.lookAround();
      this.add(this.groupOfLoss(sent), fields);
    };
    if (this.call === undefined) add();
    else this.losses.push(add);
  }

  /** No fault cuts the messages that are still waiting when a schedule ends. */
  private reasonOf({ reason, time }: EventView<'dropped'>): string {
    const isLeftOver = reason === 'cut' && time === this.scenario.schedule?.until;
    return isLeftOver ? 'the schedule ended first' : reason;
  }

  private onFault(event: EventView): void {
    const { kind, node, time } = event;
    if (isClient(node)) return;
    const isOutage = kind === 'crashed' || kind === 'stopped';
    if (isOutage) this.setCell(node, DOWN);
    this.lookAround(node);
    if (kind === 'changed') {
      const { step, text } = event.data;
      // A step has an event for each node that it affects.
      if (this.lastFault !== (this.lastFault = `${time} ${step}`))
        this.add('fault', { kind: 'fault', node: 0, input: text, step });
      return;
    }
    const input = describeAction(toSimulationEvent(event), { faults: [] });
    this.add(isOutage ? 'outage' : 'fault', { kind: 'fault', node, input });
  }
}

/** The network qualifies a plug-in's kind of message if another component has the same. */
function nameOf(event: EventView<'sent' | 'delivered'>): string {
  return messageTypeOf(event).replace(/^(protocol|store)\./, '');
}

function describeStart({ boot }: EventView<'started'>): string {
  return boot === 1 ? 'started' : 'restarted';
}

/** Names the handler that an event calls. */
export function handlerOf(trigger: EventView | undefined): string {
  switch (trigger?.kind) {
    case 'delivered':
      return isClient(trigger.from) ? 'onOperation' : nameOf(trigger);
    case 'timer':
      return { ringChange: 'onMembershipChange', plant: 'plant' }[trigger.data] ?? 'timer';
    case 'command':
      return 'onOperation';
    case 'started':
      return 'create';
    case 'stored':
      return 'disk sync';
    case 'acted':
      return trigger.data.name;
    default:
      return 'onLeave';
  }
}
