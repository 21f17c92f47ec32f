/**
 * The default engine, which makes every operation on a key linearizable. It answers what it can with
 * a quorum read, and forwards the other commands to the key's coordinator.
 */

import type { Address } from '../../../host/base/address';
import { applyChange } from '../../data/apply-change';
import type { Entry } from '../../../host/procedure';
import { type Change, digestOfChange } from '../../data/change';
import { isProcedure } from '../../data/procedure';
import { isAlive, storedExpiry } from '../../data/record';
import { SMALL_BYTES } from '../../data/record-size';
import type { Version } from '../../../host/stored-record';
import {
  blindWriteOptions,
  operationOptions,
  withExpected,
} from '../../messages/operation-options';
import type { OperationName } from '../../messages/store-messages';
import { requestIdOf } from '../attempts';
import {
  type Command,
  type Done,
  expiryTimeOf,
  failure,
  isDeferred,
  readCommand,
  success,
} from '../command';
import type { ProbeOf } from '../coordinator-choice';
import type { Engine } from '../dispatcher';
import type { Forwarder, Route } from '../forwarder';
import { endOfOperation } from '../operations';
import { type RequestContext, stampFor } from '../request-context';
import { needsRound } from './fast-path';
import { KeyCoordinator } from './key-coordinator';
import { type KeyCancel, type KeyCommand, type KeyResponse, resultOfResponse } from './messages';
import { ProcedureRouter } from './procedure-router';
import { recordEvent } from '../../../host/base/events';

export class LinearizableEngine implements Engine {
  readonly coordinator: KeyCoordinator;
  private readonly route: Route<KeyCommand>;
  private readonly procedures: ProcedureRouter;

  constructor(
    private readonly context: RequestContext,
    private readonly forwarder: Forwarder,
  ) {
    this.coordinator = new KeyCoordinator(context);
    this.route = {
      transientReasons: ['clock skew', 'clock ahead', 'wrong epoch'],
      // `contended` can mean that a replica remembers a request ID, which another quorum may not.
      undecidedReasons: ['stale'],
      readsLocally: false,
      hasFixedStamp: ({ stamp }) => stamp !== undefined,
      isUncontended: (command) => this.coordinator.isUncontendedPut(command),
      probeOf: this.probeOf.bind(this),
      messageOf: this.keyCommandOf.bind(this),
      // A deferral could not show that the earlier attempts had no effect.
      asRetry: (message) => ({ ...message, isRetry: true, storedBytesMax: undefined }),
      withTimeout: (message, timeoutTicks) => ({ ...message, timeoutTicks }),
      cancellationOf: ({ key, stamp }): KeyCancel => ({ kind: 'keyCancel', key, stamp }),
      idOf: ({ stamp }) => requestIdOf(stamp),
      coordinate: this.coordinator.onCommand.bind(this.coordinator, context.host.self),
    };
    this.procedures = new ProcedureRouter(context, this.coordinator.procedures, {
      read: this.readFirst.bind(this),
      forward: (command, endsAt, done) => {
        forwarder.forward(command, this.route, endsAt, done);
      },
    });
  }

  execute(command: Command, endsAt: number, then: Done): void {
    const { operation, change, id } = command;
    const done =
      operation === 'change' || id !== undefined ? then : this.record(command, operation, then);
    if (isProcedure(change)) this.procedures.execute(command, endsAt, done);
    else if (operation === 'read' || this.mayBeNoOp(command)) this.readFirst(command, endsAt, done);
    else this.forwarder.forward(command, this.route, endsAt, done);
  }

  onResponse(from: Address, response: KeyResponse): void {
    this.forwarder.onResponse(from, requestIdOf(response.stamp), () => resultOfResponse(response));
  }

