/**
 * Runs a real node until it stops or restarts. Owns the node's TCP listener, its `Host` and, once
 * the WAL is replayed, its client services.
 */

import type { Socket } from 'node:net';
import type { NodeBoundary } from '../node/cluster/boundary';
import type { PeerFailedEvent, StartupEvent } from '../node/cluster/cluster-events';
import { withZone } from '../node/cluster/node-zone';
import { findDiskProblem, findStopProblem, type StopProblem } from '../node/cluster/health';
import { ClusterNode } from '../node/cluster/cluster-node';
import type { StoredIdentity } from '../node/cluster/identity';
import { contactOf } from '../host/base/contact';
import type { RecordedEvent } from '../host/base/message';
import { ClientServices } from './client-services';
import { maxClientConnections } from './net/connection-limit';
import type { DirectoryGuard } from './host/directory-guard';
import { runtimeOptions } from './config/settings';
import { NodeListener } from './net/listener';
import { type SessionExit, MachineHost } from './host/machine-host';
import { RecordingWriter } from './host/recording-writer';
import { withNodeIds } from './admin/node-ids';
import { ClusterSecret } from './net/cluster-secret';
import type { PasswordKeys } from './net/password-keys';
import type { ServeOptions } from './config/serve-options';
import type { GrpcServer } from './grpc/grpc-server';
import type { Metrics } from './metrics/metrics';
import { servingNode } from './serving-node';

const RECOVERY_POLL_MS = 10;

export interface NodeServerCallbacks {
  ready(services: ClientServices): void;
  exited(exit: SessionExit): void;
}

export class NodeServer {
  private readonly authentication: PasswordKeys | ClusterSecret | undefined;
  private readonly host: MachineHost;
  private readonly node: NodeBoundary;
  private readonly recording: RecordingWriter | undefined;
  private readonly tcpListener: NodeListener;
  private readonly collector: Metrics | undefined;
  /** Clients that connected before the node was ready. The listener bounds their number and age. */
  private readonly earlyClients = new Map<Socket, () => void>();
  private services: ClientServices | undefined;
  private grpc: GrpcServer | undefined;
  private recoveryPoll: NodeJS.Timeout | undefined;
  /** Ends the wait for a drain. Undefined until a drain begins. */
  private endDrain: (() => void) | undefined;
  private hasExited = false;
  private startupStep = 'starting';

  constructor(
    private readonly options: ServeOptions,
    private readonly callbacks: NodeServerCallbacks,
    passwordKeys: PasswordKeys | undefined,
    guard: DirectoryGuard,
  ) {
    const { id, join, bootstrapExpect, isSpare = false, settings, secret, certificates } = options;
    this.collector = options.createMetrics?.();
    const hasPassword = options.password !== undefined;
    this.authentication =
      secret === undefined ? passwordKeys : new ClusterSecret(secret, hasPassword);
    this.host = new MachineHost({
      guard,
      credentials: { authentication: this.authentication, certificates },
      onIdentity: (identity) => this.authentication?.observe(identity),
      lookup: options.lookup,
      scripting: settings.redis?.scripting,
      onLuaFailure: (reason) => {
        const text = `scripts will fail until a restart, because the Lua engine cannot be loaded: ${reason}`;
        options.onNotice?.('luaFailed', text);
      },
      record: (event) => {
        this.onEvent(event);
      },
      exited: (exit) => {
        this.hasExited = true;
        this.endDrain?.();
        this.services?.disconnect();
        this.grpc?.disconnect();
        callbacks.exited(exit);
      },
    });
    const nodeOptions = {
      id,
      address: contactOf(options.advertise ?? options),
      join,
      bootstrapExpect,
      isSpare,
      ...withZone(options.zone),
      settings: { ...settings, store: { ...settings.store!, ...runtimeOptions(settings) } },
    };
    this.recording =
      options.record &&
      new RecordingWriter(this.host, nodeOptions, options.record, options.version ?? '');
    this.node = this.recording?.node ?? new ClusterNode(this.host, nodeOptions);
    this.tcpListener = new NodeListener({
      certificates,
      hasPassword,
      pendingMax: maxClientConnections(),
      onPeer: (socket, onAccepted) => {
        this.host.peers.accept(socket, onAccepted);
      },
      onClient: (socket, onAccepted) => {
        this.acceptClient(socket, onAccepted);
      },
    });
  }

