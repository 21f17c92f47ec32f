/** Turns a cluster's merged recordings into the events that a simulation would emit. */

import { EVENT_LEVELS } from '../../history/history';
import { appEvents } from '../../scenario/model/app-events';
import type { RunRecord } from '../../history/run';
import { type Address, clientAddress, CLIENTS_MAX } from '../../host/base/address';
import type { NodeInput } from '../../node/cluster/boundary';
import { clusterNodeEvents, clusterNodeMessages } from '../../node/cluster/catalogs';
import {
  DROP_REASONS,
  EventLog,
  type EventSink,
  KERNEL_EVENTS,
  type EventName,
} from '../../host/base/events';
import type { Kinded, Message } from '../../host/base/message';
import type { RequestId } from '../../hash-table/messages/store-messages';
import { operationOptions } from '../../hash-table/messages/operation-options';
import type { Ending, HostCall } from '../recording';
import type { Position } from '../replayer';
import { type Boot, localMicros } from './boots';
import { CausalMerge, type MergedStep, type MergeVisitor, type SentMessage } from './causal-merge';
import {
  FIRST_UNUSED_REQUEST,
  hasUnrecordedStart,
  publicClientId,
  type RecordedOperation,
} from './client-operations';
import type { ClusterHistory } from './cluster-history';
import { DelayedReplies } from './delayed-replies';
import { PendingInputs } from './pending-inputs';
import { RunRecordBuilder } from './run-record';

/** The point in a recording that an event stands for. */
export interface Origin extends Position {
  readonly boot: Boot;
}

/** A recording has no apps, but its listeners are those of simulated runs. */
const EVENT_KINDS = [...clusterNodeEvents.kinds(), ...appEvents.kinds()];
const EVENT_NUMBERS = new Map<string, number>([
  ...Object.entries(KERNEL_EVENTS),
  ...clusterNodeEvents
    .kinds()
    .filter(({ name }) => EVENT_LEVELS.messages.includes(name as EventName))
    .map(({ name, number }) => [name, number] as const),
]);
const RECEIVER_DOWN = DROP_REASONS.indexOf('nobody there');
/** The client to which writes and attempts outside the recordings are attributed. */
const UNRECORDED = { node: clientAddress(0), client: CLIENTS_MAX + 1 };

export class Playback implements MergeVisitor {
  readonly log = new EventLog(EVENT_KINDS, clusterNodeMessages, false);
  /** The origin of the event that is being emitted; undefined for what was not recorded. */
  origin: Origin | undefined;
  private readonly builder = new RunRecordBuilder();
  private readonly merge: CausalMerge;
  private readonly replies: DelayedReplies;
  private readonly pending = new Map<Boot, PendingInputs>();
  /** The `asked` event of each operation that has begun. */
  private readonly asked = new Map<RecordedOperation, number>();
  /** The nodes that have exited and not started again. */
  private readonly exited = new Set<Address>();

  constructor(
    readonly history: ClusterHistory,
    sinks: readonly EventSink[],
  ) {
    const { series, clocks } = history.survey;
    for (const sink of [...sinks, this.builder]) this.log.subscribe(sink);
    this.merge = new CausalMerge(series, this, history.offsets);
    const serving = series.filter((boots) => boots.some(({ node }) => node !== 0));
    this.replies = new DelayedReplies(serving, clocks, history.clockErrorTicks * 1000);
  }

  get bytesRead(): number {
    return this.merge.bytesRead;
  }

  /** Emits the events of up to `steps` steps. Returns true once all recordings have ended. */
  advance(steps: number): boolean {
    if (this.log.count === 0) this.emitUnrecorded();
    if (!this.merge.advance(steps)) return false;
    this.replies.release(this.merge);
    return true;
  }

  record(): RunRecord {
    const { scenario } = this.history;
    const durationTicks = Math.max(scenario.durationTicks, this.log.time + 1);
    return this.builder.build({ ...scenario, durationTicks }, this.log.count);
  }

  beforeStep(): void {
    this.replies.release(this.merge);
  }

  onStep(merged: MergedStep): void {
    const { boot, step, sends } = merged;
    const { log } = this;
    log.time = Math.max(0, Math.floor((this.merge.micros - this.history.startMicros) / 1000));
    this.origin = { boot, step: step.index, call: -1 };
    const cause = this.emitInput(merged);
    for (const [index, call] of step.calls.entries()) {
      log.cause = cause;
      this.origin = { boot, step: step.index, call: index };
      const sent = sends[index];
      if (sent !== undefined) this.emitSent(sent);
      else if (call.name === 'reply') this.delayReply(merged, call.args[0] as number);
      else this.emitCall(boot, call);
    }
  }

  onEnd(boot: Boot, { kind }: Ending, isLastBoot: boolean): void {
    const { node, identity } = boot;
    this.pending.delete(boot);
    this.replies.release(this.merge, boot);
    const hasExited = kind === 'complete';
    if (identity === undefined || (isLastBoot && !hasExited)) return;
    if (hasExited) this.exited.add(node);
    this.log.cause = 0;
    this.origin = undefined;
    this.emit('crashed', node, { ending: hasExited ? 'exited' : 'unrecorded' }, identity.boot);
  }