  /** Answers a command with a quorum read if that suffices, and otherwise forwards it. */
  private readFirst(command: Command, endsAt: number, done: Done): void {
    const { operation, key, change, storedBytesMax } = command;
    const onFound: Done = (found) => {
      const { outcome, reason, existed, previous, version, expiresAt } = found;
      const entry = existed ? { value: previous, expiresAt: storedExpiry(expiresAt) } : undefined;
      const now = this.context.clock.wall.now();
      if (outcome !== 'ok' && !needsRound(reason))
        done(operation === 'read' || isDeferred(found) ? found : failure('fail', reason));
      else if (outcome === 'ok' && operation === 'read') done(found);
      else if (outcome === 'ok' && isNoOp(change, entry, now))
        done(success(applyChange(change, entry, now).result, version, expiresAt));
      else this.forwarder.forward(command, this.route, endsAt, done);
    };
    this.coordinator.fastPath.read(key, onFound, storedBytesMax);
  }

  /**
   * Whether the local record suggests that a write does nothing. It is then only a read, which saves
   * the disk writes of a round.
   */
  private mayBeNoOp(command: Command): boolean {
    const { key, change, stamp, id } = command;
    const {
      clock: { wall },
      replica,
    } = this.context;
    // If the client retries, another attempt may take effect.
    if (isPlainPut(command) || stamp !== undefined || id !== undefined) return false;
    // By a wrong clock, a value with a new TTL may seem to have expired already.
    if ((change.expiry === 'at' || change.expiry === 'after') && !wall.isTrusted()) return false;
    const now = wall.now();
    const local = replica.get(key);
    return isNoOp(change, isAlive(local, now) ? local : undefined, now);
  }

  private probeOf(key: string): ReturnType<ProbeOf> {
    const read = this.keyCommandOf({ ...readCommand(key), storedBytesMax: SMALL_BYTES }, undefined);
    const message: KeyCommand = { ...read, timeoutTicks: 0 };
    return { message, id: requestIdOf(read.stamp) };
  }

  private keyCommandOf(command: Command, above: Version | undefined): KeyCommand {
    const { operation, key, stamp: kept } = command;
    const stamp = kept ?? stampFor(this.context, key, above);
    const id =
      command.id === undefined ? '' : `${command.id}/${digestOfChange(key, command.change)}`;
    const put = kept === undefined ? 'put' : 'ordered put';
    const type = operation === 'read' ? 'read' : isPlainPut(command) ? put : 'change';
    let { change } = command;
    // The fast path stores a put without applying it, so its expiry time must be known.
    if (type === put && change.expiry === 'after')
      change = {
        ...change,
        expiry: 'at',
        time: expiryTimeOf(change, this.context.clock.wall.now()),
      };
    return {
      kind: 'keyCommand',
      stamp,
      key,
      type,
      change,
      id,
      isRetry: false,
      timeoutTicks: undefined,
      storedBytesMax: command.storedBytesMax,
    };
  }

  /** Records the start of an operation in the history. Returns the callback that records its end. */
  private record(command: Command, operation: OperationName, done: Done): Done {
    const { host, clock } = this.context;
    const { key, change, stamp } = command;
    const { client, request } = command.request ?? this.context.nextRequestId();
    const now = clock.wall.now();
    const expiresAt = expiryTimeOf(change, now);
    const ttlTicks = expiresAt && Math.max(1, expiresAt - now);
    const given = stamp === undefined ? command.options : blindWriteOptions(stamp, expiresAt);
    const expected = operation === 'compareAndSet' ? change.expected : undefined;
    const options = withExpected(given ?? operationOptions({ ttlTicks }), expected);
    recordEvent(host, {
      kind: 'invoked',
      client,
      request,
      operation,
      key,
      value: change.operand,
      options,
    });
    return (result) => {
      const { outcome, reason, value } = endOfOperation(operation, change.operand, result);
      const { version } = result;
      recordEvent(host, {
        kind: 'completed',
        client,
        request,
        operation,
        key,
        value,
        outcome,
        reason,
        version,
      });
      done(result);
    };
  }
}

/** Whether a command sets a value without learning anything about the old one. */
function isPlainPut({ operation, change, id }: Command): boolean {
  return operation === 'put' && change.returns === 'nothing' && id === undefined;
}

/** Whether a change leaves a key as it is, and needs no ballot for a fencing token. */
function isNoOp(change: Change, entry: Entry | undefined, now: number): boolean {
  const { entry: after, result } = applyChange(change, entry, now);
  if (result.status !== 'applied') return true;
  return change.returns !== 'token' && entry === undefined && after === undefined;
}
