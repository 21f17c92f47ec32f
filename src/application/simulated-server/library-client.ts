/** A simulated application that uses the client library: a `ClusterClient` and its `ClientHost`. */

import { type Address, clientNumber, nodeName, parseAddress } from '../../host/base/address';
import type { CacheOptions } from '../../node/client/cache/cache-options';
import { answeredEvent, askedEvent, withoutCondition } from '../../node/client/client-events';
import type {
  ClientRequestMessage,
  NodeReplyMessage,
} from '../../hash-table/messages/client-messages';
import type { Failover } from '../../node/client/client-ring';
import { CALL_TIMEOUT_TICKS, ClusterClient } from '../../node/client/cluster-client';
import { CONNECTION_CLOSED } from '../../node/client/retry-loop';
import { firstCacheRequestOf } from '../../hash-table/messages/request-numbers';
import { addressOf, type Contact, parseContact } from '../../host/base/contact';
import type { Host, Reactor, TimerKind } from '../../host/host';
import type { Message } from '../../host/base/message';
import { commandOfClient, responseTo } from './client-commands';
import type { Operation } from '../../hash-table/messages/store-messages';
import { type ActionTimer, runOn } from './action-timer';
import type { Command, Done } from '../../hash-table/requests/command';
import { TransactionSessions } from './transaction-sessions';
import { recordEvent } from '../../host/base/events';

/** The number of keys per page of a scan. */
const SCAN_COUNT = 1000;

/**
 * A message together with the port of the node that sends or receives it, because the simulated
 * network addresses only machines.
 */
export type WithPort<T> = T & { readonly port: number };

export class LibraryClient implements Reactor {
  private client: ClusterClient;
  private nextRequest: number;
  private readonly sessions: TransactionSessions;

  /** @param seeds returns the current addresses of the seed nodes, as a DNS name would */
  constructor(
    private readonly host: Host,
    private readonly seeds: () => readonly Contact[],
    private readonly isAtomic: boolean,
    private readonly failover: Failover,
    private readonly cache?: CacheOptions,
  ) {
    this.sessions = new TransactionSessions(host);
    this.nextRequest = firstCacheRequestOf(host.boot);
    this.client = this.createClient();
  }

  private createClient(): ClusterClient {
    const { host, seeds, cache } = this;
    const client: ClusterClient = new ClusterClient(
      {
        knobs: host.knobs,
        monotonicNow: host.monotonicNow.bind(host),
        wallNow: host.wallNow.bind(host),
        setTimer: host.setTimer.bind(host),
        cancel: host.cancel.bind(host),
        seeds: () => seeds().map(addressOf),
        send: (node, message) => {
          const { host: name, port } = parseContact(node);
          const packet: WithPort<ClientRequestMessage> = { ...message, port };
          if (client === this.client) host.send(parseAddress(name)!, packet);
        },
        onRing: () => undefined,
        nextRequest: () => this.nextRequest++,
        record: (event) => {
          if (!('from' in event)) host.record(event);
          else recordEvent(host, { ...event, from: parseAddress(parseContact(event.from).host)! });
        },
      },
      clientNumber(host.self),
      cache,
      this.failover,
    );
    return client;
  }

  start(): void {
    this.client.start();
  }

  leave(): void {
    return;
  }

  onCommand(command: Message): void {
    if (command.kind !== 'operation') return;
    const operation = this.isAtomic
      ? (command as Operation)
      : withoutCondition(command as Operation);
    this.host.record(askedEvent(operation));
    const { client } = this;
    const submit = (sent: Command, ended: Done) => {
      client.submit(operation.request, sent, CALL_TIMEOUT_TICKS, ended);
    };
    const done: Done = (result) => {
      this.host.record(answeredEvent(operation, responseTo(operation, result)));
      if (result.reason !== 'wrong cluster' || client !== this.client) return;
      // Follow the error's advice, so that the rest of the run tests the new cluster.
      this.client = this.createClient();
      this.start();
    };
    if (!this.sessions.begin(operation, submit, done)) submit(commandOfClient(operation), done);
  }

  onMessage(from: Address, message: Message): boolean {
    const reply = message as WithPort<NodeReplyMessage>;
    this.client.onMessage(addressOf({ host: nodeName(from), port: reply.port }), reply);
    return true;
  }

  onTimer(kind: TimerKind | ActionTimer, data: number): void {
    if ('fire' in kind) kind.fire();
    else this.client.onTimer(kind, data);
  }

  /** Reports to the library, after a delay, that its connection to a node has closed. */
  onClosed(node: Contact, delay: number): void {
    runOn(this.host, delay, CONNECTION_CLOSED, () => {
      this.client.onDisconnected(addressOf(node));
    });
  }

  /** Requests the first page of a scan, which needs the same nodes as any other page. */
  scan(request: number): void {
    const { host, client } = this;
    runOn(host, 0, 'scan', () => {
      const startedAt = host.monotonicNow();
      const call = { operation: 'scan', from: 0, count: SCAN_COUNT } as const;
      client.submit(request, call, CALL_TIMEOUT_TICKS, ({ outcome, reason }) => {
        const error = outcome === 'ok' ? '' : reason || 'timeout';
        recordEvent(host, {
          kind: 'scanned',
          ticks: host.monotonicNow() - startedAt,
          error,
        });
      });
    });
  }

  onDisk(): void {
    return;
  }

  inspect(): unknown {
    return { owners: this.client.owners(), cache: this.client.cache?.stats() };
  }
}