  /**
   * Starts listening and starts the node.
   * @throws InputError if the port is unavailable
   */
  async open(stored: StoredIdentity | undefined): Promise<void> {
    this.authentication?.observe(stored);
    await this.tcpListener.open(this.options);
    try {
      await this.openGrpc();
    } catch (error) {
      await this.tcpListener.close();
      throw error;
    }
    this.recoveryPoll = setInterval(() => {
      this.serveIfRecovered();
    }, RECOVERY_POLL_MS);
    this.recording?.open();
    this.host.run(this.node, stored);
  }

  healthProblem(): string | undefined {
    const stall = findDiskProblem(this.node.queries);
    if (stall !== undefined) return stall;
    if (this.services !== undefined) return this.services.healthProblem();
    return this.node.queries === undefined ? this.startupStep : 'replaying the WAL';
  }

  healthWarning(): string | undefined {
    return this.services?.healthWarning();
  }

  stopProblem(): StopProblem | undefined {
    return findStopProblem(this.node.queries);
  }

  metrics(): Promise<string> | undefined {
    const snapshot = this.services?.metricsSnapshot(this.host.peers.traffic);
    return snapshot && this.collector?.render(snapshot, this.host.disk.table?.status());
  }

  watermark(): Uint8Array | undefined {
    return this.node.queries?.watermark();
  }

  async close(): Promise<void> {
    clearInterval(this.recoveryPoll);
    const closed = this.tcpListener.close();
    await Promise.all([this.drain(), this.services?.close(), this.grpc?.close()]);
    await Promise.all([this.host.close(), this.recording?.close()]);
    await closed;
  }

  private async drain(): Promise<void> {
    if (this.hasExited || this.services === undefined) return;
    await new Promise<void>((resolve) => {
      this.endDrain = resolve;
      this.host.requests.execute('drain', undefined, resolve);
    });
  }

  private async openGrpc(): Promise<void> {
    const { grpc } = this.options;
    if (grpc === undefined) return;
    const { GrpcServer } = await import('./grpc/grpc-server.js');
    this.grpc = new GrpcServer(
      { ...this.options, ...grpc },
      { services: () => this.services, isHealthy: () => this.healthProblem() === undefined },
    );
    await this.grpc.open();
  }

  private serveIfRecovered(): void {
    const { queries } = this.node;
    if (queries?.status().store?.isRecovered !== true) return;
    clearInterval(this.recoveryPoll);
    const node = servingNode(queries, this.host.requests);
    this.services = new ClientServices(node, this.options, this.collector, this.recording);
    for (const [socket, onAccepted] of this.earlyClients) this.acceptClient(socket, onAccepted);
    this.earlyClients.clear();
    this.grpc?.updateHealth();
    this.callbacks.ready(this.services);
  }

  private acceptClient(socket: Socket, onAccepted: () => void): void {
    if (this.services === undefined) {
      this.earlyClients.set(socket, onAccepted);
      socket.once('close', () => this.earlyClients.delete(socket));
    } else if (!socket.destroyed) {
      onAccepted();
      this.services.accept(socket);
    }
  }

  private onEvent(event: RecordedEvent): void {
    const { kind } = event;
    this.collector?.countEvent(kind);
    if (kind === 'startup') this.startupStep = (event as StartupEvent).text;
    if (kind === 'peerFailed') {
      const { address, rejection } = event as PeerFailedEvent;
      this.options.onPeerFailure(address, rejection === '' ? undefined : rejection);
    }
    this.options.log(event, (value) => withNodeIds(this.node.queries, value));
    this.services?.onEvent(event);
  }
}
