/**
 * `writesReachQuorum` for a transparent store: an acknowledged write has a quorum of holders, then and
 * from then on. A copy that a fault destroyed still counts, so only the store's own decisions can
 * break the rule. A tick is judged once it has ended, because a node may respond before it stores.
 */

import { quoteValue } from '../../../common/quote-value';
import { formatTime } from '../../../common/time-format';
import { requestKey, type RequestKey } from '../../../history/request-key';
import type { RunRecord } from '../../../history/run';
import type { RawVerdict } from '../../../history/verdict';
import { type Address, nodeName } from '../../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import type { Look, RecordChange } from '../../../host/base/look';
import type { Scenario } from '../../../scenario/model/scenario';
import { ClockBounds } from '../../state/clock-bounds';
import { KeyLedger, type Owed } from '../../state/key-ledger';
import { formatNodeList } from '../format-nodes';
import { Violations } from '../violations';

interface Acknowledgment {
  readonly key: string;
  readonly operation: string;
  readonly coordinator: Address;
  readonly start: number;
  readonly quorum: number;
  readonly time: number;
  readonly event: number;
}

type Duty = Acknowledgment & Owed;

interface Key {
  readonly ledger: KeyLedger;
  /** None is implied by another, which began as late and has as large a quorum. */
  duties: Duty[];
}

/** A change that has not been judged yet, with the ID of the last event of its handler. */
type Change = RecordChange & { readonly event: number };

export class WritesKeepHolders implements EventSink {
  readonly kinds = ['invoked', 'completed', 'looked', 'crashed', 'stopped', 'changed'] as const;
  private readonly clocks: ClockBounds;
  private readonly keys = new Map<string, Key>();
  /** The writes that have their own quorum. */
  private readonly quorums = new Map<RequestKey, number>();
  /** By event ID. The look after the handler tells their replicas. */
  private readonly acknowledged = new Map<number, Acknowledgment>();
  /** The keys to judge, each with the changes on nodes that were holders. */
  private readonly due = new Map<string, Change[]>();
  private time = 0;
  private knownSkew: number | undefined;
  private isCurrent = true;
  /** The last tick in which a change may have gone unseen. */
  private unseenAt = -Infinity;
  private readonly violations = new Violations();

  constructor(private readonly scenario: Scenario) {
    this.clocks = new ClockBounds(scenario);
  }

  on(event: ViewFor<WritesKeepHolders>): void {
    const { kind, id, node, time } = event;
    if (time > this.time) this.judge();
    if (time > this.time || kind === 'changed') this.knownSkew = undefined;
    this.time = time;
    if (kind === 'looked') this.onLook(event.data, id);
    else if (kind === 'changed') this.clocks.on(event);
    else if (kind === 'invoked' || kind === 'completed') this.onOperation(event);
    else for (const { ledger } of this.keys.values()) ledger.onDown(node, time);
  }

  verdict(_run: RunRecord, now: number): RawVerdict {
    const { violations } = this;
    if (now > this.time) this.judge();
    const passed = `every acknowledged write kept a quorum of holders (${violations.examined} checked)`;
    return violations.verdict('writesReachQuorum', passed, 'acknowledged writes to check');
  }

  private onOperation({ kind, id, node, time, data }: EventView<'invoked' | 'completed'>): void {
    const { key, operation } = data;
    if (operation === 'read') return;
    const { ledger } = this.stateOf(key);
    const content = operation === 'delete' ? undefined : data.value;
    const request = requestKey(data);
    if (kind === 'invoked') {
      const { ttlTicks = 0, quorum = 0 } = data.options ?? {};
      ledger.begin(content, request, time, ttlTicks);
      if (quorum > 0) this.quorums.set(request, quorum);
    } else if (data.outcome !== 'unknown') {
      const start = ledger.end(content, request, time);
      if (data.outcome !== 'ok') return;
      const quorum = this.quorums.get(request) ?? this.scenario.cluster.store!.writeQuorum;
      const write = { key, operation, coordinator: node, start, quorum, time, event: id };
      this.acknowledged.set(id, write);
    }
  }

