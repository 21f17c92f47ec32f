/**
 * The reactor that a simulated machine runs under the production preset: a simulated `serve`
 * process.
 */

import { type Address, nodeName } from '../../host/base/address';
import type {
  ClientRequestMessage,
  NodeReplyMessage,
} from '../../hash-table/messages/client-messages';
import type { ActiveNode } from '../../node/cluster/active-node';
import { findDiskProblem, findHealthProblem } from '../../node/cluster/health';
import type { DiskResult, DiskToken, Host, Reactor, TimerKind } from '../../host/host';
import type { Message } from '../../host/base/message';
import { isSegment, type Segment } from '../../host/base/segment';
import type { ClientOperation } from '../../node/client/client-events';
import type { RedisOptions } from '../../node/redis/redis-service';
import { Envelope } from '../../simulation/envelope';
import type { ActionTimer } from './action-timer';
import { commandOfClient, responseTo } from './client-commands';
import { type AppNetwork, RedisPort } from './redis-port';
import type { Clone } from './clone';
import type { WithPort } from './library-client';
import type { Packet, SimulatedProcess } from './simulated-process';
import {
  AdmissionControl,
  type AdmissionOptions,
} from '../../node/cluster/client-service/admission-control';
import {
  commandOperation,
  stepOperation,
} from '../../node/cluster/client-service/client-operations';
import {
  ConnectionQueue,
  type Rejection,
} from '../../node/cluster/client-service/connection-queue';
import { failure } from '../../hash-table/requests/command';

/** Tells another host that a server has closed their connection, or has refused a new one. */
export interface Resets {
  close(server: Address, other: Address): void;
  refuse(server: Address, other: Address): void;
}

export class ServerReactor implements Reactor {
  clone: Clone | undefined;
  private readonly admission: AdmissionControl;
  private readonly connections = new Map<Address, ConnectionQueue>();
  /** Each attempt of a client is an object of its own, and a duplicate is the same object. */
  private readonly received = new WeakSet<ClientOperation | ClientRequestMessage>();
  private redisPort: RedisPort | undefined;
  private isDrained = false;
  /** Ends the process. Set once it has begun to stop. */
  private exit: (() => void) | undefined;

  constructor(
    readonly host: Host,
    readonly main: SimulatedProcess,
    private readonly limits: Omit<AdmissionOptions, 'now'>,
    private readonly redisOptions: RedisOptions = {},
    private readonly resets?: Resets,
    private readonly appNetwork?: AppNetwork,
  ) {
    this.admission = new AdmissionControl({ now: () => host.monotonicNow(), ...limits });
  }

  get active(): ActiveNode | undefined {
    return this.main.node.active;
  }

  start(): void {
    this.main.start();
  }

  leave(): void {
    // A process that is stopped remains a member of its cluster.
    if (this.exit === undefined) this.active?.node.leave();
  }

  /**
   * Handles SIGTERM: accepts no more client requests, and calls `exit` once the node has drained and
   * those in progress are answered.
   */
  stop(exit: () => void): void {
    if (this.exit !== undefined) return;
    const { isServing } = this;
    this.exit = exit;
    this.redisPort?.end();
    for (const client of this.connections.keys()) this.closeIfIdle(client);
    if (!isServing) exit();
    else
      this.main.requests.execute('drain', undefined, () => {
        this.isDrained = true;
        this.exitIfIdle();
      });
  }

  /** Handles the reset of a client's connection. */
  onClientClosed(client: Address): void {
    this.connections.get(client)?.cancel();
    this.connections.delete(client);
  }

  onMessage(from: Address, message: Message): boolean {
    if (message instanceof Envelope) {
      this.main.onPacket(from, message as Packet);
      this.clone?.run((clone) => {
        clone.onPacket(from, message as Packet);
      });
    } else if (isSegment(message)) this.onSegment(from, message);
    else if (message.kind === 'operation') this.onClientRequest(from, message as ClientOperation);
    else this.onLibraryRequest(from, message as WithPort<ClientRequestMessage>);
    return true;
  }

  onTimer(kind: TimerKind | ActionTimer, data: number): void {
    if ('fire' in kind) kind.fire();
    else this.main.onTimer(kind, data);
  }

  onDisk(token: DiskToken, result: DiskResult): void {
    this.main.node.handle({ kind: 'disk', token, result });
  }

  /**
   * Passes a scripted command directly to the node. Scripted operations name their coordinator, so
   * they bypass the request router.
   */
  onCommand(command: Message): void {
    this.active?.node.onCommand(command);
  }

