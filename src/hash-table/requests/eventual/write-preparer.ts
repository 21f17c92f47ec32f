/**
 * The coordinator's part in preparing a write with vector clocks. It reads the key from a write
 * quorum, then asks one replica to apply the write to the result and give it a dot. The coordinator
 * replicates the record that this replica returns.
 *
 * The read lets the replica recognize a retry, check preconditions and limits, and replace the
 * key's siblings even if its own record is outdated.
 */

import type { Address } from '../../../host/base/address';
import type { Host } from '../../../host/host';
import type { ConflictResolution } from '../../conflicts/conflict-resolution';
import type {
  DotRequest,
  DottedWrite,
  OperationOptions,
  Outcome,
  PreparationReply,
  Reason,
  ReplicaRequest,
  RequestId,
  SiblingsRequest,
} from '../../messages/store-messages';
import { NO_EXPIRY } from '../../data/record';
import type { StoredRecord, Version } from '../../../host/stored-record';
import { ReplyCache } from '../../replica/reply-cache';
import { RequestMap } from '../../messages/request-map';
import { isReplica, type Quorum } from '../quorum';
import type { RetryMemory } from '../../replica/retry-memory';
import { withUncertainty } from '../command';

/** Why a write could not be prepared. For `stale`, `conflict` is the stamp to exceed. */
export interface PreparationFailure {
  readonly outcome: Outcome;
  readonly reason: Reason;
  readonly conflict?: Version | undefined;
}

interface Preparation {
  readonly request: ReplicaRequest;
  readonly quorum: Quorum;
  readonly done: (result: StoredRecord | PreparationFailure) => void;
  write: DottedWrite;
  /** The nodes that have returned their record, and the merge of those records. */
  readonly read: Address[];
  found: StoredRecord | undefined;
  /** The nodes that have rejected either request. */
  readonly rejected: Address[];
  /** The replica that was asked for a dot; undefined until a quorum has been read. */
  issuer: Address | undefined;
  /** Whether a replica that rejected the write may still apply it. */
  mayBeApplied: boolean;
}

/** Rejections that depend on the replica, so that another replica may accept the write. */
const LOCAL_REASONS: readonly Reason[] = ['wrong epoch', 'clock ahead', 'full', 'out of memory'];

export class WritePreparer {
  private readonly inProgress = new RequestMap<Preparation>();
  /** Recent requests. One that arrives again is a retry, even if its sender did not say so. */
  private readonly attempted: ReplyCache<RequestId>;

  constructor(
    private readonly host: Host,
    private readonly conflicts: ConflictResolution,
    memory: RetryMemory,
  ) {
    this.attempted = new ReplyCache(() => 0, memory);
  }

  /** Prepares a write. Calls `done` at most once, and never synchronously. */
  begin(
    request: ReplicaRequest,
    options: OperationOptions | undefined,
    quorum: Quorum,
    done: Preparation['done'],
  ): void {
    const { operation, value, version: stamp } = request;
    const { isRetry = false, isBlind = false, context } = options ?? {};
    const write: DottedWrite = {
      operation,
      value,
      stamp,
      expiresAt: request.options?.expiresAt ?? NO_EXPIRY,
      isRetry: isRetry || this.attempted.get(request) !== undefined,
      isBlind,
      context,
    };
    this.attempted.add({ client: request.client, request: request.request });
    this.inProgress.set(request, {
      request,
      quorum,
      done,
      write,
      read: [],
      found: undefined,
      rejected: [],
      issuer: undefined,
      mayBeApplied: false,
    });
    const message: SiblingsRequest = { kind: 'siblingsRequest', ...headerOf(request) };
    for (const { address } of quorum.targets) this.host.send(address, message);
  }

  cancel(request: RequestId): void {
    this.inProgress.delete(request);
  }

  onReply(from: Address, reply: PreparationReply): void {
    const preparation = this.inProgress.get(reply);
    if (preparation === undefined) return;
    if (reply.kind === 'siblingsReply') this.onRead(preparation, from, reply);
    else if (preparation.issuer === from) this.onIssued(preparation, from, reply);
  }

  private onRead(
    preparation: Preparation,
    from: Address,
    { reason, record }: PreparationReply,
  ): void {
    const { quorum, read, rejected, issuer } = preparation;
    if (!quorum.targets.some(({ address }) => address === from)) return;
    if (read.includes(from) || rejected.includes(from)) return;
    (reason === '' ? read : rejected).push(from);
    if (issuer !== undefined) return;
    if (record !== undefined) preparation.found = this.conflicts.merge(preparation.found, record);
    if (quorum.isMetBy(read) && this.requestDot(preparation)) return;
    if (read.length + rejected.length < quorum.targets.length) return;
    this.end(preparation, {
      outcome: 'unknown',
      reason: rejected.length > 0 ? 'wrong epoch' : 'no quorum',
    });
  }

  private onIssued(
    preparation: Preparation,
    from: Address,
    { reason, record }: PreparationReply,
  ): void {
    if (reason === '') {
      this.end(preparation, record!);
      return;
    }
    if (LOCAL_REASONS.includes(reason)) {
      preparation.rejected.push(from);
      // A duplicate of the request can succeed later, and a write that failed on a full disk may be
      // part of the next write of the key.
      if (reason !== 'out of memory') {
        preparation.mayBeApplied = true;
        preparation.write = { ...preparation.write, isRetry: true };
      }
      if (this.requestDot(preparation)) return;
    }
    const failure: PreparationFailure = { outcome: 'fail', reason, conflict: record?.version };
    this.end(preparation, withUncertainty(failure, preparation.mayBeApplied));
  }

  /**
   * Asks the best remaining replica for a dot. Returns false if there is none, or if too few remain
   * for a quorum, since the write would then be left on a minority.
   */
  private requestDot(preparation: Preparation): boolean {
    const { request, quorum, read, rejected, found, write } = preparation;
    const remaining = quorum.targets.filter(({ address }) => !rejected.includes(address));
    const replicas = remaining.filter(isReplica).map(({ address }) => address);
    const responsive = replicas.filter((node) => read.includes(node));
    const issuer = responsive.includes(this.host.self)
      ? this.host.self
      : (responsive[0] ?? replicas[0]);
    if (issuer === undefined || !quorum.isMetBy(remaining.map(({ address }) => address)))
      return false;
    preparation.issuer = issuer;
    const message: DotRequest = {
      kind: 'dotRequest',
      ...headerOf(request),
      found: found === undefined ? [] : [found],
      write,
    };
    this.host.send(issuer, message);
    return true;
  }

  private end({ request, done }: Preparation, result: StoredRecord | PreparationFailure): void {
    this.cancel(request);
    done(result);
  }
}

function headerOf({
  client,
  request,
  key,
  options,
}: ReplicaRequest): Omit<SiblingsRequest, 'kind'> {
  return { client, request, key, ring: options?.ring ?? 0 };
}
