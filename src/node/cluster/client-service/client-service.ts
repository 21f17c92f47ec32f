/** The node's side of the protocol of `ClusterClient`: executes its steps and describes the ring. */

import type { Address } from '../../base/address';
import type { Contact } from '../../base/contact';
import type { Host } from '../../host/host';
import type { Node } from '../../node';
import { murmur3 } from '../../base/murmur3';
import type { RingSettings } from '../../ring/placement/ring-settings';
import type { ClusterScan } from '../../requests/cluster-scan';
import type { ClientRequest, RequestRouter, RoutedResult } from '../../requests/eventual/eventual-engine';
import { changeOf } from '../../data/change';
import type { RequestId } from '../../messages/store-messages';
import { blindWriteOptions, operationOptions } from '../../messages/operation-options';
import { laterVersion } from '../../data/record';
import { RequestMap } from '../../messages/request-map';
import type { StoreOptions } from '../../store/store-options';
import { CacheableReads } from './cacheable-reads';
import type { ReaderTable } from './reader-table';
import {
  type ClientCommit,
  type ClientPrepare,
  type ClientRead,
  type ClientRequestMessage,
  type ClientRingMessage,
  type ClientScan,
  type ClientStep,
  type NodeReplyMessage,
  stepResult,
  type StepResult,
} from '../../messages/client-messages';

export interface ClientServiceOptions {
  readonly cluster: string;
  readonly store: StoreOptions;
  readonly ring: RingSettings;
}

export interface ClientServiceView {
  readonly node: Pick<
    Node,
    'ringVersion' | 'canStamp' | 'writeOptions' | 'recordOf' | 'replicasOf'
  >;
  readonly readers: ReaderTable;
  readonly router: RequestRouter;
  readonly scan: ClusterScan;
  isConnected(peer: Address): boolean;
  /** The address of this node or of a peer, if it is known. */
  contactOf(node: Address): Contact | undefined;
}

type Done = (result: StepResult) => void;
type RoutedDone = (result: StepResult, routed: RoutedResult) => void;

export class ClientService {
  private readonly cluster: number;
  /**
   * The callbacks of each read or commit in progress. A retry waits for the earlier attempt, because
   * the router can execute a request id only once at a time.
   */
  private readonly waiting = new RequestMap<RoutedDone[]>();
  private readonly cacheable: CacheableReads;

  constructor(
    private readonly host: Host,
    private readonly options: ClientServiceOptions,
    private readonly view: ClientServiceView,
  ) {
    this.cluster = murmur3(options.cluster) || 1;
    this.cacheable = new CacheableReads(host, view.node, options.store.replicas, view.readers);
  }

  /** Executes a request. Calls `respond` exactly once, possibly before it returns. */
  onRequest(message: ClientRequestMessage, respond: (reply: NodeReplyMessage) => void): void {
    if (message.kind === 'clientWatch') {
      this.view.readers.onWatch(message, respond);
      return;
    }
    if (
      message.kind === 'clientRingRequest' ||
      (message.cluster || this.cluster) !== this.cluster
    ) {
      respond(this.describeRing());
      return;
    }
    const { request, kind: step } = message;
    this.execute(message, (result) => {
      const { epoch } = this.view.node.ringVersion();
      const cacheable =
        message.kind === 'clientRead' ? this.cacheable.replyTo(message, result, epoch) : undefined;
      respond(cacheable ?? { kind: 'clientReply', request, step, epoch, ...result });
    });
  }

  private execute(step: ClientStep, done: Done): void {
    switch (step.kind) {
      case 'clientRead':
        this.read(step, done);
        return;
      case 'clientPrepare':
        this.prepare(step, done);
        return;
      case 'clientCommit':
        this.commit(step, done);
        return;
      case 'clientScan':
        this.scan(step, done);
    }
  }

  private read(step: ClientRead, done: Done): void {
    const { key, cache } = step;
    if (cache !== undefined && this.options.store.clock === 'vector') {
      done(stepResult('failed', 'cache with vector clocks'));
      return;
    }
    if (this.lacksQuorum(key, this.options.store.readQuorum)) {
      done(stepResult('failed', 'no quorum'));
      return;
    }
    this.submitOnce(
      step,
      { id: step, operation: 'read', key, value: '' },
      (result, { version }) => {
        done(cache === undefined ? result : { ...result, version });
      },
    );
  }

