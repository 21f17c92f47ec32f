/** Runs a `ClusterClient` with real timers and connections, for the client library and the proxy. */

import { randomInt } from 'node:crypto';
import { InFlightMap } from '../../host/base/in-flight-map';
import { CLIENTS_MAX } from '../../host/base/address';
import type { CacheOptions } from '../../node/client/cache/cache-options';
import type { ClientRequestMessage } from '../../hash-table/messages/client-messages';
import {
  type CallResult,
  type ClientCall,
  type ClientHost,
  ClusterClient,
} from '../../node/client/cluster-client';
import { parseContact } from '../../host/base/contact';
import type { TimerId, TimerKind } from '../../host/host';
import { NodeConnection, type NodeCredentials } from './node-connection';

export interface SocketHostOptions extends NodeCredentials {
  /** Returns the `host:port` addresses to contact first; at least one. */
  readonly seeds: () => readonly string[];
  /** Called when a node fails or responds to a ring request. `problem` is undefined if it works. */
  readonly onNodeStatus: (node: string, problem: string | undefined) => void;
  readonly cache?: CacheOptions | undefined;
}

export class SocketHost implements ClientHost {
  readonly client: ClusterClient;
  /**
   * Nodes detect a retry by its client id and request number. Clients cannot coordinate these, so
   * both start at random values, 62 bits in all.
   */
  private lastRequest = randomInt(2 ** 20) * 2 ** 32 + randomInt(2 ** 32);
  private readonly connections = new Map<string, NodeConnection>();
  private readonly timers = new InFlightMap<TimerId, NodeJS.Timeout>();
  private lastTimer = 0;

  constructor(private readonly options: SocketHostOptions) {
    this.client = new ClusterClient(this, 1 + randomInt(CLIENTS_MAX), options.cache);
    this.client.start();
  }

  /** Starts a call and returns its request number. Never calls `done` synchronously. */
  submit(call: ClientCall, timeoutMs: number, done: (result: CallResult) => void): number {
    const request = this.nextRequest();
    let isSynchronous = true;
    this.client.submit(request, call, timeoutMs, (result) => {
      // A microtask would let a loop of cache hits starve the sockets that carry invalidations.
      if (isSynchronous) setImmediate(done, result);
      else done(result);
    });
    isSynchronous = false;
    return request;
  }

  /** Abandons the calls in progress and closes all connections. Nothing may be submitted later. */
  close(): void {
    this.client.abandon();
    for (const timer of this.timers.values()) clearTimeout(timer);
    for (const connection of this.connections.values()) connection.close();
  }

  nextRequest(): number {
    return ++this.lastRequest;
  }

  seeds(): readonly string[] {
    return this.options.seeds();
  }

  send(node: string, message: ClientRequestMessage): void {
    (this.connections.get(node) ?? this.connect(node)).send(message);
  }

  onRing(node: string, isForeign: boolean): void {
    const problem = 'the node belongs to a different cluster, which only a new client can use';
    this.options.onNodeStatus(node, isForeign ? problem : undefined);
  }

  monotonicNow(): number {
    return performance.now();
  }

  wallNow(): number {
    return Date.now();
  }

  setTimer(delay: number, kind: TimerKind, data = 0): TimerId {
    const timer = ++this.lastTimer;
    this.timers.set(timer, setTimeout(this.fire, delay, timer, kind, data));
    return timer;
  }

  cancel(timer: TimerId): void {
    clearTimeout(this.timers.get(timer));
    this.timers.delete(timer);
  }

  private readonly fire = (timer: TimerId, kind: TimerKind, data: number): void => {
    this.timers.delete(timer);
    this.client.onTimer(kind, data);
  };

  private connect(node: string): NodeConnection {
    const connection = new NodeConnection(parseContact(node), this.options, {
      message: (message) => {
        this.client.onMessage(node, message);
      },
      failed: (problem) => {
        this.connections.delete(node);
        this.client.onDisconnected(node);
        this.options.onNodeStatus(node, problem);
      },
    });
    this.connections.set(node, connection);
    return connection;
  }
}
