/**
 * Implements SCAN and DBSIZE across the cluster. For SCAN, every ring owner returns a page of its
 * keys in token order, starting at the cursor. The pages are merged up to the lowest token at which
 * one of them ends. If replicas disagree about a key, the newest version decides whether it exists.
 *
 * A page is a quorum read of all its keys, under the same rules as a read of one key: the owners
 * must use the sender's ring version, and a ring change needs a quorum in both rings. The page
 * therefore lists every key that a read would find.
 */

import type { Audit } from '../../host/base/audit';
import type { Address } from '../../host/base/address';
import { firstRequestOf } from '../messages/request-numbers';
import { counter, listOf, oneOf, optional, struct, text, unsigned } from '../../host/base/fields';
import type { Host, TimerId } from '../../host/host';
import { Timer } from '../../host/timer';
import { Catalog } from '../../host/base/message';
import { knob } from '../../host/knob';
import type { RingGuard } from '../store/ring-guard';
import { countPositions } from '../ring/placement/token-range';
import { splitRanges, type TokenRing } from '../ring/placement/token-ring';
import type { RingVersion } from '../ring/ring-version';
import { covers, KEY_BYTES_MAX, versionField } from '../data/record';
import type { ScannedKey, LocalKeyPage, Store, StoreStatus } from '../store/store';
import type { Peers } from '../ring/peers';

interface ScanRequest {
  readonly kind: 'scanRequest';
  readonly request: number;
  readonly from: number;
  readonly count: number;
  /** The `requestTag` of the sender's ring version. Every supported peer sends it. */
  readonly ring?: number | undefined;
}

interface ScanResponse extends LocalKeyPage {
  readonly kind: 'scanResponse';
  readonly request: number;
  /** Number of live keys on the node. */
  readonly total: number;
}

/**
 * Sent instead of a key list by a node that is recovering or rebuilding, or that uses another ring
 * version. The node may lack keys that the sender expects, so it does not count toward the quorum.
 */
interface ScanDeclined {
  readonly kind: 'scanDeclined';
  readonly request: number;
  readonly reason?: 'wrong epoch' | undefined;
}

export type ScanMessage = ScanRequest | ScanResponse | ScanDeclined;

export interface KeyPage {
  readonly keys: readonly string[];
  /** The cursor of the next page, or 0 if this is the last page. */
  readonly next: number;
}

/**
 * The maximum number of keys per page, chosen so that a page of maximum-length keys fits in one
 * network frame.
 */
export const PAGE_KEYS_MAX = 1_000;
const PAGE_KEYS = knob('scanKeysPerPage', PAGE_KEYS_MAX, 1);
const TIMEOUT_TICKS = 1_000;
/** How often a page is requested again while the owners exchange ring versions. */
const RETRIES_MAX = 7;
/** The delay before the first retry. It doubles with each retry. */
const BACKOFF_TICKS = 10;

const token = unsigned(0xffff_ffff);
const storedKey = struct<ScannedKey>({
  key: text(KEY_BYTES_MAX),
  point: token,
  version: versionField,
  holds: oneOf('value', 'nothing'),
});

export const scanMessages = Catalog.of<ScanMessage>({
  scanRequest: {
    number: 240,
    fields: {
      request: counter,
      from: token,
      count: unsigned(PAGE_KEYS_MAX),
      ring: optional(unsigned(0xffff_ffff)),
    },
  },
  scanResponse: {
    number: 241,
    fields: { request: counter, keys: listOf(storedKey, 0xffff), next: token, total: counter },
    isDivisible: true,
  },
  scanDeclined: {
    number: 243,
    fields: { request: counter, reason: optional(oneOf('wrong epoch')) },
  },
});

export interface ScanSource extends Pick<Store, 'keysFrom'>, Pick<RingGuard, 'servesRing'> {
  ringVersion(): RingVersion;
  /** Exchanges ring versions with a peer, which updates the node that is behind. */
  syncRingWith(peer: Address): void;
  readonly peers: Pick<Peers, 'isConnected'>;
  status(): Pick<StoreStatus, 'keys' | 'isRecovered' | 'isRebuilding'>;
}

/** The responses of a read quorum of every key in a ring version. */
interface Coverage {
  readonly ring: RingVersion;
  readonly responses: ReadonlyMap<Address, ScanResponse>;
}

