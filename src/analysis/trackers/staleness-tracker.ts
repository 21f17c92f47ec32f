/**
 * Measures how stale each read is. As in `StaleReadDetector`, write B supersedes write A if B began
 * after A ended, and a write with an unknown outcome is never superseded. A read's staleness is the
 * time from the first acknowledgment of a write that superseded its result to the start of the read.
 */

import {
  endEventKind,
  isAnswered,
  startEventKind,
  type OperationStart,
  type OperationEnd,
} from '../../history/operation-span';
import { requestKey, type RequestKey } from '../../history/request-key';
import type { EventSink, EventView, ViewFor } from '../../host/base/events';
import { workloadClientsOf } from '../../scenario/model/machines';
import type { Scenario } from '../../scenario/model/scenario';
import { earlyExpiryTicks } from '../state/early-expiry';
import { parseInteger } from '../../hash-table/data/numbers';
import { compactValue } from '../state/compact-value';

export interface MeasuredRead {
  /** ID of the event that ended the read. */
  readonly event: number;
  readonly begunAt: number;
  readonly client: number;
  readonly key: string;
  /** Undefined if the key was not found. */
  readonly value: string | undefined;
  /** 0 if the result was current at some time during the read. */
  readonly staleTicks: number;
  /** ID of the event that acknowledged a superseding write before the read began, or 0. */
  readonly supersededBy: number;
  /** ID of the event that acknowledged a write of the same client that the read missed, or 0. */
  readonly missedOwnWrite: number;
  /** Whether the value's TTL had certainly ended when the read began. */
  readonly isExpired: boolean;
  /** After a clock fault, what the measures would be if no expiry could be early or late. */
  readonly onCorrectClocks: Freshness | undefined;
}

/** How fresh a result is, if it came from a particular write. */
type Freshness = Pick<MeasuredRead, 'staleTicks' | 'supersededBy' | 'missedOwnWrite' | 'isExpired'>;

interface Write {
  /** Undefined for a delete, and for the initial absence of a key. */
  value: string | undefined;
  /** IDs of the events that began and acknowledged the write. */
  readonly start: number;
  end: number;
  /** The tick and the ID of the first acknowledgment that superseded the write. */
  supersededAt: number;
  supersededBy: number;
  /** The earliest and the latest time at which the value expires, if all clocks are correct. */
  expiresFrom: number;
  expiresBy: number;
  /** For an increment, the unacknowledged writes whose TTL it may have kept, unless they fail. */
  mayKeep?: Set<Write>;
}

interface KeyHistory {
  /** The writes that may have had an effect, oldest first. */
  readonly writes: Set<Write>;
  /** The increments without a response, and so without a sum. Their value is what they add. */
  readonly increments: Set<Write>;
  /** Stands for all writes that were removed from `writes`, and is no older than any of them. */
  forgotten?: Write;
  /** For each client, its acknowledged write that began last. */
  readonly ownWrites: Map<number, Write>;
}

interface Begun {
  readonly event: number;
  readonly at: number;
  /** The write itself or, for a read, the latest write of its client. */
  readonly write: Write | undefined;
}

/** The number of writes per key above which those that no cache may still return are forgotten. */
const WRITES_MAX = 256;

export class StalenessTracker implements EventSink {
  readonly kinds = ['asked', 'answered', 'invoked', 'completed', 'changed'] as const;
  private readonly keys = new Map<string, KeyHistory>();
  private readonly inFlight = new Map<RequestKey, Begun>();
  /** How far clock faults may have moved an expiry, in either direction. */
  private expiryErrorTicks = 0;
  private readonly cacheTicks: number;

  constructor(
    private readonly scenario: Scenario,
    private readonly onRead: (read: MeasuredRead) => void,
  ) {
    this.cacheTicks = workloadClientsOf(scenario)?.cache?.ttlTicks ?? 0;
  }

  on(event: ViewFor<StalenessTracker>): void {
    if (event.kind === 'changed') {
      if (event.data.fault === 'clock') this.expiryErrorTicks = earlyExpiryTicks(this.scenario);
      return;
    }
    if (event.kind === startEventKind(event.data)) this.begin(event, event.data);
    else if (event.kind === endEventKind(event.data)) this.end(event, event.data);
  }

  private begin({ id: event, time: at }: EventView, payload: OperationStart): void {
    const { client, operation, key, value, options } = payload;
    const { writes, increments, ownWrites } = this.historyOf(key);
    let write = ownWrites.get(client);
    if (operation !== 'read') {
      const expiresFrom = at + ((options?.ttlTicks ?? 0) || Infinity);
      write = newWrite(
        operation === 'delete' ? undefined : compactValue(value),
        event,
        expiresFrom,
      );
      (operation === 'increment' ? increments : writes).add(write);
    }
    this.inFlight.set(requestKey(payload), { event, at, write });
  }

  private end(event: EventView, payload: OperationEnd): void {
    const begun = this.inFlight.get(requestKey(payload));
    this.inFlight.delete(requestKey(payload));
    if (begun === undefined || payload.outcome === 'unknown') return;
    if (payload.operation !== 'read') this.endWrite(event, payload, begun.write!, begun.at);
    else if (isAnswered(payload)) this.endRead(event, payload, begun);
  }

