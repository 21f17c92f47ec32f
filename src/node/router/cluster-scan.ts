/**
 * Implements SCAN and DBSIZE across the cluster. For SCAN, every ring owner returns a page of its
 * keys in token order, starting at the cursor. The pages are merged up to the lowest token at which
 * one of them ends. If replicas disagree about a key, the newest version decides whether it exists.
 */

import type { Address } from '../address';
import { firstRequestOf } from '../client/request-numbers';
import { counter, listOf, oneOf, struct, text, unsigned } from '../fields';
import type { Host, TimerId, TimerKind } from '../host';
import { Catalog } from '../message';
import { compareVersions, KEY_BYTES_MAX, versionField } from '../store/record';
import type { ScannedKey, LocalKeyPage, StoreStatus } from '../store/store';

interface ScanRequest {
  readonly kind: 'scanRequest';
  readonly request: number;
  readonly from: number;
  readonly count: number;
}

interface ScanResponse extends LocalKeyPage {
  readonly kind: 'scanResponse';
  readonly request: number;
  /** Number of live keys on the node. */
  readonly total: number;
}

/**
 * Sent instead of a key list by a node that is recovering or rebuilding. Its data is incomplete, so
 * it does not count toward the quorum.
 */
interface ScanDeclined {
  readonly kind: 'scanDeclined';
  readonly request: number;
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
const KEYS_MAX = 1_000;
const TIMEOUT_TICKS = 1_000;
const TIMEOUT: TimerKind = { name: 'scanTimeout', layer: 'store' };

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
    fields: { request: counter, from: token, count: unsigned(KEYS_MAX) },
  },
  scanResponse: {
    number: 241,
    fields: { request: counter, keys: listOf(storedKey, 0xffff), next: token, total: counter },
    isDivisible: true,
  },
  scanDeclined: { number: 243, fields: { request: counter } },
});

export interface ScanSource {
  owners(): readonly Address[];
  isConnected(peer: Address): boolean;
  keysFrom(token: number, count: number): LocalKeyPage;
  status(): Pick<StoreStatus, 'keys' | 'isRecovered' | 'isRebuilding'>;
}

interface Pending {
  readonly awaited: Set<Address>;
  readonly responses: ScanResponse[];
  /** The number of responses that guarantees a read quorum for every key. */
  readonly needed: number;
  readonly timeout: TimerId;
  readonly done: (responses: readonly ScanResponse[] | undefined) => void;
}

export class ClusterScan {
  private readonly pending = new Map<number, Pending>();
  private nextRequest: number;

  constructor(
    private readonly host: Host,
    private readonly options: { readonly replicas: number; readonly readQuorum: number },
    private readonly source: ScanSource,
  ) {
    this.nextRequest = firstRequestOf(host.boot);
  }

  /**
   * Fetches one page of keys from the whole cluster. Passes undefined to `done` if too few owners
   * respond to cover every key.
   */
  page(from: number, count: number, done: (page: KeyPage | undefined) => void): void {
    this.request(from, Math.min(count, KEYS_MAX), (responses) => {
      done(responses && pageOf(responses));
    });
  }

  /** Estimates the number of live keys. Passes undefined to `done` if too few owners respond. */
  size(done: (keys: number | undefined) => void): void {
    this.request(0, 0, (responses) => {
      done(responses && this.sizeOf(responses.map(({ total }) => total)));
    });
  }

  onMessage(from: Address, message: ScanMessage): void {
    if (message.kind === 'scanRequest') {
      this.host.send(from, this.responseTo(message));
      return;
    }
    const pending = this.pending.get(message.request);
    if (pending?.awaited.delete(from) !== true) return;
    if (message.kind === 'scanResponse') pending.responses.push(message);
    const { awaited, responses, needed } = pending;
    const isReachable = (owner: Address) =>
      owner === this.host.self || this.source.isConnected(owner);
    // Once enough owners have responded, do not wait for disconnected ones.
    const isComplete = responses.length >= needed && ![...awaited].some(isReachable);
    if (isComplete || awaited.size === 0) this.finish(message.request);
  }

  onDisconnected(peer: Address): void {
    for (const request of [...this.pending.keys()])
      this.onMessage(peer, { kind: 'scanDeclined', request });
  }

  /** Handles a timer event. Returns false if the timer belongs to another component. */
  onTimer(kind: TimerKind, request: number): boolean {
    if (kind === TIMEOUT) this.finish(request);
    return kind === TIMEOUT;
  }

  private request(from: number, count: number, done: Pending['done']): void {
    const request = this.nextRequest++;
    const owners = this.source.owners();
    const replicas = Math.min(this.options.replicas, owners.length);
    const needed = owners.length - Math.max(0, replicas - this.options.readQuorum);
    const timeout = this.host.setTimer(TIMEOUT_TICKS, TIMEOUT, request);
    this.pending.set(request, { awaited: new Set(owners), responses: [], needed, timeout, done });
    const message: ScanRequest = { kind: 'scanRequest', request, from, count };
    for (const owner of owners) this.host.send(owner, message);
  }

  private responseTo({ request, from, count }: ScanRequest): ScanMessage {
    const { keys: total, isRecovered, isRebuilding } = this.source.status();
    if (!isRecovered || isRebuilding) return { kind: 'scanDeclined', request };
    const stored = count === 0 ? { keys: [], next: 0 } : this.source.keysFrom(from, count);
    return { kind: 'scanResponse', request, ...stored, total };
  }

  private finish(request: number): void {
    const pending = this.pending.get(request);
    if (pending === undefined) return;
    const { responses, needed, timeout, done } = pending;
    this.pending.delete(request);
    this.host.cancel(timeout);
    done(responses.length >= needed ? responses : undefined);
  }

  private sizeOf(totals: readonly number[]): number {
    const owners = this.source.owners().length;
    // If there are at most N owners, each one stores every key, so use the highest count. An owner
    // with a lower count has not been repaired yet.
    if (owners <= this.options.replicas) return Math.max(...totals);
    const mean = totals.reduce((sum, total) => sum + total, 0) / totals.length;
    return Math.round((mean * owners) / this.options.replicas);
  }
}

function pageOf(responses: readonly ScanResponse[]): KeyPage {
  const end = Math.min(...responses.map(({ next }) => next).filter((next) => next > 0));
  const newest = new Map<string, ScannedKey>();
  for (const stored of responses.flatMap(({ keys }) => keys)) {
    if (stored.point >= end) continue;
    const known = newest.get(stored.key);
    if (known === undefined || compareVersions(stored.version, known.version) > 0)
      newest.set(stored.key, stored);
  }
  const keys = [...newest.values()].filter(({ holds }) => holds === 'value').map(({ key }) => key);
  return { keys, next: end === Infinity ? 0 : end };
}
