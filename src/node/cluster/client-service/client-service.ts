/** The node's side of the protocol of `ClusterClient`: executes its steps and describes the ring. */

import { SMALL_BYTES } from '../../../hash-table/data/record-size';
import type { Address } from '../../../host/base/address';
import type { Contact } from '../../../host/base/contact';
import { murmur3 } from '../../../host/base/murmur3';
import { changeOf } from '../../../hash-table/data/change';
import { laterVersion, NO_EXPIRY, storableTime } from '../../../hash-table/data/record';
import { operationOptions } from '../../../hash-table/messages/operation-options';
import type { ClusterScan } from '../../../hash-table/requests/cluster-scan';
import {
  type Cancel,
  changeCommand,
  type Command,
  deleteCommand,
  putCommand,
  readCommand,
  type Result,
} from '../../../hash-table/requests/command';
import { RequestMap } from '../../../hash-table/messages/request-map';
import { type RequestContext, stampFor } from '../../../hash-table/requests/request-context';
import type { RingSettings } from '../../../hash-table/ring/placement/ring-settings';
import { CacheableReads } from './cacheable-reads';
import type { ReaderTable } from './reader-table';
import {
  type Admitted,
  type ClientCommit,
  type ClientPrepare,
  type ClientRead,
  type ClientRequestMessage,
  type ClientRingMessage,
  type ClientScan,
  type ClientStep,
  isCancellation,
  type NodeReplyMessage,
  PROCEDURE_MARK,
  stepResult,
  type StepResult,
  ZONE_FACTOR,
  ZONE_NUMBER_MAX,
} from '../../../hash-table/messages/client-messages';

export interface ClientServiceOptions {
  readonly cluster: string;
  readonly ring: RingSettings;
}

export interface ClientServiceView {
  readonly readers: ReaderTable;
  submit(command: Command, done: (result: Result) => void): Cancel | undefined;
  readonly scan: ClusterScan;
  /** The address of this node or of a peer, if it is known. */
  contactOf(node: Address): Contact | undefined;
}

type Done = (result: StepResult) => void;

export class ClientService {
  private readonly cluster: number;
  private readonly cacheable: CacheableReads;
  /** The commits in progress. A retry shares the execution of the attempt that is running. */
  private readonly commits = new RequestMap<{ cancel?: Cancel | undefined }>();

  constructor(
    private readonly context: RequestContext,
    private readonly options: ClientServiceOptions,
    private readonly view: ClientServiceView,
  ) {
    this.cluster = murmur3(options.cluster) || 1;
    this.cacheable = new CacheableReads(context, view.readers);
  }

  get isCommitting(): boolean {
    return this.commits.values().next().done !== true;
  }

  /** Executes a request. Calls `respond` exactly once, possibly before it returns. */
  onRequest(
    message: ClientRequestMessage,
    respond: (reply: NodeReplyMessage) => void,
  ): Cancel | undefined {
    if (message.kind === 'clientWatch') {
      this.view.readers.onWatch(message, respond);
      return undefined;
    }
    if (
      message.kind === 'clientRingRequest' ||
      (message.cluster || this.cluster) !== this.cluster
    ) {
      respond(this.describeRing());
      return undefined;
    }
    const { request, kind: step } = message;
    this.execute(message, (result) => {
      const { epoch } = this.context.ring();
      const cacheable =
        message.kind === 'clientRead' ? this.cacheable.replyTo(message, result, epoch) : undefined;
      respond(cacheable ?? { kind: 'clientReply', request, step, epoch, ...result });
    });
    return step === 'clientCommit' ? this.commits.get(message)?.cancel : undefined;
  }

  /** Whether this node is connected to enough replicas of a key for every operation. */
  hasQuorum(key: string): boolean {
    const { readQuorum, writeQuorum } = this.context.options;
    return !this.lacksQuorum(key, Math.max(readQuorum, writeQuorum));
  }

  private execute(step: ClientStep, done: Done): void {
    switch (step.kind) {
      case 'clientRead':
        this.read(step, done);
        return;
      case 'clientPrepare':
        if (isCancellation(step)) {
          this.commits.get(step)?.cancel?.();
          done(stepResult('failed'));
        } else this.prepare(step, done);
        return;
      case 'clientCommit':
        this.commit(step, done);
        return;
      case 'clientScan':
        this.scan(step, done);
    }
  }

  private read(step: Admitted<ClientRead>, done: Done): void {
    const { key, cache } = step;
    if (cache !== undefined && this.context.options.clock === 'vector') {
      done(stepResult('failed', 'cache with vector clocks'));
      return;
    }
    if (this.lacksQuorum(key, this.context.options.readQuorum)) {
      done(stepResult('failed', 'no quorum'));
      return;
    }
    const { client, request, storedBytesMax } = step;
    const read = { ...readCommand(key), request: { client, request }, storedBytesMax };
    this.view.submit(read, (found) => {
      const { outcome, existed, previous: value, expiresAt, siblings } = found;
      const version = cache && found.version;
      if (outcome !== 'ok') done(failedRead(found));
      else
        done(stepResult(existed ? 'ok' : 'missing', '', { value, expiresAt, siblings, version }));
    });
  }