  inspect(): unknown {
    return this.active?.node.inspect() ?? { members: [] };
  }

  status(): unknown {
    return this.active?.status() ?? { members: [] };
  }

  /** What `/healthz` would say, or undefined if the node is healthy. */
  healthProblem(): string | undefined {
    const { queries } = this.main.node;
    if (this.exit !== undefined) return 'shutting down';
    if (queries === undefined) return 'starting';
    const name = nodeName(this.host.self);
    return findDiskProblem(queries) ?? findHealthProblem(name, queries.status());
  }

  get isServing(): boolean {
    return this.exit === undefined && this.active?.store.status().isRecovered === true;
  }

  /** Whether admission control or a connection holds anything on behalf of an operation. */
  get holdsSlots(): boolean {
    const { small, large } = this.admission;
    const redis = this.redisPort?.service.admission;
    const lanes = redis === undefined ? [small, large] : [small, large, redis.small, redis.large];
    return [...lanes, ...this.connections.values()].some(({ isIdle }) => !isIdle);
  }

  private exitIfIdle(): void {
    if (
      this.isDrained &&
      this.redisPort?.isIdle !== false &&
      [...this.connections.values()].every(({ isEmpty }) => isEmpty)
    )
      this.exit!();
  }

  /** A server that is stopping closes each connection once it has answered its requests. */
  private closeIfIdle(client: Address): void {
    if (this.exit !== undefined && this.isIdle(client)) this.resets?.close(this.host.self, client);
  }

  /** Returns whether the server accepts a client's request. It does not while it starts or stops. */
  private admit(client: Address): boolean {
    const { isServing } = this;
    if (!isServing && this.isIdle(client)) this.resets?.refuse(this.host.self, client);
    return isServing;
  }

  private isIdle(client: Address): boolean {
    return this.connections.get(client)?.isEmpty !== false;
  }

  private connectionOf(client: Address): ConnectionQueue {
    const onEmpty = () => {
      this.closeIfIdle(client);
      this.exitIfIdle();
    };
    return this.connections.getOrInsertComputed(
      client,
      () => new ConnectionQueue(this.admission, onEmpty),
    );
  }

  /** Serves the connections of apps. */
  private onSegment(from: Address, segment: Segment): void {
    const { host, main } = this;
    this.redisPort ??= new RedisPort(
      host,
      this.appNetwork!,
      main.requests,
      { ...this.redisOptions, admission: this.limits },
      this.exitIfIdle.bind(this),
    );
    if (segment.type === 'connect' && this.isServing) this.redisPort.listen(main.port);
    this.redisPort.receive(from, segment);
  }

  private onLibraryRequest(from: Address, request: WithPort<ClientRequestMessage>): void {
    const { host, main } = this;
    if (request.port !== main.port || !this.admit(from) || this.isDuplicate(request)) return;
    const execute = (message: ClientRequestMessage, done: (reply: NodeReplyMessage) => void) =>
      this.main.requests.execute('library', message, done);
    const send = (reply: NodeReplyMessage) => {
      const packet: WithPort<NodeReplyMessage> = { ...reply, port: main.port };
      host.send(from, packet);
    };
    if (request.kind === 'clientWatch' || request.kind === 'clientRingRequest')
      execute(request, send);
    else this.connectionOf(from).submit(stepOperation(request, execute), send);
  }

  private onClientRequest(from: Address, operation: ClientOperation): void {
    if (!this.admit(from) || this.isDuplicate(operation)) return;
    const queued = commandOperation(commandOfClient(operation), (command, done) =>
      this.main.requests.execute('submit', command, done),
    );
    // A simulated client stands for many connections, so only its pipelined commands keep their order.
    const key = operation.isPipelined === true ? operation.key : undefined;
    // The request may be a retry, so rejecting it does not show that it had no effect.
    const rejected = (reason: Rejection) => failure('unknown', reason);
    this.connectionOf(from).submit({ ...queued, key, rejected }, (result) => {
      // Unlike `clock skew`, this reason makes a plain client try another node.
      const reason = result.reason === 'clock skew' ? 'clock ahead' : result.reason;
      this.host.send(from, responseTo(operation, { ...result, reason }));
    });
  }

  /** The simulated network can deliver one request twice, which TCP cannot. */
  private isDuplicate(request: ClientOperation | ClientRequestMessage): boolean {
    if (this.received.has(request)) return true;
    this.received.add(request);
    return false;
  }
}
