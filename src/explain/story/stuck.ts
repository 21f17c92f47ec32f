/** Collects why nothing more happens: what each node waits for, and which messages went missing. */

import { EVENT_LEVELS } from '../../history/history';
import { type Address, nodeName } from '../../host/base/address';
import { type EventView, hasKind } from '../../host/base/events';
import { isMessageName } from '../../host/base/segment';
import type { CallObserver } from '../../plugins/async/loader';
import type { PluginHost } from '../../plugins/running/plugin-api';
import type { PluginSink, PropertyMonitor } from '../../plugins/running/property-monitor';
import { isConvergenceCheck } from '../../scenario/model/check-traits';
import { pluginMessagesOf, type Scenario } from '../../scenario/model/scenario';
import { typicalLinkTicks } from '../../simulation/network/delay';
import { contextOf } from '../model/context';
import { formatValue } from '../format/message-fields';
import { describeDelay, describeFateCause, linkDelayOf } from '../network/message-fates';
import { obstacleOf } from '../network/obstacles';
import type { PassResult } from '../../run/task';
import { EventTrace } from '../trace/event-trace';
import { MessageTracker, type TrackedMessage } from '../trace/message-tracker';
import type { ExplainContext } from '../model/types';
import { QUALIFIER } from './describe-steps';
import { ITEMS_MAX } from '../render/stuck-text';
import type {
  MissingMessages,
  NodeStep,
  OpenCall,
  StoryStep,
  Stuck,
  StuckNode,
} from '../model/story';

/** A message that takes more than this many typical latencies is late. */
const LATE_FACTOR = 10;

/** The latest boot of a node. */
interface Boot {
  readonly timers: Set<number>;
  readonly restartedAt: number | undefined;
  lastTimer?: NodeStep;
  readonly awaited: Set<OpenCall>;
  /** The latest call of each kind to each peer, if it failed. */
  readonly failed: Map<string, OpenCall>;
}

/** Whether a check fails because something never happened. */
export function isLiveness(check: string): boolean {
  return isConvergenceCheck(check) || check === 'availability';
}

export class StuckWatcher implements PluginSink {
  readonly kinds = EVENT_LEVELS.messages;
  readonly needsTransits = true;
  private readonly changes = new Map<string, NodeStep>();
  private readonly deliveries = new Map<string, NodeStep>();
  private readonly boots = new Map<string, Boot>();
  private readonly messages = new MessageTracker(Infinity);
  /** By `routeOf`, the ID of the latest message that has arrived. */
  private readonly arrived = new Map<string, number>();
  private readonly trace: EventTrace;
  private latest = 0;

  /** @param last ID of the last event that counts */
  constructor(
    private readonly scenario: Scenario,
    private readonly last: number,
  ) {
    const lateTicks = LATE_FACTOR * Math.ceil(typicalLinkTicks(scenario.network));
    const kinds = pluginMessagesOf(scenario.cluster);
    const on = (event: EventView) => {
      if (event.kind === 'sent') this.messages.track(event);
      if (!hasKind(event, ['delivered', 'lost', 'dropped'])) return;
      const message = this.messages.recordFate(event);
      if (message?.fate !== 'arrived') return;
      if (isMessageName(message.type, kinds))
        this.deliveries.set(message.to, { event: event.id, time: event.time });
      const route = routeOf(message);
      this.arrived.set(route, Math.max(message.id, this.arrived.get(route) ?? 0));
      if (message.fateAt - message.sentAt <= lateTicks) this.messages.all.delete(message.id);
    };
    this.trace = new EventTrace(scenario, [], { on }, last);
  }

  on(event: EventView): void {
    if (event.kind !== 'lost' && event.kind !== 'dropped') this.latest = event.id;
    this.trace.on(event);
  }

  onChange(node: string, step: NodeStep): void {
    if (step.event >= (this.changes.get(node)?.event ?? 0)) this.changes.set(node, step);
  }

  watch(monitor: PropertyMonitor): void {
    // The states are those of the store, if there is one.
    if (monitor.plugin.kind === 'protocol' && this.scenario.cluster.customStore) return;
    const ifCounts = (change: () => unknown) => this.latest <= this.last && change();
    const now = () => ({ event: this.latest, time: this.trace.now });
    monitor.create = (host, options) => {
      const original = { ...host };
      const node = nodeName(host.self);
      const restartedAt = host.boot > 1 ? this.trace.now : undefined;
      const boot: Boot = {
        restartedAt,
        timers: new Set(),
        awaited: new Set(),
        failed: new Map(),
      };
      const { timers, awaited, failed } = boot;
      ifCounts(() => this.boots.set(node, boot));
      const onCall: CallObserver = (peer, name, source) => {
        const call = { name, to: nodeName(peer), source, ...now() };
        ifCounts(() => awaited.add(call));
        return (failure) =>
          ifCounts(() => {
            awaited.delete(call);
            failed.delete(`${name} ${peer}`);
            if (failure) failed.set(`${name} ${peer}`, { ...call, end: { ...now(), failure } });
          });
      };
      const spies: Pick<PluginHost, 'setTimer' | 'cancel'> = {
        setTimer: (delay, callback: () => unknown) => {
          const timer = original.setTimer(delay, () => {
            ifCounts(() => timers.delete(timer) && (boot.lastTimer = now()));
            return callback();
          });
          ifCounts(() => timers.add(timer));
          return timer;
        },
        cancel: (timer) => {
          ifCounts(() => timers.delete(timer));
          original.cancel(timer);
        },
      };
      return monitor.plugin.create(Object.assign(host, spies, { onCall }), options);
    };
  }

