/**
 * Builds histories of replica, coordinator and client events by hand. A version is given as its
 * timestamp, and 0 means no version.
 */

import type { Version } from '../../../src/host/stored-record';
import type { Outcome } from '../../../src/hash-table/messages/store-events';
import type {
  OperationName,
  OperationOptions,
  Reason,
} from '../../../src/hash-table/messages/store-messages';
import { type EventSink, type EventName, createView } from '../../../src/host/base/events';

export interface Request {
  readonly client: number;
  readonly request: number;
  readonly operation: OperationName;
  readonly key: string;
  readonly value: string;
  readonly options?: OperationOptions;
}

/** The result of an operation on a coordinator or a replica. The defaults describe a success. */
interface End {
  readonly outcome?: Outcome;
  readonly reason?: Reason;
  readonly value?: string;
  readonly version?: number;
  readonly replaced?: readonly string[];
}

export function versionOf(timestamp: number): Version {
  const id = Math.min(1, timestamp);
  return { timestamp, storageId: id, counter: id };
}

export class StoreHistory<S extends EventSink> {
  /** The id of the last event. */
  id = 0;
  private now = 0;
  private requests = 0;

  /** @param first an optional sink that receives each event before `sink` */
  constructor(
    readonly sink: S,
    private readonly first?: EventSink,
  ) {}

  at(tick: number): this {
    this.now = tick;
    return this;
  }

  /** Starts nodes. Pass `storage` to start them on a different disk. */
  starts(nodes: readonly number[], storage?: number): this {
    for (const node of nodes) this.emit('started', node, undefined, storage ?? node);
    return this;
  }

  /** Creates a request. Client 0 stands for a scripted operation. */
  createRequest(
    client: number,
    operation: OperationName,
    key: string,
    value = '',
    quorum = 0,
  ): Request {
    const options = { quorum, ttlTicks: 0, seen: 0, version: versionOf(0) };
    const request = { client, request: ++this.requests, operation, key, value };
    return quorum === 0 ? request : { ...request, options };
  }

  asks(request: Request): this {
    return this.emit('asked', 1, request);
  }

  invokes(node: number, request: Request): this {
    return this.emit('invoked', node, request);
  }

  serves(nodes: readonly number[], request: Request, end: End): this {
    for (const node of nodes) this.emit('served', node, ended(request, end));
    return this;
  }

  completes(node: number, request: Request, end: End): this {
    return this.emit('completed', node, ended(request, end));
  }

  answers(request: Request, end: End = {}): this {
    const { outcome = 'ok', value = request.value } = end;
    return this.emit('answered', 1, { ...request, outcome, reason: reasonOf(request, end), value });
  }

  /** Emits a complete scripted operation coordinated by n1, without replica events. */
  does(operation: OperationName, key: string, version: number, value = `v${version}`): this {
    const request = this.createRequest(0, operation, key, operation === 'read' ? '' : value);
    const outcome = operation === 'read' && value === '' ? 'fail' : 'ok';
    return this.invokes(1, request).completes(1, request, { version, value, outcome });
  }

  /** A node purges a tombstone. */
  purges(node: number, key: string, version: number): this {
    return this.emit('purged', node, { key, version: versionOf(version) });
  }

  copies(node: number, key: string, version: number): this {
    return this.emit('copied', node, { key, from: 9, version: versionOf(version) });
  }

  /** A node replays its WAL and recovers the given versions. */
  replaysWal(node: number, found: Readonly<Record<string, number>>): this {
    const entries = Object.entries(found);
    this.emit('recovered', node, { records: entries.length });
    for (const [key, version] of entries) {
      this.emit('recalled', node, { key, version: versionOf(version) });
    }
    return this;
  }

  emit(kind: string, node: number, data?: object, b = 0): this {
    this.id++;
    const told = data === undefined ? undefined : { ...data, kind };
    const numbers = { a: 0, b, c: 0 };
    for (const sink of [this.first, this.sink]) {
      if (sink?.kinds.includes(kind as EventName) !== true) continue;
      sink.on(
        createView({ id: this.id, time: this.now, node, kind, cause: 0, ...numbers, data: told }),
      );
    }
    return this;
  }
}

function reasonOf({ operation }: Request, { outcome, reason }: End) {
  return reason ?? (operation === 'read' && outcome === 'fail' ? 'no such key' : '');
}

function ended(request: Request, end: End): object {
  const reason = reasonOf(request, end);
  const { outcome = 'ok', value = request.value, version = 0, replaced } = end;
  const beside = replaced === undefined ? {} : { replaced };
  return { ...request, outcome, reason, value, version: versionOf(version), ...beside };
}