  /**
   * Reads the key and assigns a higher version. The read has at least the size of a write quorum,
   * so it finds every version for which a replica would reject an ordinary write as stale.
   */
  private prepare(step: ClientPrepare, done: Done): void {
    const { key, operation, context } = step;
    const { node, router } = this.view;
    const { readQuorum, writeQuorum } = this.options.store;
    const quorum = operation === 'put' ? writeQuorum : Math.max(readQuorum, writeQuorum);
    if (this.lacksQuorum(key, quorum)) {
      done(stepResult('failed', 'no quorum'));
      return;
    }
    // A change reads the key when it is applied, so it needs only a unique version.
    if (operation === 'change') {
      if (!node.canStamp()) done(stepResult('failed', 'clock skew'));
      else done(stepResult('ok', '', { version: node.writeOptions(key, undefined).version }));
      return;
    }
    const stamped = operationOptions({ quorum });
    router.submit({ operation: 'read', key, value: '', stamped }, (found) => {
      const isMissing = found.reason === 'no such key';
      if (found.outcome !== 'ok' && !isMissing) done(stepResult('failed', found.reason));
      else if (isMissing && operation === 'delete') done(stepResult('missing'));
      else if (!node.canStamp()) done(stepResult('failed', 'clock skew'));
      else {
        const { version } = node.writeOptions(
          key,
          undefined,
          laterVersion(found.version, context?.version),
        );
        const siblings = found.siblings && { ...found.siblings, values: [] };
        done(stepResult('ok', '', { version, expiresAt: this.expiryOf(step), siblings }));
      }
    });
  }

  private expiryOf({ ttlTicks, expiresAt }: ClientPrepare): number {
    if (ttlTicks === 0) return 0;
    const own = Math.min(this.host.wallNow() + ttlTicks, Number.MAX_SAFE_INTEGER);
    const { maxClockOffsetTicks = Infinity } = this.options.store;
    return expiresAt !== 0 && Math.abs(expiresAt - own) <= maxClockOffsetTicks ? expiresAt : own;
  }

  private commit(step: ClientCommit, done: Done): void {
    const { operation, key, value, version, expiresAt, context, isRetry } = step;
    if (operation === 'change') {
      const change = step.change ?? changeOf({});
      this.view.router.change(
        { key, change, stamp: version, isRetry },
        ({ outcome, reason, result }) => {
          done(
            stepResult(outcome === 'fail' ? 'failed' : outcome, reason, {
              version,
              changed: result,
            }),
          );
        },
      );
      return;
    }
    const stamped = blindWriteOptions(version, expiresAt);
    this.submitOnce(step, { id: step, operation, key, value, stamped, context, isRetry }, done);
  }

  private submitOnce(id: RequestId, request: ClientRequest, done: RoutedDone): void {
    const earlier = this.waiting.get(id);
    if (earlier !== undefined) {
      earlier.push(done);
      return;
    }
    const { stamped } = request;
    const waiting = [done];
    this.waiting.set(id, waiting);
    this.view.router.submit(request, (routed) => {
      this.waiting.delete(id);
      const result = { ...resultOf(request, routed), ...(stamped && { version: stamped.version }) };
      for (const each of waiting) each(result, routed);
    });
  }

  private scan({ from, count }: ClientScan, done: Done): void {
    const end = (number: number | undefined, keys: readonly string[] = []) => {
      if (number === undefined) done(stepResult('failed', 'no quorum'));
      else done(stepResult('ok', '', { number, keys }));
    };
    if (count === 0) this.view.scan.size(end);
    else {
      this.view.scan.page(from, count, (page) => {
        end(page?.next, page?.keys);
      });
    }
  }

  /**
   * Whether this node is connected to too few replicas of a key. It then rejects the request at
   * once, so that the client can try another node without waiting for a timeout.
   */
  private lacksQuorum(key: string, quorum: number): boolean {
    const { host, view, options } = this;
    const ring = view.node.ringVersion();
    // Other nodes may count toward a sloppy quorum, or toward any quorum during a ring change.
    if (options.store.quorum === 'sloppy' || ring.next !== undefined) return false;
    const replicas = ring.preferenceList(key, options.store.replicas);
    let connected = 0;
    for (const { address } of replicas) {
      if (address === host.self || view.isConnected(address)) connected++;
    }
    return connected < Math.min(quorum, replicas.length);
  }

  private describeRing(): ClientRingMessage {
    const { cluster, view, options } = this;
    const { epoch, current } = view.node.ringVersion();
    const { hash, tokens, ties } = options.ring;
    const owners = current.owners.map(({ address, place = address }) => {
      const { host = '', port = 0 } = view.contactOf(address) ?? {};
      return { address, place, host, port };
    });
    const { checksum } = current;
    const { replicas } = options.store;
    return { kind: 'clientRing', cluster, epoch, checksum, hash, tokens, ties, replicas, owners };
  }
}

function resultOf({ operation }: ClientRequest, routed: RoutedResult): StepResult {
  const { outcome, reason, value, expiresAt = 0, siblings } = routed;
  if (outcome === 'ok')
    return stepResult('ok', '', operation === 'read' ? { value, expiresAt, siblings } : {});
  if (reason === 'no such key' && outcome === 'fail')
    return stepResult('missing', '', { siblings });
  return stepResult(outcome === 'fail' || operation === 'read' ? 'failed' : 'unknown', reason);
}
