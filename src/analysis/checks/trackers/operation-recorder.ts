/** Records a run's client operations as input for the linearizability checker. */

import type { AskedEvent } from '../../../history/event';
import { endEventKind, startEventKind } from '../../../history/operation-span';
import { requestKey, type RequestKey } from '../../../history/request-key';
import { nodeName } from '../../../node/base/address';
import type { EventSink, EventView } from '../../../node/base/events';
import type { StoreAnsweredEvent, StoreAskedEvent } from '../../../node/messages/store-events';
import type { HistoryOperation } from '../../linearizability/model';
import type { StoreInput, StoreOutput } from '../../linearizability/models/store';
import { isClockFault } from './clock-fault';
import { mergeUnobservedWrites } from './unobserved-writes';

/**
 * An operation of a simulated run. The integer part of each time is the tick, and the fraction
 * orders the events within that tick.
 */
export interface RecordedOperation extends HistoryOperation<StoreInput, StoreOutput> {
  /** ID of the event that ended the operation or, if it never ended, of the one that began it. */
  event: number;
  output: StoreOutput | undefined;
  completedAt: number | undefined;
}

type Payload<T> = Omit<T, 'kind'> & Pick<AskedEvent, 'change'>;

/** Bounds memory use. The check is undecided if a run has more operations. */
export const OPERATIONS_MAX = 2_000_000;
const EVENTS_PER_TICK = 0x10_0000;
const READ: StoreInput = { type: 'read' };

export class OperationRecorder implements EventSink {
  readonly kinds = ['asked', 'answered', 'invoked', 'completed', 'changed'];
  /** Whether the run had more than `OPERATIONS_MAX` operations. */
  isTruncated = false;
  private readonly recorded = new Set<RecordedOperation>();
  private readonly inFlight = new Map<RequestKey, RecordedOperation>();
  private readonly expiring = new Map<RecordedOperation, { value: string; ttlTicks: number }>();
  private hasClockFaults = false;
  private tick = 0;
  private eventsInTick = 0;

  /**
   * @param hasConditions whether to record what creates, updates and deletes reveal about the
   * existence of the key; otherwise they are recorded as unconditional writes
   * @param roundingTicks how many ticks early every TTL may end
   */
  constructor(
    private readonly hasConditions: boolean,
    private readonly roundingTicks = 0,
  ) {}

  on(event: EventView): void {
    if (event.kind === 'changed') {
      this.hasClockFaults ||= isClockFault(event);
      return;
    }
    const payload = event.data as StoreAnsweredEvent;
    if (event.kind === startEventKind(payload)) this.begin(event, payload);
    else if (event.kind === endEventKind(payload)) this.end(event, payload);
  }

  /**
   * Returns the operations so far, plus an `expire` operation for each TTL that may have ended.
   * @param earlyExpiryTicks the most ticks by which a clock fault can shorten a TTL
   */
  operations(earlyExpiryTicks: number): RecordedOperation[] {
    const early = this.roundingTicks + (this.hasClockFaults ? earlyExpiryTicks : 0);
    const expiries = [...this.expiring].flatMap(
      ([write, { value, ttlTicks }]): RecordedOperation[] => {
        const { key, event } = write;
        const invokedAt = Math.floor(write.invokedAt) + Math.max(0, ttlTicks - early);
        if (invokedAt > this.tick) return [];
        const expiry = { type: 'expire', value } as const;
        return [
          { key, input: expiry, output: undefined, invokedAt, completedAt: undefined, event },
        ];
      },
    );
    return mergeUnobservedWrites([...this.recorded, ...expiries]);
  }

  private begin({ id, time, node }: EventView, payload: Payload<StoreAskedEvent>): void {
    this.isTruncated ||= this.recorded.size === OPERATIONS_MAX;
    if (this.isTruncated) return;
    const { operation: type, key, value, options } = payload;
    const operation: RecordedOperation = {
      key,
      client: nodeName(node),
      input: this.inputOf(payload),
      output: undefined,
      invokedAt: this.timeOf(time),
      completedAt: undefined,
      event: id,
    };
    this.recorded.add(operation);
    this.inFlight.set(requestKey(payload), operation);
    const ttlTicks = options?.ttlTicks ?? 0;
    if (ttlTicks > 0 && type !== 'read' && type !== 'delete')
      this.expiring.set(operation, { value, ttlTicks });
  }

  private end({ id, time }: EventView, payload: StoreAnsweredEvent): void {
    const operation = this.inFlight.get(requestKey(payload));
    if (operation === undefined) return;
    this.inFlight.delete(requestKey(payload));
    operation.event = id;
    // After truncation, a response could reflect a write that was not recorded.
    if (payload.outcome === 'unknown' || this.isTruncated) return;
    operation.completedAt = this.timeOf(time);
    operation.output = operation.input.type === 'change' || this.outputOf(payload);
    if (operation.output === undefined) this.recorded.delete(operation);
    if (payload.outcome === 'fail') this.expiring.delete(operation);
  }

  private inputOf({
    operation: type,
    value,
    options,
    change,
  }: Payload<StoreAskedEvent>): StoreInput {
    if (change !== undefined) return { type: 'change', operation: type, ...change };
    if (type === 'read') return READ;
    if (type === 'compareAndSet') return { type, value, expected: options?.expected ?? '' };
    return type === 'increment' ? { type, value } : { type, value, isBlind: !this.hasConditions };
  }

  /** Returns undefined for a failed write that reveals nothing about the key. */
  private outputOf({
    operation,
    outcome,
    reason,
    value,
  }: StoreAnsweredEvent): StoreOutput | undefined {
    if (operation === 'read') return outcome === 'ok' ? value : null;
    if (outcome === 'ok') return operation === 'increment' ? value : true;
    if (operation === 'compareAndSet')
      return reason === 'no such key' ? null : reason === 'mismatch' ? false : undefined;
    const isCreate = operation === 'create' || operation === 'setIfAbsent';
    const isConditionUnmet = reason === (isCreate ? 'exists' : 'no such key');
    return this.hasConditions && operation !== 'put' && isConditionUnmet ? false : undefined;
  }

  private timeOf(tick: number): number {
    this.eventsInTick =
      tick === this.tick ? Math.min(this.eventsInTick + 1, EVENTS_PER_TICK - 1) : 0;
    this.tick = tick;
    return tick + this.eventsInTick / EVENTS_PER_TICK;
  }
}
