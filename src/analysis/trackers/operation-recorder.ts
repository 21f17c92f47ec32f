/** Records a run's client operations as input for the linearizability checker. */

import type { AskedEvent } from '../../history/event';
import { endEventKind, isAnswered, startEventKind } from '../../history/operation-span';
import { requestKey, type RequestKey } from '../../history/request-key';
import { nodeName } from '../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../host/base/events';
import type {
  AtomicCommand,
  StoreAnsweredEvent,
  StoreAskedEvent,
} from '../../hash-table/messages/store-events';
import type { HistoryOperation } from '../linearizability/model';
import type { StoreInput, StoreOutput } from '../linearizability/models/store';
import type { ChangeResult } from '../../hash-table/data/change';
import { restorePadding } from '../../scenario/values/value-padding';
import { isForgottenRetry } from './forgotten-requests';
import { compactValue } from '../state/compact-value';

/**
 * An operation of a simulated run. The integer part of each time is the tick, and the fraction
 * orders the events within that tick.
 */
export interface RecordedOperation extends HistoryOperation<StoreInput, StoreOutput> {
  /** ID of the event that ended the operation or, if it never ended, of the one that began it. */
  event: number;
  output: StoreOutput | undefined;
  completedAt: number | undefined;
  /** The TTL of a write that can have taken effect. */
  ttlTicks?: number | undefined;
  /** If set, the command and its result take the place of `input` and `output`. */
  readonly command?: AtomicCommand | undefined;
  result?: ChangeResult | undefined;
}

type Start = Omit<StoreAskedEvent, 'kind'> & Pick<AskedEvent, 'change'>;
type End = Omit<StoreAnsweredEvent, 'kind'>;

/** Bounds memory use. The check is undecided if a run has more operations. */
export const OPERATIONS_MAX = 2_000_000;
const EVENTS_PER_TICK = 0x10_0000;
const READ: StoreInput = { type: 'read' };

export class OperationRecorder implements EventSink {
  readonly kinds = ['asked', 'answered', 'invoked', 'completed'] as const;
  /** Whether the run had more than `OPERATIONS_MAX` operations. */
  isTruncated = false;
  /** Number of gRPC retries that count as separate writes. */
  forgottenRetries = 0;
  private readonly recorded = new Set<RecordedOperation>();
  private readonly inFlight = new Map<RequestKey, RecordedOperation>();
  /** The values that are recorded without their padding. */
  private readonly compacted = new Set<string>();
  /** The keys of commands such as APPEND, whose results depend on the whole value. */
  private readonly commandKeys = new Set<string | undefined>();
  private tick = 0;
  private eventsInTick = 0;

  /**
   * @param hasConditions whether to record what creates, updates and deletes reveal about the
   * existence of the key; otherwise they are recorded as unconditional writes
   */
  constructor(private readonly hasConditions: boolean) {}

  on(event: ViewFor<OperationRecorder>): void {
    if (event.kind === startEventKind(event.data)) this.begin(event, event.data);
    else if (event.kind === endEventKind(event.data)) this.end(event, event.data);
  }

  operations(): RecordedOperation[] {
    return Array.from(this.recorded, (each) =>
      this.compacted.size > 0 && this.commandKeys.has(each.key) ? this.withPadding(each) : each,
    );
  }

  private begin({ id, time, node }: EventView, payload: Start): void {
    this.isTruncated ||= this.recorded.size === OPERATIONS_MAX;
    if (this.isTruncated) return;
    const { operation: type, key, options, command } = payload;
    const hasTtl = (options?.ttlTicks ?? 0) > 0 && type !== 'read' && type !== 'delete';
    const operation: RecordedOperation = {
      key,
      client: nodeName(node),
      input: this.inputOf(payload),
      output: undefined,
      invokedAt: this.timeOf(time),
      completedAt: undefined,
      event: id,
      ttlTicks: hasTtl ? options!.ttlTicks : undefined,
      command,
      result: undefined,
    };
    if ((command ?? payload.change) !== undefined) this.commandKeys.add(key);
    if (isForgottenRetry(payload)) this.forgottenRetries++;
    this.recorded.add(operation);
    this.inFlight.set(requestKey(payload), operation);
  }

  private end({ id, time }: EventView, payload: End): void {
    const operation = this.inFlight.get(requestKey(payload));
    if (operation === undefined) return;
    this.inFlight.delete(requestKey(payload));
    operation.event = id;
    // After truncation, a response could reflect a write that was not recorded.
    if (payload.outcome === 'unknown' || this.isTruncated) return;
    operation.completedAt = this.timeOf(time);
    operation.result = payload.result;
    if (operation.command !== undefined) operation.output = payload.result && true;
    else operation.output = operation.input.type === 'change' || this.outputOf(payload);
    if (operation.output === undefined) this.recorded.delete(operation);
    if (payload.outcome === 'fail') operation.ttlTicks = undefined;
  }

  private inputOf({ operation: type, value: written, options, change }: Start): StoreInput {
    if (change !== undefined) return { type: 'change', operation: type, ...change };
    if (type === 'read') return READ;
    const value = this.compact(written);
    if (type === 'compareAndSet')
      return { type, value, expected: this.compact(options?.expected ?? '') };
    return type === 'increment' ? { type, value } : { type, value, isBlind: !this.hasConditions };
  }

  /** Returns undefined for a failed operation that reveals nothing about the key. */
  private outputOf({ operation, outcome, reason, value }: End): StoreOutput | undefined {
    if (!isAnswered({ outcome, reason })) return undefined;
    if (operation === 'read') return outcome === 'ok' ? this.compact(value) : null;
    if (outcome === 'ok') return operation === 'increment' ? value : true;
    if (operation === 'increment') return reason === 'not an integer' ? false : undefined;
    if (operation === 'compareAndSet')
      return reason === 'no such key' ? null : reason === 'mismatch' ? false : undefined;
    const isCreate = operation === 'create' || operation === 'setIfAbsent';
    const isConditionUnmet = reason === (isCreate ? 'exists' : 'no such key');
    return this.hasConditions && operation !== 'put' && isConditionUnmet ? false : undefined;
  }

  private compact(value: string): string {
    const short = compactValue(value);
    if (short.length < value.length) this.compacted.add(short);
    return short;
  }

  private withPadding(operation: RecordedOperation): RecordedOperation {
    const restore = <T>(field: T) =>
      typeof field === 'string' && this.compacted.has(field) ? restorePadding(field) : field;
    const fields = Object.entries(operation.input).map(([name, field]: [string, unknown]) => [
      name,
      restore(field),
    ]);
    const input = Object.fromEntries(fields) as StoreInput;
    return { ...operation, input, output: restore(operation.output) };
  }

  private timeOf(tick: number): number {
    this.eventsInTick =
      tick === this.tick ? Math.min(this.eventsInTick + 1, EVENTS_PER_TICK - 1) : 0;
    this.tick = tick;
    return tick + this.eventsInTick / EVENTS_PER_TICK;
  }
}