  /**
   * Reads the key and assigns a higher version. The read has at least the size of a write quorum,
   * so it finds every version for which a replica would reject an ordinary write as stale.
   */
  private prepare(step: Admitted<ClientPrepare>, done: Done): void {
    const { key, operation, context, storedBytesMax } = step;
    const { wall } = this.context.clock;
    const { readQuorum, writeQuorum } = this.context.options;
    const quorum = operation === 'put' ? writeQuorum : Math.max(readQuorum, writeQuorum);
    if (this.lacksQuorum(key, quorum)) {
      done(stepResult('failed', 'no quorum'));
      return;
    }
    if (operation === 'change') {
      this.findLargeSize(key, (storedBytes) => {
        done(this.prepareChange(step, storedBytes));
      });
      return;
    }
    const read = { ...readCommand(key), options: operationOptions({ quorum }), storedBytesMax };
    this.view.submit(read, (found) => {
      if (found.outcome !== 'ok') done(failedRead(found));
      else if (!found.existed && operation === 'delete') done(stepResult('missing'));
      else if (!wall.isTrusted()) done(stepResult('failed', 'clock skew'));
      else {
        const version = stampFor(this.context, key, laterVersion(found.version, context?.version));
        const siblings = found.siblings && { ...found.siblings, values: [] };
        done(stepResult('ok', '', { version, expiresAt: this.expiryOf(step), siblings }));
      }
    });
  }

  /** A change reads the key when it is applied, so it needs only a unique version. */
  private prepareChange({ key, ttlTicks }: ClientPrepare, storedBytes?: number): StepResult {
    const { context } = this;
    const number = ttlTicks === PROCEDURE_MARK ? PROCEDURE_MARK : 0;
    if (!context.clock.wall.isTrusted()) return stepResult('failed', 'clock skew');
    const value = String(storedBytes ?? '');
    return stepResult('ok', '', { version: stampFor(context, key), number, value });
  }

  /**
   * Finds the size of a key's value, if it is large. A client that does not learn the size retries its
   * commit too early, and retries bypass the limit on large operations.
   */
  private findLargeSize(key: string, done: (storedBytes: number | undefined) => void): void {
    const { host, replica, store } = this.context;
    if (store.guard.replicasOf(key).includes(host.self)) done(replica.sizeAbove(key, SMALL_BYTES));
    else
      this.view.submit({ ...readCommand(key), storedBytesMax: SMALL_BYTES }, ({ storedBytes }) => {
        done(storedBytes);
      });
  }

  private expiryOf({ ttlTicks, expiresAt }: ClientPrepare): number {
    if (ttlTicks === NO_EXPIRY) return NO_EXPIRY;
    const own = storableTime(this.context.host.wallNow() + ttlTicks);
    const { maxClockOffsetTicks = Infinity } = this.context.options;
    return expiresAt !== NO_EXPIRY && Math.abs(expiresAt - own) <= maxClockOffsetTicks
      ? expiresAt
      : own;
  }

  private commit(step: ClientCommit, done: Done): void {
    const commit = this.commits.get(step) ?? {};
    this.commits.set(step, commit);
    const cancel = this.view.submit(commandOfCommit(step), (result) => {
      this.commits.delete(step);
      done(replyToCommit(step, result));
    });
    commit.cancel ??= cancel;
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
    const { host, options, peers } = this.context;
    const ring = this.context.ring();
    // Other nodes may count toward a sloppy quorum, or toward any quorum during a ring change.
    if (options.quorum === 'sloppy' || ring.next !== undefined) return false;
    const replicas = ring.preferenceList(key, options.replicas);
    let connected = 0;
    for (const { address } of replicas) {
      if (address === host.self || peers.isConnected(address)) connected++;
    }
    return connected < Math.min(quorum, replicas.length);
  }

  private describeRing(): ClientRingMessage {
    const { cluster, view, options } = this;
    const { epoch, current } = this.context.ring();
    const { hash, tokens, ties } = options.ring;
    const zones = [...new Set([undefined, ...current.owners.map(({ zone }) => zone)])];
    const owners = current.owners.map(({ address, place = address, zone }) => {
      const { host = '', port = 0 } = view.contactOf(address) ?? {};
      const number = zones.indexOf(zone);
      return {
        address: address + (number > ZONE_NUMBER_MAX ? 0 : number * ZONE_FACTOR),
        place,
        host,
        port,
      };
    });
    const { checksum } = current;
    const { replicas } = this.context.options;
    return { kind: 'clientRing', cluster, epoch, checksum, hash, tokens, ties, replicas, owners };
  }
}

/** A deferral can reach a client, so it needs a reason that the library knows. */
function failedRead({ reason, storedBytes }: Result): StepResult {
  return stepResult('failed', storedBytes === undefined ? reason : 'no quorum', {
    number: storedBytes,
  });
}

function commandOfCommit(step: Admitted<ClientCommit>): Command {
  const { client, request, operation, key, value, expiresAt, context } = step;
  const { change } =
    operation === 'put'
      ? putCommand(key, value, expiresAt)
      : operation === 'delete'
        ? deleteCommand(key)
        : changeCommand(key, step.change ?? changeOf({}));
  return {
    operation,
    key,
    change,
    context,
    stamp: step.version,
    isRetry: step.isRetry,
    request: { client, request },
    storedBytesMax: step.storedBytesMax,
  };
}

function replyToCommit({ operation, version }: ClientCommit, result: Result): StepResult {
  const { outcome, status, existed, previous, number } = result;
  // A client may retry on a new connection while the old one is being canceled.
  const reason = result.reason === 'canceled' ? 'no quorum' : result.reason;
  if (outcome !== 'ok')
    return stepResult(outcome === 'fail' ? 'failed' : outcome, reason, {
      version,
      number: result.storedBytes,
    });
  if (operation !== 'change')
    return stepResult(status === 'applied' ? 'ok' : 'missing', '', { version });
  return stepResult('ok', '', { version, changed: { status, existed, previous, number } });
}
