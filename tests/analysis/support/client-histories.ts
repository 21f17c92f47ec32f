/** Builds histories of client operations and feeds them to an event sink. */

import type { Outcome } from '../../../src/hash-table/messages/store-events';
import { NO_VERSION } from '../../../src/hash-table/data/record';
import type {
  OperationName,
  OperationOptions,
} from '../../../src/hash-table/messages/store-messages';
import { type EventSink, type EventName, createView } from '../../../src/host/base/events';

/** An operation that has been invoked. */
export interface InvokedOperation {
  readonly client: number;
  readonly request: number;
  readonly operation: OperationName;
  readonly key: string;
  readonly value: string;
  readonly options?: OperationOptions;
}

export class ClientHistoryBuilder<S extends EventSink> {
  /** The id of the last event. */
  id = 0;
  private now = 0;
  private requests = 0;

  constructor(readonly sink: S) {}

  /** Sets the tick of subsequent events. */
  at(tick: number): this {
    this.now = tick;
    return this;
  }

  /** Invokes an operation. Client 0 stands for a scripted operation. */
  begins(operation: OperationName, key: string, value = '', client = 1): InvokedOperation {
    const begun = { client, request: ++this.requests, operation, key, value };
    this.emit(client > 0 ? 'asked' : 'invoked', begun);
    return begun;
  }

  /** Completes an operation. For a read, `value` is the result. */
  ends(begun: InvokedOperation, outcome: Outcome = 'ok', value = begun.value): this {
    const kind = begun.client > 0 ? 'answered' : 'completed';
    const isMissing = begun.operation === 'read' && outcome === 'fail';
    return this.emit(kind, { ...begun, value, outcome, reason: isMissing ? 'no such key' : '' });
  }

  /** Emits a node event that is not visible to clients. */
  does(kind: string, node: number, data?: unknown): this {
    return this.emit(kind, data, node);
  }

  /** Invokes a put with a TTL. */
  puts(key: string, value: string, ttlTicks: number, client = 1): InvokedOperation {
    const options = { quorum: 0, ttlTicks, seen: 0, version: NO_VERSION };
    const begun = { client, request: ++this.requests, operation: 'put', key, value } as const;
    this.emit(client > 0 ? 'asked' : 'invoked', { ...begun, options });
    return begun;
  }

  /** Emits an update that starts at tick `from` and completes at tick `to`. */
  writes(from: number, to: number, key: string, value: string, outcome: Outcome = 'ok'): this {
    const write = this.at(from).begins('update', key, value);
    return this.at(to).ends(write, outcome);
  }

  deletes(from: number, to: number, key: string, outcome: Outcome = 'ok'): this {
    const write = this.at(from).begins('delete', key);
    return this.at(to).ends(write, outcome);
  }

  /** Emits a complete read. An undefined `value` means that the key was not found. */
  reads(from: number, to: number, key: string, value: string | undefined): this {
    const read = this.at(from).begins('read', key);
    return this.at(to).ends(read, value === undefined ? 'fail' : 'ok', value ?? '');
  }

  private emit(kind: string, data: unknown, node = 1): this {
    this.id++;
    if (this.sink.kinds.includes(kind as EventName)) {
      const numbers = { a: 0, b: 0, c: 0 };
      this.sink.on(
        createView({ id: this.id, time: this.now, node, kind, cause: 0, ...numbers, data }),
      );
    }
    return this;
  }
}
