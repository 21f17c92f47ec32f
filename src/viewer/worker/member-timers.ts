/** Computes when a node will suspect and remove each of its members, unless it hears from them. */

import { formatDuration } from '../../common/time-format';
import type { History } from '../../history/history';
import { type Address, isClient, nodeName } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { MemberState } from '../../membership/core/membership';
import { PERIOD } from '../../membership/heartbeat/heartbeat-base';
import type { BuiltInMembershipOptions } from '../../membership/protocols';
import { PROBE } from '../../membership/swim/prober';
import { minSuspicionTicks } from '../../membership/swim/suspicion';
import type { SwimMessage } from '../../membership/swim/swim-messages';
import type { Scenario } from '../../scenario/model/scenario';
import type { NodeInspector } from './node-inspector';

const INCARNATION_NOTE =
  'A node raises its incarnation when it rejoins, so that peers ignore older news of it. A restart raises it by many thousands.';

/** The ticks at which a member's silence began, and at which it has each consequence. */
export interface Timers {
  readonly since: number;
  readonly suspectAt: number;
  readonly removeAt: number;
}

export interface MemberRow {
  readonly member: Address;
  readonly state: MemberState;
  readonly incarnation: number;
  /** Only the heartbeat protocol has these two. `heardAt` is a heartbeat of the observer. */
  readonly heartbeat?: number;
  readonly heardAt?: number;
  /** Undefined if the observer is not waiting for the member. */
  readonly timers?: Timers | undefined;
}

export interface MemberTable {
  readonly node: Address;
  readonly rows: readonly MemberRow[];
  /** Explains what is unusual about the table. */
  readonly note: string;
  /** Lifeguard lengthens its timeouts, by amounts that neither its events nor its state show. */
  readonly isLowerBound: boolean;
}

export class MemberTimers {
  private log: DetectorLog | undefined;

  constructor(
    private readonly history: History,
    private readonly scenario: Scenario,
    private readonly inspector: NodeInspector,
  ) {}

  /** Returns a node's table after some events, or undefined unless it uses heartbeats or SWIM. */
  at(events: number, node: Address): MemberTable | undefined {
    const { cluster, tickMicros } = this.scenario;
    const options = cluster.membership as BuiltInMembershipOptions;
    const { protocol } = options;
    if (isClient(node) || !['heartbeat', 'swim', 'lifeguard'].includes(protocol)) return undefined;
    const kernel = this.inspector.runTo(events);
    const table = { node, rows: [], note: '', isLowerBound: protocol === 'lifeguard' };
    const state = kernel.inspect(node) as { members?: readonly MemberRow[] } | undefined;
    if (state === undefined) return { ...table, note: `${nodeName(node)} is not running.` };
    const { members } = state;
    if (members === undefined) return undefined;
    // The state is that after a whole handler, which may have logged more events.
    const log = this.logAt(Math.min(kernel.log.count, this.history.length), node);
    if (log.isPaused)
      return {
        ...table,
        rows: members,
        note: `${nodeName(node)} is paused, and so are its timers.`,
      };
    const withTimers = (timersOf: (row: MemberRow) => Timers | undefined) =>
      members.map((row) =>
        row.member === node || row.state === 'removed' ? row : { ...row, timers: timersOf(row) },
      );
    if (options.protocol === 'heartbeat') {
      const { periodTicks, failTicks, removeTicks } = options;
      const own = members.find(({ member }) => member === node)!.heartbeat!;
      const rows = withTimers(({ heardAt }) => {
        // The node counts silence in whole periods, from the end of the one in which it had news.
        const since = log.periodAt - (own - heardAt!) * periodTicks;
        const after = (ticks: number) => since + (1 + Math.ceil(ticks / periodTicks)) * periodTicks;
        return { since, suspectAt: after(failTicks), removeAt: after(removeTicks) };
      });
      const hasRejoined = members.some(({ incarnation }) => incarnation > 0);
      return {
        ...table,
        rows,
        note: hasRejoined ? INCARNATION_NOTE : '',
      };
    }
    if (options.protocol === 'phi') return undefined;
    const { suspicionMult, probeIntervalTicks } = options;
    const timersOf = (since: number, suspectAt: number, size: number): Timers => {
      const timeout = minSuspicionTicks(suspicionMult, size, probeIntervalTicks);
      return { since, suspectAt, removeAt: suspectAt + timeout };
    };
    const { probe, suspicions, viewSize } = log;
    const rows = withTimers(({ member, state: belief }) => {
      const suspicion = belief === 'suspected' ? suspicions.get(member) : undefined;
      if (suspicion !== undefined) return timersOf(suspicion.at, suspicion.at, suspicion.viewSize);
      if (probe?.member !== member) return undefined;
      return timersOf(probe.at, probe.at + probeIntervalTicks, viewSize);
    });
    const interval = formatDuration(probeIntervalTicks, tickMicros);
    const note = `${nodeName(node)} probes one member every ${interval}. An answer stops the timers.`;
    return { ...table, rows, note };
  }

  private logAt(events: number, node: Address): DetectorLog {
    if (this.log?.node !== node || this.log.events > events) this.log = new DetectorLog(node);
    this.history.replayInto(this.log, this.log.events, events);
    this.log.events = events;
    return this.log;
  }
}

/** The parts of one node's failure detector that `inspect()` omits, rebuilt from its events. */
class DetectorLog {
  readonly kinds = [
    ...['started', 'paused', 'resumed', 'timer', 'sent', 'delivered'],
    ...['knewAll', 'joined', 'suspected', 'removed', 'left'],
  ];
  /** The number of events that have been replayed. */
  events = 0;
  isPaused = false;
  viewSize = 0;
  /** When the current heartbeat period began. */
  periodAt = 0;
  /** The unanswered probe, with the IDs of the `sent` events of its answers. */
  probe: { member: Address; at: number; sequence: number; acks: number[] } | undefined;
  readonly suspicions = new Map<Address, { at: number; viewSize: number }>();
  private probeTimer = 0;

  constructor(readonly node: Address) {}

  on(event: EventView): void {
    if (event.kind === 'sent') this.onSent(event);
    if (event.node !== this.node) return;
    const { time: at } = event;
    switch (event.kind) {
      case 'started':
        this.isPaused = false;
        this.viewSize = 0;
        this.periodAt = at;
        this.probe = undefined;
        break;
      case 'paused':
      case 'resumed':
        this.isPaused = event.kind === 'paused';
        break;
      case 'timer':
        if (event.data === PERIOD.name) this.periodAt = at;
        if (event.data === PROBE.name) this.probeTimer = event.id;
        break;
      case 'delivered':
        if (this.probe?.acks.includes(event.cause) === true) this.probe = undefined;
        break;
      case 'knewAll':
        this.viewSize = event.data.members;
        break;
      case 'joined':
        this.viewSize++;
        break;
      case 'removed':
      case 'left':
        this.viewSize--;
        break;
      case 'suspected':
        this.suspicions.set(event.data.member, { at, viewSize: this.viewSize });
        break;
      default:
    }
  }

  private onSent({ id, time, cause, to, data }: EventView<'sent'>): void {
    const message = data as SwimMessage | undefined;
    if (message?.kind === 'ping' && cause === this.probeTimer)
      this.probe = { member: to, at: time, sequence: message.sequence, acks: [] };
    if (message?.kind === 'ack' && to === this.node && message.sequence === this.probe?.sequence)
      this.probe.acks.push(id);
  }
}
