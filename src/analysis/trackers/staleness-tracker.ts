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
import type { Scenario } from '../../scenario/model/scenario';
import { earlyExpiryTicks } from './early-expiry';
import { decodeChange } from '../../history/change';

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
  /** ID of the event that acknowledged the superseding write, if there is one. */
  readonly supersededBy: number;
  /** ID of the event that acknowledged a write of the same client that the read missed, or 0. */
  readonly missedOwnWrite: number;
  /** Whether the value's TTL had certainly ended when the read began. */
  readonly isExpired: boolean;
}

/** All writes of one value to a key, or all deletes of the key. */
interface Origin {
  /** The number of writes that are in flight or have an unknown outcome. */
  pending: number;
  endedAt: number;
  /** Infinity while the value may be current. */
  supersededAt: number;
  supersededBy: number;
  /** The earliest and the latest time at which the value expires, if all clocks are correct. */
  expiresFrom: number;
  expiresBy: number;
}

interface AcknowledgedWrite {
  readonly begunAt: number;
  readonly event: number;
}

interface KeyHistory {
  /** By value. Deletes and the key's initial absence are under `undefined`. */
  readonly origins: Map<string | undefined, Origin>;
  /** Stands for all values that were removed from `origins`, and is no older than any of them. */
  readonly forgotten: Origin;
  /** For each client, its acknowledged write that began last. */
  readonly ownWrites: Map<number, AcknowledgedWrite>;
  /** The number of increments that are in flight or have an unknown outcome, and so an unknown sum. */
  pendingIncrements: number;
}

interface Begun {
  readonly at: number;
  /** The TTL of a write; Infinity if it has none. */
  readonly ttlTicks: number;
  readonly ownWrite: AcknowledgedWrite | undefined;
}

/** The number of values per key above which superseded ones are forgotten. */
const ORIGINS_MAX = 256;

export class StalenessTracker implements EventSink {
  readonly kinds = ['asked', 'answered', 'invoked', 'completed', 'changed'] as const;
  private readonly keys = new Map<string, KeyHistory>();
  private readonly inFlight = new Map<RequestKey, Begun>();
  /** How far clock faults may have moved an expiry, in either direction. */
  private expiryErrorTicks = 0;

  constructor(
    private readonly scenario: Scenario,
    private readonly onRead: (read: MeasuredRead) => void,
  ) {}

  on(event: ViewFor<StalenessTracker>): void {
    if (event.kind === 'changed') {
      if (decodeChange(event).kind === 'clock')
        this.expiryErrorTicks = earlyExpiryTicks(this.scenario);
      return;
    }
    if (event.kind === startEventKind(event.data)) this.begin(event.time, event.data);
    else if (event.kind === endEventKind(event.data)) this.end(event, event.data);
  }

  private begin(at: number, payload: OperationStart): void {
    const { client, operation, key, options } = payload;
    const history = this.historyOf(key);
    const { ownWrites } = history;
    const ttlTicks = (options?.ttlTicks ?? 0) || Infinity;
    this.inFlight.set(requestKey(payload), { at, ttlTicks, ownWrite: ownWrites.get(client) });
    if (operation === 'increment') history.pendingIncrements++;
    if (operation === 'read' || operation === 'increment') return;
    const origin = originOf(history, payload);
    origin.pending++;
    origin.expiresFrom = Math.min(origin.expiresFrom, at + ttlTicks);
  }

