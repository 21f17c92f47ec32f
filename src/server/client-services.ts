/**
 * The services that a running node offers to clients and operators: RESP, RING commands, health
 * checks and metrics.
 */

import type { Socket } from 'node:net';
import { nodeName } from '../host/base/address';
import type { RecordedEvent } from '../host/base/message';
import { maxClientConnections } from './net/connection-limit';
import { withNodeIds } from './admin/node-ids';
import { nodeStore } from './node-store';
import { RespServer } from './resp/resp-server';
import { RingOperator } from './admin/ring-operator';
import { fsyncOf } from './config/describe-settings';
import type { ServeOptions } from './config/serve-options';
import type { TrafficCounter } from './net/traffic-counter';
import {
  type LatencyObserver,
  InstrumentedStore,
  type OperationName,
} from './metrics/instrumented-store';
import type { MetricsSnapshot } from './metrics/metrics';
import { findHealthProblem } from '../node/cluster/health';
import { clusterInfo } from './metrics/cluster-info';
import type { ServingNode } from './serving-node';
import { type ClientRequestMessage, isCancellation } from '../hash-table/messages/client-messages';
import { deferredStepBytes } from '../node/cluster/client-service/client-operations';
import type { LibraryHandler } from '../node/redis/commands/command-store';

/** About 30 µs, on one core of a current server. */
const PER_MESSAGE_TICKS = 1 / 32;

export class ClientServices {
  private readonly operator: RingOperator;
  /** When this node adopted its ring version or started, in Unix milliseconds. */
  ringChangedAtMs = Date.now();
  readonly store: InstrumentedStore;
  readonly resp: RespServer;
  private readonly sockets = new Set<Socket>();

  constructor(
    readonly active: ServingNode,
    private readonly options: ServeOptions,
    observer: LatencyObserver | undefined,
    private readonly recording: { readonly isRecording: boolean } | undefined,
  ) {
    const { id, port, version = '', password, settings } = options;
    const info = () => ({
      ...clusterInfo(withNodeIds(active, active.status())),
      foreign_nodes: active.foreignNodes().join(' '),
    });
    const server = { ringsim_version: version, node: id, tcp_port: port };
    const withoutAtomic = settings.store!.atomic === true ? 'pending' : 'off';
    const sections = () => ({
      Server: { ...server, recording: Number(recording?.isRecording ?? false) },
      Persistence: { storage_engine: settings.storage!.kind, fsync: fsyncOf(settings) },
      Stats: {
        evicted_request_ids: active.evictedRequestIds(),
        tracking_clients: active.cacheReaders().sessions,
      },
      Cluster: { ...info(), atomic_operations: active.isAtomic() ? 'on' : withoutAtomic },
    });
    this.store = new InstrumentedStore(nodeStore(active), sections, observer);
    this.operator = new RingOperator({
      self: active.self,
      isSpare: options.isSpare,
      status: () => active.status(),
      facts: () => active.ringFacts(),
      info,
      log: options.onNotice,
      ids: () => active.ids(),
      command: (command) => {
        active.execute('changeRing', command, () => undefined);
      },
    });
    this.resp = new RespServer(this.store, {
      ...settings.redis,
      password,
      connectionsMax: maxClientConnections(),
      admission: {
        timeoutTicks: settings.store!.operationTimeoutTicks,
        replicas: settings.store!.replicas,
        isCongested: () => active.isCongested(),
        perMessageTicks: PER_MESSAGE_TICKS,
      },
      ring: this.operator,
      library: libraryHandler(active, this.store),
    });
  }

  get hasVectorClocks(): boolean {
    return this.options.settings.store?.clock === 'vector';
  }

  accept(socket: Socket): void {
    this.sockets.add(socket);
    socket.once('close', () => this.sockets.delete(socket));
    this.resp.accept(socket);
  }

  onEvent(event: RecordedEvent): void {
    if (event.kind === 'ringChanged') this.ringChangedAtMs = Date.now();
    this.operator.onEvent(event);
  }

  healthProblem(): string | undefined {
    const { active, options } = this;
    return (
      options.tlsFiles?.healthProblem() ?? findHealthProblem(nodeName(active.self), active.status())
    );
  }

  healthWarning(): string | undefined {
    return this.operator.healthWarning();
  }

  metricsSnapshot(peerTraffic: TrafficCounter): MetricsSnapshot {
    const { id, version = '' } = this.options;
    return {
      id,
      version,
      status: this.active.status(),
      grayFailures: this.active.grayFailures(),
      foreignNodes: this.active.foreignNodes().length,
      readers: this.active.cacheReaders(),
      isRecording: this.recording?.isRecording ?? false,
      outcomes: this.store.outcomes,
      rejections: this.resp.admission.rejections,
      tlsFiles: this.options.tlsFiles,
      traffic: { clients: this.resp.traffic, nodes: peerTraffic },
    };
  }

  /** Resolves once the requests in flight have completed. */
  async close(): Promise<void> {
    this.operator.close();
    await this.resp.close();
  }

  /** Closes all client connections immediately. Used when the node can no longer serve requests. */
  disconnect(): void {
    for (const socket of this.sockets) socket.destroy();
  }
}

/** Passes the requests of the client library to the node, and counts them in its metrics. */
function libraryHandler(
  node: ServingNode,
  metrics: Pick<InstrumentedStore, 'instrument'>,
): LibraryHandler {
  return (request, done) => {
    const operation = operationOf(request);
    const count = operation && metrics.instrument(operation);
    return node.execute('library', request, (reply) => {
      if (reply.kind === 'clientCacheable') count?.(reply.outcome);
      // A write whose prepare step succeeds is counted when it is committed.
      if (
        reply.kind === 'clientReply' &&
        deferredStepBytes(reply) === undefined &&
        (reply.step !== 'clientPrepare' || reply.outcome !== 'ok')
      )
        count?.(reply.outcome);
      done(reply);
    });
  };
}

function operationOf(request: ClientRequestMessage): OperationName | undefined {
  if (request.kind === 'clientRead') return 'read';
  if (!('operation' in request)) return undefined;
  if (request.kind === 'clientPrepare' && isCancellation(request)) return undefined;
  return request.operation === 'change' ? 'put' : request.operation;
}
