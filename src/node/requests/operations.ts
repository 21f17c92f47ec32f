/** Executes the store's named operations, such as `put` and `increment`, as commands. */

import type { StoreEvent } from '../messages/store-events';
import {
  isAtomicOperation,
  type OperationName,
  type OperationResponse,
} from '../messages/store-messages';
import type { Operation, OperationOptions, Reason, RequestId } from '../messages/store-messages';
import { operationOptions, withExpected } from '../messages/operation-options';
import { NO_VERSION } from '../data/record';
import { Attempts, requestIdOf } from './attempts';
import { type Change, changeOf, type ChangeResult } from '../data/change';
import type { CommandRequest, CommandRouter } from './forwarder';
import type { AtomicContext } from './linearizable/context';
import { type ChangeResponse, failure } from './linearizable/messages';

export interface OperationRequest extends Pick<Operation, 'operation' | 'key' | 'value'> {
  /** When the written value expires, on the wall clock. */
  readonly expiresAt?: number | undefined;
  /** The value that a `compareAndSet` requires. */
  readonly expected?: string | undefined;
  /** The options of a write whose version the client keeps for its retries, if it is blind. */
  readonly stamped?: OperationOptions | undefined;
  readonly isRetry?: boolean | undefined;
}

export type OperationResult = Omit<OperationResponse, 'kind' | 'client' | 'request'>;

const EFFECTS: Readonly<Record<OperationName, Partial<Change>>> = {
  read: { returns: 'previous' },
  put: { action: 'set' },
  create: { action: 'set', condition: 'absent' },
  update: { action: 'set', condition: 'present' },
  delete: { action: 'delete', condition: 'present' },
  setIfAbsent: { action: 'set', condition: 'absent' },
  compareAndSet: { action: 'set', condition: 'equal' },
  increment: { action: 'increment', expiry: 'keep' },
};

/** The change that an operation makes. */
export function changeOfOperation(request: Omit<OperationRequest, 'key'>): Change {
  const { operation, value, expected = '', stamped } = request;
  const time = request.expiresAt ?? (stamped?.isBlind === true ? (stamped.expiresAt ?? 0) : 0);
  const expiry = time === 0 ? 'never' : 'at';
  return changeOf({ operand: value, expected, expiry, time, ...EFFECTS[operation] });
}

/** Describes the result of an operation's change as the outcome of that operation. */
export function endOfChange(
  { operation, value }: Pick<Operation, 'operation' | 'value'>,
  { status, existed, previous, number }: ChangeResult,
): Pick<OperationResult, 'outcome' | 'reason' | 'value'> {
  const fail = (reason: Reason) => ({ outcome: 'fail', reason, value }) as const;
  if (status === 'applied' && operation !== 'read')
    return { outcome: 'ok', reason: '', value: operation === 'increment' ? number : value };
  if (!existed && operation !== 'increment') return fail('no such key');
  if (operation === 'read') return { outcome: 'ok', reason: '', value: previous };
  if (status !== 'unmet') return fail('not an integer');
  return fail(operation === 'compareAndSet' ? 'mismatch' : 'exists');
}

export class Operations {
  private readonly byStamp: Attempts;
  private readonly byId: Attempts;

  constructor(
    private readonly context: AtomicContext,
    private readonly router: CommandRouter,
  ) {
    this.byStamp = new Attempts(context.options);
    this.byId = new Attempts(context.options);
  }

  /** Whether a request must be passed to `execute`, as opposed to a plain coordinator. */
  handles({ operation, stamped }: Pick<OperationRequest, 'operation' | 'stamped'>): boolean {
    // A write with a timestamp from outside the cluster must keep that timestamp.
    const isExternal = stamped?.isBlind === true && stamped.version.storageId === 0;
    return this.context.store.isAtomic ? !isExternal : isAtomicOperation(operation);
  }

  /**
   * Executes an operation of a simulated client or script.
   * @param requester the recipient of the response; undefined if submitted on this node
   */
  onOperation(message: Operation, requester?: number): void {
    const { host, clock } = this.context;
    const { client, request, operation, key, value, options } = message;
    const { ttlTicks = 0, expected } = options ?? {};
    const expiresAt = ttlTicks === 0 ? undefined : clock.wall.now() + ttlTicks;
    const id = { client, request };
    const asked = { operation, key, value, expiresAt, expected };
    const respond = (response: ChangeResponse) => {
      const answer = { kind: 'answer', ...id, ...resultOf(asked, response) };
      if (requester !== undefined) host.send(requester, answer);
    };
    if (operation === 'read') this.run(id, asked, respond);
    else this.byId.run(id, false, respond, this.run.bind(this, id, asked));
  }

  /**
   * Calls `done` exactly once, and synchronously only for a repeated request.
   * @param id identifies the operation in the history
   */
  execute(id: RequestId, request: OperationRequest, done: (result: OperationResult) => void): void {
    this.run(id, request, (response) => {
      done(resultOf(request, response));
    });
  }

  /** Calls `done` exactly once, and synchronously only for a repeated request. */
  submit(request: CommandRequest, done: (response: ChangeResponse) => void): void {
    const { context, router } = this;
    const { type, key, stamp, isRetry = false } = request;
    if (!context.store.isAtomic)
      context.after(0, done.bind(undefined, failure('fail', 'upgrade pending', NO_VERSION)));
    else if (type === 'read') router.read(key, done);
    else if (stamp === undefined) router.write(request, done);
    else this.byStamp.run(requestIdOf(stamp), isRetry, done, router.write.bind(router, request));
  }

  private run(
    id: RequestId,
    asked: OperationRequest,
    done: (response: ChangeResponse) => void,
  ): void {
    const { client, request } = id;
    const { operation, key, stamped, isRetry } = asked;
    const stamp = stamped?.isBlind === true ? stamped.version : undefined;
    const put = stamp === undefined ? 'put' : 'ordered put';
    const type = operation === 'read' ? 'read' : operation === 'put' ? put : 'change';
    const options = this.optionsOf(asked);
    this.record({ kind: 'invoked', client, request, operation, key, value: asked.value, options });
    this.submit({ type, key, change: changeOfOperation(asked), stamp, isRetry }, (response) => {
      const { outcome, reason, value, version } = resultOf(asked, response);
      this.record({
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
      done(response);
    });
  }

  /** The options with which a request appears in the history. */
  private optionsOf({ expiresAt, expected, stamped }: OperationRequest) {
    const ttlTicks = expiresAt && Math.max(1, expiresAt - this.context.clock.wall.now());
    return withExpected(stamped ?? operationOptions({ ttlTicks }), expected);
  }

  private record(event: StoreEvent): void {
    this.context.host.record(event);
  }
}

function resultOf(request: OperationRequest, response: ChangeResponse): OperationResult {
  const { outcome, reason, version, expiresAt, result } = response;
  const end =
    result === undefined ? { outcome, reason, value: request.value } : endOfChange(request, result);
  // The value of a read that found nothing is empty, even if the client stated what it expects.
  const value = request.operation === 'read' && end.outcome !== 'ok' ? '' : end.value;
  // V8 is very slow to add properties to a spread copy, so all of them are listed.
  return {
    outcome: end.outcome,
    reason: end.reason,
    value,
    version,
    expiresAt: expiresAt === 0 ? undefined : expiresAt,
  };
}