  private emitInput({ boot, step: { input }, arrival }: MergedStep): number {
    const { node, identity } = boot;
    const { log } = this;
    log.cause = 0;
    if (input === undefined) {
      this.pending.set(boot, new PendingInputs());
      this.exited.delete(node);
      if (identity === undefined) return this.emitNote(node, 'a node started');
      return this.emit('started', node, undefined, identity.boot, identity.storageId);
    }
    log.cause = arrival?.event ?? this.pending.get(boot)!.takeCause(input);
    switch (input.kind) {
      case 'message':
      case 'ownMessage': {
        const from = input.kind === 'message' ? input.from : node;
        return this.emit('delivered', node, undefined, from, log.cause, typeOf(input.message));
      }
      case 'timer':
        return this.emit('timer', node, input.timer.name, input.data);
      case 'disk':
        return this.emit('stored', node, undefined, input.token);
      case 'command':
        return this.emitCommand(boot, input);
      default:
        return this.emitNote(node, `${input.kind} input`);
    }
  }

  private emitCommand(boot: Boot, input: Extract<NodeInput, { kind: 'command' }>): number {
    const { node } = boot;
    if (input.name === 'changeRing') return this.emit('command', node, input.argument);
    const operation = this.history.survey.operations.of(boot, input.id);
    if (operation === undefined) return this.emitNote(node, `${input.name} command`);
    const asked = this.asked.get(operation);
    if (asked === undefined) return this.emitAsked(node, operation);
    this.log.cause = asked;
    return this.emit('command', node, { kind: 'operation', ...this.fieldsOf(operation) });
  }

  private emitCall(boot: Boot, call: HostCall): void {
    const { node } = boot;
    this.pending.get(boot)!.onCall(call, this.log.cause);
    if (call.name === 'record') {
      const event = call.args[0] as Kinded & Partial<RequestId>;
      if (!EVENT_NUMBERS.has(event.kind)) return;
      const { client } = event;
      this.emit(
        event.kind as EventName,
        node,
        client ? { ...event, client: publicClientId(client) } : event,
      );
    } else if (call.name === 'discard') {
      const [to, message] = call.args as [Address, Message];
      this.emitMessage(node, to, message, true);
    }
  }

  private emitSent(sent: SentMessage): void {
    const { survey } = this.history;
    const to = sent.to?.node ?? survey.coverage.nodeOf(sent.session);
    sent.event = this.emitMessage(sent.from.node, to, sent.message, survey.isLost(sent));
  }

  private emitMessage(from: Address, to: Address, message: Message, isLost: boolean): number {
    const type = typeOf(message);
    const bytes = type === 0 ? 0 : clusterNodeMessages.size(message);
    const sent = this.emit('sent', from, type === 0 ? undefined : message, to, bytes, type);
    if (!isLost) return sent;
    this.log.cause = sent;
    if (this.exited.has(to)) this.emit('dropped', from, undefined, to, RECEIVER_DOWN, type);
    else this.emit('lost', from, undefined, to, sent, type);
    return sent;
  }

  private delayReply({ boot, step }: MergedStep, command: number): void {
    const operation = this.history.survey.operations.of(boot, command);
    if (operation?.end?.boot !== boot || operation.end.command !== command) return;
    const { boot: _boot, command: _command, ...result } = operation.end;
    const { log, origin } = this;
    const { cause } = log;
    const emit = () => {
      log.cause = cause;
      this.origin = origin;
      const fields = { ...this.fieldsOf(operation), ...result };
      this.emit('answered', boot.node, { kind: 'answered', ...fields });
      if (operation.stampedBy === undefined) this.asked.delete(operation);
    };
    this.replies.add({ boot, localMicros: localMicros(boot, step), emit });
  }

  /** Emits the start of each operation that began outside the recordings, at tick 0. */
  private emitUnrecorded(): void {
    const { operations, unrecordedWrites } = this.history.survey;
    const { node, client } = UNRECORDED;
    for (const [i, { key, value, isInitial }] of unrecordedWrites.entries()) {
      const operation = value === undefined ? 'delete' : 'put';
      const fields = {
        client,
        request: FIRST_UNUSED_REQUEST + i,
        operation,
        key,
        value: value ?? '',
      };
      this.emit('asked', node, { kind: 'asked', ...fields });
      if (isInitial)
        this.emit('answered', node, { kind: 'answered', ...fields, outcome: 'ok', reason: '' });
    }
    for (const operation of operations.all)
      if (hasUnrecordedStart(operation)) this.emitAsked(node, operation);
  }

  private emitAsked(node: Address, operation: RecordedOperation): number {
    const event = this.emit('asked', node, { kind: 'asked', ...this.fieldsOf(operation) });
    this.asked.set(operation, event);
    return event;
  }

  private fieldsOf({ id, attempt }: RecordedOperation) {
    const { operation, key, value, ttlTicks, effect } = attempt;
    const fields = { ...id, operation, key, value, ...(effect && { change: effect }) };
    if (ttlTicks === undefined) return fields;
    // Checks take the TTL as the shortest possible lifetime, and a fast clock can shorten that.
    const shortest = Math.max(1, ttlTicks - this.history.clockErrorTicks);
    return { ...fields, options: operationOptions({ ttlTicks: shortest }) };
  }

  private emitNote(node: Address, text: string): number {
    return this.emit('note', node, { text });
  }

  private emit(kind: EventName, node: Address, data: unknown, a = 0, b = 0, c = 0): number {
    return this.log.emit(EVENT_NUMBERS.get(kind)!, node, a, b, c, data, 0, 0);
  }
}

/** Returns 0 for a kind of message that only another release knows. */
function typeOf({ kind }: Message): number {
  return clusterNodeMessages.has(kind) ? clusterNodeMessages.numberOf(kind) : 0;
}
