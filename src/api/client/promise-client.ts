/** Adapts a `ClusterClient` to the promise-based interface of the library. */

import type { CacheStats } from '../../node/client/cache/read-cache';
import type { CallResult, ClientCall } from '../../node/client/cluster-client';
import { type Change, type ChangeResult, changeOf } from '../../hash-table/data/change';
import { compareAndSetChange, incrementProblem } from '../../hash-table/data/atomic-changes';
import type { SocketHost } from '../../server/client/socket-host';
import { encodeContext } from '../../node/redis/commands/context-token';
import { lacksAtomic, withAdvice } from '../../node/redis/commands/error-replies';
import {
  checkKey,
  checkTimeout,
  checkTtl,
  encodeAmount,
  encodeValue,
  parseContext,
} from './arguments';
import { ClientError } from './client-error';
import { acquireLock } from './lock';
import type { NodeProblems } from './node-problems';
import { CALL_OPTIONS, checkOptions } from './options';
import type {
  CallOptions,
  Client,
  CompareAndSetOptions,
  Lock,
  LockOptions,
  PutOptions,
  Siblings,
  WriteOptions,
} from './types';
import {
  changeCommand,
  deleteCommand,
  putCommand,
  readCommand,
} from '../../hash-table/requests/command';

const PAGE_KEYS = 1_000;

export class PromiseClient implements Client {
  private isClosed = false;
  /**
   * The request numbers of the calls in progress for each signal. Calls share one listener, because
   * Node.js warns about a signal that has more than ten.
   */
  private readonly signals = new Map<AbortSignal, Set<number>>();

  constructor(
    private readonly host: SocketHost,
    private readonly problems: NodeProblems,
    private readonly timeoutMs: number,
  ) {}

  async get(key: string, options?: CallOptions): Promise<string | undefined> {
    return (await this.getBytes(key, options))?.toString('utf8');
  }

  async getBytes(key: string, options?: CallOptions): Promise<Buffer | undefined> {
    checkOptions('get', options, CALL_OPTIONS);
    const { existed, previous } = await this.call(readCommand(checkKey(key)), options);
    return existed ? Buffer.from(previous, 'latin1') : undefined;
  }

  async getSiblings(key: string, options?: CallOptions): Promise<Siblings<string>> {
    const { values, context } = await this.getSiblingBytes(key, options);
    return { values: values.map(String), context };
  }

  async getSiblingBytes(key: string, options?: CallOptions): Promise<Siblings<Buffer>> {
    checkOptions('getSiblings', options, CALL_OPTIONS);
    const { siblings } = await this.call(readCommand(checkKey(key)), options);
    if (siblings === undefined) throw rejectionOf('no vector clocks', false);
    const values = siblings.values.map(({ value }) => Buffer.from(value, 'latin1'));
    return { values, context: encodeContext(key, siblings.context) };
  }

  async put(key: string, value: string | Uint8Array, options?: PutOptions): Promise<void> {
    checkOptions('put', options, ['ttlMs', 'context', ...CALL_OPTIONS]);
    const ttlTicks = checkTtl(options?.ttlMs);
    const context = parseContext(checkKey(key), options?.context);
    await this.call(putCommand(key, encodeValue(value), ttlTicks, 'after', context), options);
  }

  async delete(key: string, options?: WriteOptions): Promise<boolean> {
    checkOptions('delete', options, ['context', ...CALL_OPTIONS]);
    const context = parseContext(checkKey(key), options?.context);
    return (await this.call(deleteCommand(key, context), options)).existed;
  }

  async compareAndSet(
    key: string,
    expected: string | Uint8Array | undefined,
    value: string | Uint8Array,
    options?: CompareAndSetOptions,
  ): Promise<boolean> {
    checkOptions('compareAndSet', options, ['ttlMs', ...CALL_OPTIONS]);
    const old = expected === undefined ? undefined : encodeValue(expected, 'expected');
    const change = compareAndSetChange(old, encodeValue(value), checkTtl(options?.ttlMs));
    return (await this.change(key, change, options)).status === 'applied';
  }

  async increment(
    key: string,
    amount: number | bigint = 1,
    options?: CallOptions,
  ): Promise<bigint> {
    checkOptions('increment', options, CALL_OPTIONS);
    const change = changeOf({ action: 'increment', operand: encodeAmount(amount) });
    const { status, number } = await this.change(key, change, options);
    if (status === 'applied') return BigInt(number);
    throw new ClientError('NOT_AN_INTEGER', incrementProblem(status));
  }

  lock(key: string, options: LockOptions): Promise<Lock | undefined> {
    return acquireLock(this.change.bind(this, key), options);
  }