  private end(event: EventView, payload: OperationEnd): void {
    const begun = this.inFlight.get(requestKey(payload));
    this.inFlight.delete(requestKey(payload));
    if (begun === undefined || payload.outcome === 'unknown') return;
    const history = this.historyOf(payload.key);
    if (payload.operation === 'read') {
      if (isAnswered(payload)) this.endRead(event, payload, begun, history);
      return;
    }
    const isIncrement = payload.operation === 'increment';
    if (isIncrement) history.pendingIncrements--;
    else originOf(history, payload).pending--;
    if (payload.outcome === 'fail') return;
    const origin = originOf(history, payload);
    // An increment keeps the expiry of the value that it finds, which may be any earlier one.
    if (isIncrement)
      for (const { expiresFrom } of [history.forgotten, ...history.origins.values()])
        origin.expiresFrom = Math.min(origin.expiresFrom, expiresFrom);
    origin.endedAt = event.time;
    origin.supersededAt = Infinity;
    origin.expiresBy = Math.max(origin.expiresBy, event.time + begun.ttlTicks);
    if (begun.at >= (history.ownWrites.get(payload.client)?.begunAt ?? 0))
      history.ownWrites.set(payload.client, { begunAt: begun.at, event: event.id });
    supersede(history, begun.at, event);
  }

  private endRead(
    { id, time }: EventView,
    { client, key, value: found, outcome }: OperationEnd,
    { at, ownWrite }: Begun,
    { origins, forgotten, pendingIncrements }: KeyHistory,
  ): void {
    const value = outcome === 'ok' ? found : undefined;
    const candidates = [origins.get(value) ?? forgotten];
    if (value === undefined) {
      const mayHaveExpired = ({ expiresFrom }: Origin) =>
        expiresFrom !== Infinity && expiresFrom <= time + this.expiryErrorTicks;
      candidates.push(...[forgotten, ...origins.values()].filter(mayHaveExpired));
    }
    const mayBeSum = pendingIncrements > 0 && value !== undefined;
    const isPending = mayBeSum || candidates.some(({ pending }) => pending > 0);
    const newest = candidates.reduce((a, b) => (b.supersededAt > a.supersededAt ? b : a));
    const missesOwn = candidates.every(({ endedAt }) => endedAt < (ownWrite?.begunAt ?? -Infinity));
    this.onRead({
      event: id,
      begunAt: at,
      client,
      key,
      value,
      staleTicks: isPending ? 0 : Math.max(0, at - Math.max(0, newest.supersededAt)),
      supersededBy: newest.supersededBy,
      missedOwnWrite: missesOwn && !isPending ? ownWrite!.event : 0,
      isExpired: value !== undefined && !isPending && at > newest.expiresBy + this.expiryErrorTicks,
    });
  }

  private historyOf(key: string): KeyHistory {
    const history = this.keys.get(key) ?? {
      origins: new Map([[undefined, { ...newOrigin(), supersededAt: Infinity }]]),
      forgotten: { ...newOrigin(), expiresBy: Infinity },
      ownWrites: new Map(),
      pendingIncrements: 0,
    };
    this.keys.set(key, history);
    return history;
  }
}

/** Marks the values that an acknowledged write supersedes, and forgets the oldest of them. */
function supersede({ origins, forgotten }: KeyHistory, begunAt: number, by: EventView): void {
  for (const [value, origin] of origins) {
    if (origin.endedAt >= begunAt) continue;
    if (origin.supersededAt === Infinity) {
      origin.supersededAt = by.time;
      origin.supersededBy = by.id;
    }
    if (origins.size <= ORIGINS_MAX || value === undefined || origin.pending > 0) continue;
    origins.delete(value);
    forgotten.endedAt = Math.max(forgotten.endedAt, origin.endedAt);
    forgotten.expiresFrom = Math.min(forgotten.expiresFrom, origin.expiresFrom);
    if (origin.supersededAt <= forgotten.supersededAt) continue;
    forgotten.supersededAt = origin.supersededAt;
    forgotten.supersededBy = origin.supersededBy;
  }
}

/** Returns the origin of a value that has never been current. */
function newOrigin(): Origin {
  return {
    pending: 0,
    endedAt: -Infinity,
    supersededAt: -Infinity,
    supersededBy: 0,
    expiresFrom: Infinity,
    expiresBy: -Infinity,
  };
}

function originOf(
  { origins }: KeyHistory,
  { operation, value }: OperationStart | OperationEnd,
): Origin {
  const written = operation === 'delete' ? undefined : value;
  const origin = origins.get(written) ?? newOrigin();
  origins.set(written, origin);
  return origin;
}
