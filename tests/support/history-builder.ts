/** Builds event histories by hand and feeds them to an event sink. */

import { compareVersions, NO_VERSION } from '../../src/hash-table/data/record';
import type { Version } from '../../src/host/stored-record';
import type { OperationName, Reason } from '../../src/hash-table/messages/store-messages';
import type { Outcome } from '../../src/hash-table/messages/store-events';
import { type EventSink, type EventName, createView } from '../../src/host/base/events';

/** An operation of the history's only client. */
export interface ScriptedOperation {
  readonly operation: OperationName;
  readonly request: number;
  readonly key: string;
  readonly value: string;
  /** The version that a write stores. Later invocations have higher versions. */
  readonly version: Version;
}

/** Emits events in order. The sink receives only the kinds that it subscribes to. */
export class HistoryBuilder<S extends EventSink> {
  /** The id of the last event. */
  id = 0;
  now = 0;
  private requests = 0;
  private readonly boots = new Map<number, number>();
  private readonly storages = new Map<number, number>();
  /** The newest version that a node has stored, by node and key. */
  private readonly held = new Map<string, Version>();

  constructor(readonly sink: S) {}

  /** Sets the tick of subsequent events. */
  at(tick: number): this {
    this.now = tick;
    return this;
  }

  starts(...nodes: number[]): this {
    for (const node of nodes) {
      const boot = (this.boots.get(node) ?? 0) + 1;
      this.boots.set(node, boot);
      this.emit('started', node, undefined, boot, this.storageOf(node));
      this.joins(node, node);
    }
    return this;
  }

  /** Starts nodes now and adds them to each other's views one tick later. */
  startsTogether(...nodes: number[]): this {
    this.starts(...nodes);
    this.now++;
    for (const node of nodes) this.joins(node, ...nodes.filter((other) => other !== node));
    return this;
  }

  crashes(...nodes: number[]): this {
    for (const node of nodes) this.emit('crashed', node, undefined, this.boots.get(node) ?? 0);
    return this;
  }

  pauses(node: number): this {
    this.emit('paused', node, undefined, this.boots.get(node) ?? 0);
    return this;
  }

  resumes(node: number): this {
    this.emit('resumed', node, undefined, this.boots.get(node) ?? 0);
    return this;
  }

  /** Destroys the storage of a node that is down. */
  wipes(node: number): this {
    this.storages.set(node, this.storageOf(node) + 1);
    return this;
  }

  /** Shuts nodes down gracefully. */
  leaves(...nodes: number[]): this {
    for (const node of nodes) this.emit('stopped', node, undefined, this.boots.get(node) ?? 0);
    return this;
  }

  suspects(node: number, member: number): this {
    return this.emit('suspected', node, { kind: 'suspected', member });
  }

  /** Adds members to a node's view. */
  joins(node: number, ...members: number[]): this {
    for (const member of members) this.member('joined', node, member, this.boots.get(member) ?? 1);
    return this;
  }

  /** A node learns the members' new incarnations. */
  hearsOfReturn(node: number, ...members: number[]): this {
    for (const member of members) {
      this.member('returned', node, member, this.boots.get(member) ?? 1);
    }
    return this;
  }

  removes(node: number, ...members: number[]): this {
    for (const member of members) this.member('removed', node, member, 1);
    return this;
  }

  /** Several nodes remove one member. */
  removedBy(member: number, ...nodes: number[]): this {
    for (const node of nodes) this.removes(node, member);
    return this;
  }

  /** Invokes an operation on a coordinator. */
  invokes(
    node: number,
    operation: OperationName,
    key: string,
    value = '',
    ttlTicks = 0,
  ): ScriptedOperation {
    const request = ++this.requests;
    const version = { timestamp: this.now, storageId: this.storageOf(node), counter: request };
    const asked = { operation, request, key, value };
    const options = { quorum: 0, ttlTicks, seen: 0, version: NO_VERSION };
    const beside = ttlTicks === 0 ? {} : { options };
    this.emit('invoked', node, { kind: 'invoked', client: 0, ...asked, ...beside });
    return { ...asked, version };
  }

  /** Replicas apply an operation, or reject it if `outcome` is not `ok`. */
  serves(asked: ScriptedOperation, nodes: readonly number[], outcome: Outcome = 'ok'): this {
    for (const node of nodes) {
      if (outcome === 'ok' && asked.operation !== 'read')
        this.store(node, asked.key, asked.version);
      const version = this.versionAt(node, asked.key);
      const end = { outcome, reason: reasonOf(asked, outcome), version };
      this.emit('served', node, { kind: 'served', client: 0, ...asked, ...end });
    }
    return this;
  }

  completes(node: number, asked: ScriptedOperation, outcome: Outcome = 'ok'): this {
    const version = outcome === 'ok' ? asked.version : NO_VERSION;
    const end = { outcome, reason: reasonOf(asked, outcome), version };
    return this.emit('completed', node, { kind: 'completed', client: 0, ...asked, ...end });
  }

  /** Emits a complete operation: replicas apply it after one tick, and it completes after two. */
  operates(
    ...[node, operation, key, replicas]: [number, OperationName, string, readonly number[]]
  ): this {
    return this.operatesFor(0, node, operation, key, replicas);
  }

  /** Like `operates`, with a TTL in ticks. 0 means no expiry. */
  operatesFor(
    ...[ttlTicks, node, operation, key, replicas]: [
      number,
      number,
      OperationName,
      string,
      readonly number[],
    ]
  ): this {
    const asked = this.invokes(node, operation, key, 'v', ttlTicks);
    this.now++;
    this.serves(asked, replicas);
    this.now++;
    return this.completes(node, asked);
  }

  copies(node: number, key: string, from: number): this {
    this.store(node, key, this.versionAt(from, key));
    const version = this.versionAt(node, key);
    return this.emit('copied', node, { kind: 'copied', key, from, version });
  }

  handsOff(node: number, key: string): this {
    this.held.delete(`${node} ${key}`);
    return this.emit('handedOff', node, { kind: 'handedOff', key });
  }

  /** A node purges its tombstone for a key. */
  purges(node: number, key: string): this {
    const version = this.versionAt(node, key);
    this.held.delete(`${node} ${key}`);
    return this.emit('purged', node, { kind: 'purged', key, version });
  }

  /** Emits a fault that changes a node's clock. */
  changes(node: number): this {
    return this.emit('changed', node, { step: 'clock', fault: 'clock' });
  }

  private member(kind: string, node: number, member: number, incarnation: number): void {
    this.emit(kind, node, { kind, member, incarnation });
  }

  private storageOf(node: number): number {
    return this.storages.get(node) ?? node * 100;
  }

  private versionAt(node: number, key: string): Version {
    return this.held.get(`${node} ${key}`) ?? NO_VERSION;
  }

  private store(node: number, key: string, version: Version): void {
    if (compareVersions(version, this.versionAt(node, key)) <= 0) return;
    this.held.set(`${node} ${key}`, version);
  }

  private emit(kind: string, node: number, data: unknown, a = 0, b = 0): this {
    this.id++;
    if (this.sink.kinds.includes(kind as EventName)) {
      this.sink.on(
        createView({ id: this.id, time: this.now, node, kind, cause: 0, a, b, c: 0, data }),
      );
    }
    return this;
  }
}

/** Returns the usual reason for an outcome, assuming that a failure is due to the key's state. */
function reasonOf({ operation }: ScriptedOperation, outcome: Outcome): Reason {
  if (outcome === 'ok') return '';
  if (outcome === 'unknown') return 'no quorum';
  return operation === 'create' ? 'exists' : 'no such key';
}