interface Query {
  readonly from: number;
  readonly count: number;
  readonly retries: number;
  readonly done: (coverage: Coverage | undefined) => void;
}

interface Pending extends Coverage {
  readonly query: Query;
  readonly awaited: Set<Address>;
  readonly responses: Map<Address, ScanResponse>;
  readonly timeout: TimerId;
  hasRingMismatch: boolean;
}

export class ClusterScan {
  private readonly pending = new Map<number, Pending>();
  /** Queries that wait for a retry, by the number of the request that failed. */
  private readonly delayed = new Map<number, Query>();
  private nextRequest: number;

  constructor(
    private readonly host: Host,
    private readonly options: { readonly replicas: number; readonly readQuorum: number },
    private readonly source: ScanSource,
  ) {
    this.nextRequest = firstRequestOf(host.boot);
  }

  get isBusy(): boolean {
    return this.pending.size + this.delayed.size > 0;
  }

  audit(audit: Audit): void {
    for (const { timeout } of this.pending.values()) audit.requireTimer(timeout, 'scansEnd');
  }

  /**
   * Fetches one page of keys from the whole cluster. Passes undefined to `done` if too few owners
   * respond to cover every key.
   */
  page(from: number, count: number, done: (page: KeyPage | undefined) => void): void {
    const onCovered: Query['done'] = (coverage) => {
      done(coverage && pageOf([...coverage.responses.values()]));
    };
    this.send({
      from,
      count: Math.min(count, PAGE_KEYS.on(this.host)),
      retries: 0,
      done: onCovered,
    });
  }

  /** Estimates the number of live keys. Passes undefined to `done` if too few owners respond. */
  size(done: (keys: number | undefined) => void): void {
    const onCovered: Query['done'] = (coverage) => {
      const estimate = coverage && this.sizeOf(coverage);
      if (coverage === undefined || !this.shouldList(coverage)) done(estimate);
      else
        this.page(0, PAGE_KEYS_MAX, (page) => {
          done(page?.next === 0 ? page.keys.length : estimate);
        });
    };
    this.send({ from: 0, count: 0, retries: 0, done: onCovered });
  }

  onMessage(from: Address, message: ScanMessage): void {
    if (message.kind === 'scanRequest') {
      this.host.send(from, this.responseTo(from, message));
      return;
    }
    const pending = this.pending.get(message.request);
    if (pending?.awaited.delete(from) !== true) return;
    if (message.kind === 'scanResponse') pending.responses.set(from, message);
    else if (message.reason === 'wrong epoch') pending.hasRingMismatch = true;
    const { awaited, hasRingMismatch } = pending;
    const isReachable = (owner: Address) =>
      owner === this.host.self || this.source.peers.isConnected(owner);
    if ([...awaited].some(isReachable)) return;
    // Wait for disconnected owners only if nothing else can complete the page.
    if (awaited.size === 0 || hasRingMismatch || this.isCovered(pending))
      this.finish(message.request);
  }

  onDisconnected(peer: Address): void {
    for (const request of [...this.pending.keys()])
      this.onMessage(peer, { kind: 'scanDeclined', request });
  }

  private readonly timedOut = new Timer('scanTimeout', (request) => {
    this.finish(request);
  });

  private readonly retryDue = new Timer('scanRetry', (request) => {
    this.send(this.delayed.get(request)!);
    this.delayed.delete(request);
  });

  private send(query: Query): void {
    const { host, source } = this;
    const request = this.nextRequest++;
    const ring = source.ringVersion();
    const owners = this.ringsOf(ring).flatMap((each) => each.owners);
    const awaited = new Set(owners.map(({ address }) => address));
    const timeout = host.setTimer(TIMEOUT_TICKS, this.timedOut, request);
    const responses = new Map<Address, ScanResponse>();
    this.pending.set(request, { query, ring, awaited, responses, timeout, hasRingMismatch: false });
    const { from, count } = query;
    const message: ScanRequest = {
      kind: 'scanRequest',
      request,
      from,
      count,
      ring: ring.requestTag,
    };
    for (const owner of awaited) host.send(owner, message);
  }