  async *scan(options?: CallOptions): AsyncIterable<string> {
    checkOptions('scan', options, CALL_OPTIONS);
    let from = 0;
    do {
      const { page } = await this.call({ operation: 'scan', from, count: PAGE_KEYS }, options);
      yield* page!.keys;
      from = page!.next;
    } while (from !== 0);
  }

  cacheStats(): CacheStats | undefined {
    return this.host.client.cache?.stats();
  }

  close(): void {
    this.isClosed = true;
    this.host.close();
  }

  private async change(key: string, change: Change, options?: CallOptions): Promise<ChangeResult> {
    return await this.call(changeCommand(checkKey(key), change), options);
  }

  private call(call: ClientCall, options: CallOptions | undefined): Promise<CallResult> {
    const timeoutMs = checkTimeout(options?.timeoutMs ?? this.timeoutMs);
    const signal = options?.signal;
    const interrupted = this.interruption(signal, false);
    if (interrupted !== undefined) throw interrupted;
    const requests = signal && this.requestsOf(signal);
    return new Promise((resolve, reject) => {
      const request = this.host.submit(call, timeoutMs, (result) => {
        if (signal !== undefined) this.release(signal, request);
        if (result.outcome === 'ok') resolve(result);
        else reject(this.errorOf(result, signal, timeoutMs));
      });
      requests?.add(request);
    });
  }

  private requestsOf(signal: AbortSignal): Set<number> {
    return this.signals.getOrInsertComputed(signal, () => {
      signal.addEventListener('abort', this.onAbort);
      return new Set();
    });
  }

  private release(signal: AbortSignal, request: number): void {
    const requests = this.signals.get(signal)!;
    requests.delete(request);
    if (requests.size > 0) return;
    this.signals.delete(signal);
    signal.removeEventListener('abort', this.onAbort);
  }

  private readonly onAbort = ({ target }: Event): void => {
    this.host.client.abandon([...this.signals.get(target as AbortSignal)!]);
  };

  private errorOf(
    result: CallResult,
    signal: AbortSignal | undefined,
    timeoutMs: number,
  ): ClientError {
    const { outcome, reason, isAbandoned } = result;
    const mayBeApplied = outcome === 'unknown';
    if (reason === 'cache with vector clocks')
      return new ClientError(
        'INVALID_ARGUMENT',
        'cache cannot be used with replication.clock: vector',
      );
    if (!isAbandoned) return rejectionOf(reason, mayBeApplied);
    const interruption = this.interruption(signal, mayBeApplied);
    if (interruption !== undefined) return interruption;
    if (reason === 'overloaded' && !mayBeApplied) {
      const problems = this.problems.list().map((problem) => `; ${problem}`);
      const advice = 'too many calls are waiting, so this one had no effect; retry with backoff';
      return new ClientError('OVERLOADED', advice + problems.join(''));
    }
    const causes = [...(reason === '' ? [] : [reason]), ...this.problems.list()].join('; ');
    const message = `timed out after ${timeoutMs} ms${causes === '' ? '' : `: ${causes}`}`;
    return new ClientError('TIMEOUT', message, mayBeApplied);
  }

  private interruption(
    signal: AbortSignal | undefined,
    mayBeApplied: boolean,
  ): ClientError | undefined {
    if (this.isClosed) return new ClientError('CLOSED', 'the client is closed', mayBeApplied);
    if (signal?.aborted !== true) return undefined;
    return new ClientError('ABORTED', 'the call was aborted', mayBeApplied);
  }
}

/** The error for a call that the cluster rejected for a reason that a retry would meet again. */
function rejectionOf(reason: CallResult['reason'], mayBeApplied: boolean): ClientError {
  if (reason === 'too many siblings')
    return new ClientError('TOO_MANY_SIBLINGS', withAdvice(reason), mayBeApplied);
  if (reason === 'no vector clocks') return new ClientError('INVALID_ARGUMENT', withAdvice(reason));
  if (lacksAtomic(reason)) return new ClientError('UNSUPPORTED', withAdvice(reason), mayBeApplied);
  // Programs that reconnect after a TIMEOUT depend on this code.
  if (reason === 'wrong cluster')
    return new ClientError('TIMEOUT', withAdvice(reason), mayBeApplied);
  if (reason === 'stale') {
    const message = 'the write was delayed for too long to be retried safely; read the key again';
    return new ClientError('TIMEOUT', message, mayBeApplied);
  }
  const resource = reason === 'full' ? 'disk space' : 'memory';
  const message = `the key's replicas are out of ${resource}; delete keys or add ${resource}`;
  return new ClientError('NO_SPACE', message, mayBeApplied);
}