  /** @param suspects the nodes that the failure points to, most likely first */
  finish(run: PassResult, states: ReadonlyMap<Address, unknown>, suspects: string[]): Stuck {
    const { trace, changes } = this;
    const nodes = [...states].map(([address, state]): StuckNode => {
      const node = nodeName(address);
      const condition = trace.lifecycles.stateOf(address);
      const boot = condition === 'down' ? undefined : this.boots.get(node);
      const calls = boot ? [...boot.awaited, ...boot.failed.values()] : [];
      const { timers, lastTimer, restartedAt } = boot ?? {};
      const lastChange = changes.get(node);
      const delivery = this.deliveries.get(node);
      const lastDelivery =
        delivery && delivery.event > (lastChange?.event ?? 0) ? delivery : undefined;
      const waits = { lastDelivery, timers: timers?.size, lastTimer, restartedAt, calls };
      return { node, condition, state: formatValue(state), lastChange, ...waits };
    });
    const rank = ({ node }: StuckNode) => suspects.indexOf(node) + 1 || suspects.length + 1;
    nodes.sort((a, b) => rank(a) - rank(b) || b.calls.length - a.calls.length);
    const time = this.last === Infinity ? this.scenario.durationTicks : trace.now;
    return { time, nodes, messages: this.missing(run, suspects) };
  }

  /** Lists first the messages that were neither delivered nor replaced, and those of `nodes`. */
  private missing(run: PassResult, nodes: readonly string[]): MissingMessages[] {
    const context = contextOf(this.scenario, run, this.trace);
    const kinds = pluginMessagesOf(this.scenario.cluster);
    const groups = new Map<string, MissingMessages>();
    for (const message of this.messages.all.values()) {
      const { id, type: name, from, to, fate, sentAt: time, fateAt, fateId } = message;
      const reason = isMessageName(name, kinds) ? reasonOf(message, context) : '';
      if (reason === '') continue;
      const outcome = fate === 'arrived' ? 'late' : fate === 'under way' ? 'waiting' : 'lost';
      const key = `${routeOf(message)} ${outcome} ${reason}`;
      const { count = 0, heldTicks: longest = 0 } = groups.get(key) ?? {};
      const heldTicks = Math.max(longest, (outcome === 'waiting' ? this.trace.now : fateAt) - time);
      const isLast = id >= (this.arrived.get(routeOf(message)) ?? 0);
      const latest = {
        event: outcome === 'late' ? fateId : id,
        time,
        name: name.replace(QUALIFIER, ''),
        from,
        to,
        isLast,
      };
      groups.set(key, {
        ...latest,
        outcome,
        reason,
        isHeld: isHeld(message, context),
        count: count + 1,
        heldTicks,
      });
    }
    const rank = ({ from, to }: MissingMessages) =>
      nodes.findIndex((node) => node === from || node === to) + 1 || nodes.length + 1;
    const weight = ({ isLast, outcome }: MissingMessages) =>
      Number(isLast) + Number(outcome !== 'late');
    return [...groups.values()].sort(
      (a, b) => weight(b) - weight(a) || rank(a) - rank(b) || b.event - a.event,
    );
  }
}

/** Returns the events whose steps a story should show. The causes of `idle` ones do not matter. */
export function anchorsOf({ nodes, messages }: Stuck): { active: number[]; idle: number[] } {
  const shown = nodes.slice(0, ITEMS_MAX);
  const changes = shown.flatMap(({ lastChange }) => lastChange ?? []);
  const calls = shown.flatMap((each) => each.calls.slice(0, 1)).map((call) => call.end ?? call);
  const active = [...changes, ...calls, ...messages.slice(0, ITEMS_MAX)].map(({ event }) => event);
  const idle = shown.flatMap(({ lastTimer, lastDelivery }) => [lastTimer, lastDelivery]);
  return { active, idle: idle.flatMap((step) => step?.event ?? []) };
}

/** Completes each node's last change, timer and message from their steps. */
export function withSources(stuck: Stuck, steps: readonly StoryStep[]): Stuck {
  const located = (node: string, moment: NodeStep | undefined): NodeStep | undefined => {
    const id = moment?.event ?? 0;
    const step = steps.find((s) => s.node === node && s.event <= id && id <= s.lastEvent);
    const isIdle = step && step.changes.length + step.sent.length + step.effects.length === 0;
    return moment && { ...moment, source: step?.source, input: step?.input, isIdle };
  };
  const nodes = stuck.nodes.map((each) => ({
    ...each,
    lastChange: located(each.node, each.lastChange),
    lastTimer: located(each.node, each.lastTimer),
    lastDelivery: located(each.node, each.lastDelivery),
  }));
  return { ...stuck, nodes };
}

function routeOf({ type, from, to }: TrackedMessage): string {
  return `${type} ${from} ${to}`;
}

/** Whether a schedule, or a step that holds or delays messages, is the reason of a missing message. */
function isHeld(message: TrackedMessage, context: ExplainContext): boolean {
  const obstacle = (message.fate === 'arrived' ? linkDelayOf : obstacleOf)(message, context);
  const { place = 'schedule', steps = [] } = obstacle ?? {};
  if (steps.length > 0) return ['hold', 'order', 'latency', 'zone latency'].includes(place);
  return place === 'schedule' || place === 'cut' || causeOf(message, context) === '';
}

function causeOf(message: TrackedMessage, context: ExplainContext): string {
  return (message.fate === 'arrived' ? describeDelay : describeFateCause)(message, context);
}

/** Returns an empty string if nothing but the network's usual latency kept the message. */
function reasonOf(message: TrackedMessage, context: ExplainContext): string {
  const { sentAt } = message;
  const { from = Infinity, until = Infinity } = context.scenario.schedule ?? {};
  return (
    causeOf(message, context) || (sentAt >= from && sentAt <= until ? 'held by the schedule' : '')
  );
}