  private responseTo(sender: Address, { request, from, count, ring }: ScanRequest): ScanMessage {
    const { source } = this;
    const { keys: total, isRecovered, isRebuilding } = source.status();
    if (!isRecovered) return { kind: 'scanDeclined', request };
    if (ring !== undefined && !source.servesRing(ring)) {
      source.syncRingWith(sender);
      return { kind: 'scanDeclined', request, reason: 'wrong epoch' };
    }
    if (isRebuilding) return { kind: 'scanDeclined', request };
    const stored = count === 0 ? { keys: [], next: 0 } : source.keysFrom(from, count);
    return { kind: 'scanResponse', request, ...stored, total };
  }

  private finish(request: number): void {
    const pending = this.pending.get(request);
    if (pending === undefined) return;
    const { query, timeout, hasRingMismatch } = pending;
    this.pending.delete(request);
    this.host.cancel(timeout);
    if (this.isCovered(pending)) query.done(pending);
    else if (hasRingMismatch && query.retries < RETRIES_MAX) {
      this.delayed.set(request, { ...query, retries: query.retries + 1 });
      this.host.setTimer(BACKOFF_TICKS << query.retries, this.retryDue, request);
    } else query.done(undefined);
  }

  /**
   * Returns the rings that each need a quorum. As for reads, the next ring counts only if one of
   * its owners replaces a replica, which cannot happen while there are fewer than N owners.
   */
  private ringsOf({ current, next }: RingVersion): TokenRing[] {
    const isGrowing = current.owners.length < this.options.replicas;
    return next === undefined || isGrowing ? [current] : [current, next];
  }

  /** Whether a read quorum of every token range has responded. */
  private isCovered({ ring, responses }: Coverage): boolean {
    const { replicas, readQuorum } = this.options;
    const countMissing = (owners: TokenRing['owners']) =>
      owners.filter(({ address }) => !responses.has(address)).length;
    return this.ringsOf(ring).every((each) => {
      const tolerated = Math.max(0, Math.min(replicas, each.owners.length) - readQuorum);
      if (countMissing(each.owners) <= tolerated) return true;
      return splitRanges([{ first: 0, last: each.space.size - 1 }], [each]).every(
        ({ last }) => countMissing(each.preferenceListAt(last, replicas)) <= tolerated,
      );
    });
  }

  /**
   * Whether to count the keys by listing them. Without some owner, the estimate assumes that keys
   * are spread evenly over the ring, which is not true of a few keys.
   */
  private shouldList({ ring: { owners }, responses }: Coverage): boolean {
    return (
      owners.length > this.options.replicas &&
      owners.some(({ address }) => !responses.has(address)) &&
      [...responses.values()].every(({ total }) => total <= PAGE_KEYS_MAX)
    );
  }

  private sizeOf({ ring: { owners, current }, responses }: Coverage): number {
    const totals = owners.flatMap(({ address }) => responses.get(address)?.total ?? []);
    // If there are at most N owners, each one stores every key, so use the highest count. An owner
    // with a lower count has not been repaired yet.
    if (owners.length <= this.options.replicas) return Math.max(...totals);
    // Owners store unequal shares of the ring, so divide by how often the responders cover it.
    const ranges = [...responses.keys()].flatMap((owner) =>
      current.rangesOf(owner, this.options.replicas),
    );
    const copies = countPositions(ranges) / current.space.size;
    return Math.round(totals.reduce((sum, total) => sum + total, 0) / copies);
  }
}

function pageOf(responses: readonly ScanResponse[]): KeyPage {
  const end = Math.min(...responses.map(({ next }) => next).filter((next) => next > 0));
  const copies = new Map<string, ScannedKey[]>();
  for (const stored of responses.flatMap(({ keys }) => keys)) {
    if (stored.point < end) copies.getOrInsert(stored.key, []).push(stored);
  }
  const keys = [...copies].filter(([, all]) => hasCurrentValue(all)).map(([key]) => key);
  return { keys, next: end === Infinity ? 0 : end };
}

/** Whether some replica has a value that no other replica's version supersedes. */
function hasCurrentValue(copies: readonly ScannedKey[]): boolean {
  return copies.some(
    ({ holds, version }) =>
      holds === 'value' &&
      copies.every((other) => covers(version, other.version) || !covers(other.version, version)),
  );
}