  private endWrite(
    { id, time }: EventView,
    payload: OperationEnd,
    write: Write,
    begunAt: number,
  ): void {
    const history = this.historyOf(payload.key);
    const { writes, increments, ownWrites } = history;
    const isIncrement = increments.delete(write);
    if (payload.outcome === 'fail') {
      write.expiresFrom = Infinity;
      writes.delete(write);
      return;
    }
    write.end = id;
    write.expiresBy = write.expiresFrom + time - begunAt;
    if (isIncrement) write.value = payload.value;
    if (write.start > (ownWrites.get(payload.client)?.start ?? 0))
      ownWrites.set(payload.client, write);
    // A slow increment may have found a value whose expiry has since been forgotten.
    if (isIncrement && (history.forgotten?.supersededBy ?? 0) > write.start)
      write.expiresFrom = begunAt;
    for (const other of writes.add(write)) {
      // An increment keeps the expiry of the value that it finds.
      if (isIncrement && other.supersededBy > write.start) keepExpiry(write, other);
      if (other.end > write.start) continue;
      other.supersededAt = Math.min(other.supersededAt, time);
      other.supersededBy = Math.min(other.supersededBy, id);
      if (writes.size <= WRITES_MAX || other.supersededAt + this.cacheTicks >= time) continue;
      writes.delete(other);
      if (other.end > (history.forgotten?.end ?? -1)) history.forgotten = other;
    }
  }

  private endRead({ id, time }: EventView, payload: OperationEnd, read: Begun): void {
    const { client, key, outcome } = payload;
    const { writes, increments, forgotten } = this.historyOf(key);
    const value = outcome === 'ok' ? payload.value : undefined;
    const leadsToResult = originTest(compactValue(value), increments);
    const measure = (errorTicks: number): Freshness => {
      const found: Freshness[] = [];
      for (const write of writes) {
        const { expiresBy, mayKeep = [] } = write;
        let { expiresFrom } = write;
        for (const each of mayKeep) expiresFrom = Math.min(expiresFrom, each.expiresFrom);
        const mayHaveExpired = expiresFrom < Infinity && expiresFrom <= time + errorTicks;
        if (mayHaveExpired && leadsToResult(undefined)) found.push(freshnessOf(read, write));
        else if (leadsToResult(write.value))
          found.push(freshnessOf(read, write, read.at > expiresBy + errorTicks));
      }
      // A slow read may have returned a write that was forgotten while it ran.
      if (forgotten && (found.length === 0 || forgotten.supersededAt + this.cacheTicks >= read.at))
        found.push(freshnessOf(read, forgotten));
      found.sort((a, b) => rankOf(a) - rankOf(b) || a.staleTicks - b.staleTicks);
      return (
        found[0] ?? { staleTicks: read.at, supersededBy: 0, missedOwnWrite: 0, isExpired: false }
      );
    };
    const onCorrectClocks = this.expiryErrorTicks === 0 ? undefined : measure(0);
    const freshness = measure(this.expiryErrorTicks);
    this.onRead({ event: id, begunAt: read.at, client, key, value, ...freshness, onCorrectClocks });
  }

  private historyOf(key: string): KeyHistory {
    return this.keys.getOrInsertComputed(key, () => ({
      writes: new Set([{ ...newWrite(undefined, 0, Infinity), end: 0 }]),
      increments: new Set(),
      ownWrites: new Map(),
    }));
  }
}

function keepExpiry(increment: Write, found: Write): void {
  for (const each of [found, ...(found.mayKeep ?? [])]) {
    if (each.expiresFrom >= increment.expiresFrom) continue;
    if (each.end < Infinity) increment.expiresFrom = each.expiresFrom;
    else (increment.mayKeep ??= new Set()).add(each);
  }
}

function newWrite(value: string | undefined, start: number, expiresFrom: number): Write {
  const open = { end: Infinity, supersededAt: Infinity, supersededBy: Infinity };
  return { value, start, ...open, expiresFrom, expiresBy: Infinity };
}

/**
 * Returns a test of whether a value equals `result`, or can become it through pending increments.
 * Such a sum is superseded together with the value that it builds on.
 */
function originTest(result: string | undefined, increments: ReadonlySet<Write>) {
  const sum = increments.size === 0 ? undefined : parseInteger(result ?? '');
  if (sum === undefined) return (value: string | undefined) => value === result;
  const steps = Array.from(increments, ({ value }) => parseInteger(value!) ?? 0n);
  const lowest = steps.reduce((base, step) => (step > 0n ? base - step : base), sum);
  const highest = steps.reduce((base, step) => (step < 0n ? base - step : base), sum);
  return (value = '0') => {
    const base = parseInteger(value);
    return base !== undefined && lowest <= base && base <= highest;
  };
}

function freshnessOf({ event, at, write: own }: Begun, write: Write, isExpired = false): Freshness {
  return {
    staleTicks: Math.max(0, at - write.supersededAt),
    supersededBy: write.supersededBy < event ? write.supersededBy : 0,
    missedOwnWrite: own !== undefined && write.end < own.start ? own.end : 0,
    isExpired,
  };
}

/** Orders the explanations of a read. A policy may allow staleness, but neither of the other flaws. */
function rankOf({ isExpired, missedOwnWrite, supersededBy }: Freshness): number {
  return isExpired || missedOwnWrite > 0 ? 2 : Math.sign(supersededBy);
}
