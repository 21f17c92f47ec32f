/** Records the handler calls near some events, and the messages that connect the calls. */

import { type SimulationEvent, toSimulationEvent } from '../../history/event';
import { nodeName } from '../../host/base/address';
import { type EventView, withoutMessage } from '../../host/base/events';
import type { RequestId } from '../../hash-table/messages/store-messages';
import { MessageTracker, type TrackedMessage } from './message-tracker';

/** A call of a handler, together with the callbacks of the disk operations that it started. */
export interface Call {
  readonly trigger: SimulationEvent;
  /** The message that the call handles, if any. */
  readonly input: Message | undefined;
  /** If the call handles a plug-in's timer, the call that set it. */
  readonly setter: Call | undefined;
  readonly effects: SimulationEvent[];
  readonly outputs: Message[];
}

export interface Message extends TrackedMessage {
  readonly sender: Call;
  /** One call per delivery. */
  readonly receivers: Call[];
  readonly fields: () => Readonly<Record<string, unknown>>;
}

/** To bound memory, only the calls within this many events of an anchor are recorded. */
const REACH = 15_000;
/** Events that are never part of the call that caused them. */
const TRIGGERS = ['delivered', 'timer', 'command', 'acted', 'changed'];

export function isSameOperation(a: object, b: object | undefined): boolean {
  const { client, request }: Partial<RequestId> = a;
  const second: Partial<RequestId> | undefined = b;
  return request !== undefined && request === second?.request && client === second.client;
}

export class CallGraph {
  /** Oldest first. */
  readonly calls: Call[] = [];
  /** The call of each trigger and effect, by event ID. */
  readonly callOf = new Map<number, Call>();
  /** The kind of disk operation behind each `stored` event. Recordings do not have it. */
  readonly diskOperations = new Map<number, unknown>();
  /** Each crash, and the ID of the event that requested the node's last completed sync. */
  readonly crashes: { readonly crash: SimulationEvent; readonly synced: number }[] = [];
  private readonly synced = new Map<number, number>();
  private readonly tracker = new MessageTracker(Infinity);
  private readonly messages = new Map<number, Message>();

  /** @param anchors event IDs */
  constructor(private readonly anchors: readonly number[]) {}

  on(view: EventView): void {
    const { id, kind, cause, node, data } = view;
    if (kind === 'delivered' || kind === 'lost' || kind === 'dropped')
      this.tracker.recordFate(view);
    if (kind === 'lost' || kind === 'dropped') return;
    if (kind === 'started') this.synced.set(node, id);
    else if (kind === 'stored' && data === 'fsync') this.synced.set(node, cause);
    else if (kind === 'crashed')
      this.crashes.push({ crash: toSimulationEvent(view), synced: this.synced.get(node) ?? id });
    if (this.diskOperations.has(cause)) this.resumeWaiter(view);
    const parent = TRIGGERS.includes(kind) ? undefined : this.callOf.get(cause);
    if (!parent && !this.isNear(id)) return;
    // Converting the fields of a message is slow, and few of them are ever shown.
    const event = toSimulationEvent(withoutMessage(view));
    const isEffect = parent && parent.trigger.node === event.node && !('boot' in event);
    const call = isEffect ? parent : this.begin(event);
    if (isEffect) call.effects.push(event);
    this.callOf.set(id, call);
    if (kind === 'stored') this.diskOperations.set(id, data);
    else if (kind === 'sent') this.send(call, view.copy());
  }

  isNear(id: number): boolean {
    return this.anchors.some((anchor) => Math.abs(anchor - id) <= REACH);
  }

  /** Returns the node's next crash, unless a sync that covers the event completed before it. */
  crashBeforeSync({ id, node }: Pick<SimulationEvent, 'id' | 'node'>): SimulationEvent | undefined {
    const next = this.crashes.find(({ crash }) => crash.node === node && crash.id > id);
    return next && next.synced < id ? next.crash : undefined;
  }

  begin(trigger: SimulationEvent): Call {
    const input = trigger.kind === 'delivered' ? this.messages.get(trigger.cause) : undefined;
    const isOwnTimer = trigger.kind === 'timer' && ['protocol', 'store'].includes(trigger.timer);
    const setter = isOwnTimer ? this.callOf.get(trigger.cause) : undefined;
    const call = { trigger, input, setter, effects: [], outputs: [] };
    input?.receivers.push(call);
    this.calls.push(call);
    return call;
  }

  /**
   * The built-in node writes the requests that wait for its disk as one batch, whose events all
   * descend from an earlier request. From its result on, they belong to the call that has waited.
   */
  private resumeWaiter(view: EventView): void {
    const { kind, cause, data } = view;
    if ((kind !== 'served' && kind !== 'sent') || !('request' in Object(data))) return;
    const current = this.callOf.get(cause)!;
    const isWaiting = ({ trigger, input, effects }: Call) =>
      trigger.node === current.trigger.node &&
      (kind === 'served' || input?.from === nodeName(view.to)) &&
      !effects.some((each) => each.kind === kind) &&
      [input?.fields() ?? {}, ...effects].some((each) => isSameOperation(each, data));
    const waiter = this.calls.slice(this.calls.lastIndexOf(current)).find(isWaiting);
    if (waiter === undefined || waiter === current) return;
    const writes = current.effects.splice(
      current.effects.findLastIndex((each) => each.kind !== 'stored') + 1,
    );
    waiter.effects.push(...writes);
    for (const id of [cause, ...writes.map((each) => each.id)]) this.callOf.set(id, waiter);
  }

  private send(sender: Call, view: EventView<'sent'>): void {
    const fields = () => toSimulationEvent(view).message ?? {};
    const tracked = this.tracker.track(view)!;
    const message = Object.assign(tracked, { sender, receivers: [], fields });
    this.messages.set(view.id, message);
    sender.outputs.push(message);
  }
}