  private onLook({ changes, acknowledged = [], isCurrent }: Look, event: number): void {
    const { due, time } = this;
    // What is known ends here, though a write of this tick may have yet to be stored.
    if (!isCurrent) this.judge(time - 1);
    if (!this.isCurrent) this.unseenAt = time;
    this.isCurrent = isCurrent;
    for (const change of changes) {
      const { node, key, isStored, value: content } = change;
      const { ledger, duties } = this.stateOf(key);
      const wasHolder = duties.some((duty) => this.holdersOf(duty).includes(node));
      ledger.change(node, isStored ? { content } : undefined, time);
      if (wasHolder) due.getOrInsert(key, []).push({ ...change, event });
    }
    for (const known of acknowledged) {
      const write = this.acknowledged.get(known.event)!;
      this.acknowledged.delete(known.event);
      this.owe({ ...write, ...known, quorum: Math.min(write.quorum, known.fewestReplicas) });
    }
  }

  private owe(duty: Duty): void {
    const state = this.stateOf(duty.key);
    const implies = (a: Duty, b: Duty) => a.start >= b.start && a.quorum >= b.quorum;
    this.violations.examined++;
    if (state.duties.some((each) => implies(each, duty))) return;
    state.duties = [...state.duties.filter((each) => !implies(duty, each)), duty];
    this.due.getOrInsert(duty.key, []);
  }

  /** @param last the tick of the latest acknowledgments to judge */
  private judge(last = this.time): void {
    if (!this.isCurrent) return;
    for (const [key, changes] of this.due) {
      const state = this.stateOf(key);
      state.duties = state.duties.filter((duty) => duty.time > last || this.lasts(duty, changes));
      if (state.duties.every(({ time }) => time <= last)) this.due.delete(key);
    }
  }

  /** Reports a broken duty. Returns false if it is broken or has ended. */
  private lasts(duty: Duty, changes: readonly Change[]): boolean {
    const { violations, time, skew } = this;
    const holders = this.holdersOf(duty);
    if (holders.length >= duty.quorum) return true;
    const { ledger } = this.stateOf(duty.key);
    const mayBePurged = this.unseenAt >= duty.start || ledger.isPurged(duty, skew);
    if (ledger.mayHaveExpired(duty, skew, time)) violations.excuse('after a possible expiry');
    else if (ledger.mayBeDeleted(duty, skew) && mayBePurged) violations.excuse('after a purge');
    else this.report(duty, holders, changes);
    return false;
  }

  private report(duty: Duty, holders: readonly Address[], changes: readonly Change[]): void {
    const { key, operation, coordinator, quorum, time, event } = duty;
    const at = (tick: number) => `at ${formatTime(tick, this.scenario.tickMicros)}`;
    const write = `the ${operation} of ${quoteValue(key)}`;
    const few = holders.length === 0 ? 'no node' : `only ${formatNodeList(holders)}`;
    const held = `${few} held it, and its quorum is ${quorum}`;
    const change = changes.findLast(({ node }) => !holders.includes(node));
    if (change === undefined || time === this.time) {
      const when = time === this.time ? '' : ` ${at(this.time)}`;
      const description = `${nodeName(coordinator)} acknowledged ${write} ${at(time)}, but${when} ${held}`;
      this.violations.add({ code: 'belowQuorum', key, description }, event);
      return;
    }
    const { node, isStored, value } = change;
    const older = value === undefined ? 'an older tombstone' : `the older ${quoteValue(value)}`;
    const what = isStored ? `replaced ${write} with ${older}` : `dropped ${write}`;
    const description = `${nodeName(node)} ${what} ${at(this.time)}, after which ${held}`;
    const code = isStored ? 'replaced' : 'dropped';
    this.violations.add({ code, key, description }, change.event, event);
  }

  private holdersOf(duty: Duty): Address[] {
    return this.stateOf(duty.key).ledger.holders(duty, this.skew);
  }

  private get skew(): number {
    return (this.knownSkew ??= this.clocks.largestSkew(this.time));
  }

  private stateOf(key: string): Key {
    return this.keys.getOrInsertComputed(key, () => ({ ledger: new KeyLedger(), duties: [] }));
  }
}
