/** Drafts the table of a member: each observer's view of it, and the messages from and to it. */

import { type Address, isClient } from '../../host/base/address';
import { type EventView, hasKind } from '../../host/base/events';
import type { PluginHost } from '../../plugins/running/plugin-api';
import { VIEW_EVENTS, VIEW_STATES } from './focus';
import type { Group } from './select-rows';
import { type Call, type Sent, SubjectLog } from './subject-log';

export class MemberLog extends SubjectLog {
  private readonly member = this.focus.member!;
  /** The events whose handlers changed a view of the member. */
  private readonly changers = new Set<number>();
  /** The state that the running handler has last passed to `updateView` for the member. */
  private reported: string | undefined;

  /** Reporting a member's current state again records no event. */
  protected spyOn(host: PluginHost): void {
    const original = host.updateView.bind(host);
    const updateView: typeof original = (member, state, incarnation) => {
      if (member === this.member) this.reported = state;
      original(member, state, incarnation);
    };
    Object.assign(host, { updateView });
  }

  protected isAbout({ node, to, data }: EventView<'sent'>): boolean {
    const isOwn = data !== undefined && this.focus.plugin.messages.catalog.has(data.kind);
    return isOwn && !isClient(to) && (node === this.member || to === this.member);
  }

  protected onEvent(event: EventView): void {
    if (event.kind === 'started') this.setCell(event.node, { state: 'absent' });
    if (!hasKind(event, VIEW_EVENTS) || event.data.member !== this.member) return;
    const { id, node, data } = event;
    const state = VIEW_STATES[event.kind];
    const call = this.call ?? this.begin(event);
    this.setCell(node, { state });
    if (node === this.member) return;
    const text = 'incarnation' in data ? `${state}, incarnation ${data.incarnation}` : state;
    // One call of `updateView` may both end a suspicion and raise the incarnation.
    if (event.kind === 'returned' && call.effects.at(-1)?.text === state) call.effects.pop();
    call.effects.push({ text: state === 'alive' ? text : state, at: id });
    this.changers.add(call.event);
  }

  protected onReturn(call: Call): void {
    const { member, reported } = this;
    const { node, trigger, effects } = call;
    this.reported = undefined;
    const isNear = this.isNear(node);
    if (effects.length > 0) this.addCall(isNear ? 'change' : 'remote', call);
    else if (trigger?.kind === 'started') {
      // All first boots at the start of a run would say the same.
      if (node === member || this.now > 0) this.addCall('fault', call);
    } else if (node === member || !isNear || !call.hasRun) return;
    else if (reported !== undefined) {
      effects.push({ text: `reported ${reported}, no change`, at: 'change' });
      this.addCall('message', call);
    } else if (this.inputOf(call) !== undefined) {
      effects.push({ text: 'no change' });
      this.addCall('message', call);
    } else if (trigger?.kind === 'timer' && this.changers.has(trigger.cause)) {
      // Such a timer can only change what the node remembers.
      if (!call.hasActed) this.addCall('timer', call);
    }
  }

  protected groupOfLoss({ from, to }: Sent): Group {
    return this.isNear(from === this.member ? to : from) || from === this.member
      ? 'lost'
      : 'remote';
  }

  /** Every change of a view is an event. */
  protected lookAround(): void {
    return;
  }

  protected replicasSeenBy(): Address[] {
    return [];
  }

  private isNear(observer: Address): boolean {
    const { nodes } = this.focus;
    return nodes.includes(observer) || nodes.every((node) => node === this.member);
  }
}
