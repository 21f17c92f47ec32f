/**
 * The node's side of the `invalidate` policy. It tracks which clients have cached which of this
 * replica's keys, and notifies each of them once when the key changes. The table is kept only in
 * memory: ending a session is always safe, because its client then drops all of the session's keys.
 */

import type { Audit } from '../../../host/base/audit';
import type { Host } from '../../../host/host';
import { covers, isSameVersion } from '../../../hash-table/data/record';
import type { Version } from '../../../host/stored-record';
import { knob } from '../../../host/knob';
import {
  type ClientInvalidate,
  type ClientWatch,
  INVALIDATIONS_MAX,
  SESSION_MAX,
} from '../../../hash-table/messages/cache-messages';

export interface ReaderStatus {
  readonly sessions: number;
  /** The estimated memory use of the table. */
  readonly bytes: number;
  /** The number of invalidations since the node started. */
  readonly invalidations: number;
  /** The number of sessions that were ended, or refused, because a limit was reached. */
  readonly overflows: number;
}

interface Session {
  readonly id: number;
  readonly reader: string;
  /** The version of each tracked key that the client has cached. */
  readonly versions: Map<string, Version>;
  /** The keys of the latest invalidations, oldest first, until the client acknowledges them. */
  readonly unacknowledged: string[];
  sequence: number;
  /** The estimated memory use of `versions` and `unacknowledged`. */
  bytes: number;
  /** When the session began or was last polled. */
  polledAt: number;
  held: { readonly request: number; readonly respond: Respond } | undefined;
}

type Respond = (reply: ClientInvalidate) => void;

const SESSIONS_MAX = knob('cacheSessions', 4_096, 1);
const BYTES_MAX = knob('cacheTrackedBytes', 32 * 1024 * 1024, 2048);
const UNACKNOWLEDGED_MAX = knob('cacheInvalidations', INVALIDATIONS_MAX, 1);
const ENTRY_OVERHEAD_BYTES = 300;
const HOLD_TICKS = 750;
const IDLE_TICKS = 10_000;

export class ReaderTable {
  private readonly sessions = new Map<number, Session>();
  private readonly byReader = new Map<string, Session>();
  private readonly byKey = new Map<string, Set<Session>>();
  private bytes = 0;
  private invalidations = 0;
  private overflows = 0;

  constructor(private readonly host: Pick<Host, 'monotonicNow' | 'random' | 'knobs'>) {}

  /** Tracks a key that a client has read. Returns its session, or 0 if the table is full. */
  track(reader: string, key: string, version: Version): number {
    while (this.bytes + bytesOf(key) > BYTES_MAX.on(this.host))
      this.overflow(this.largestSession());
    const session = this.byReader.get(reader) ?? this.open(reader);
    if (session === undefined) return 0;
    const known = session.versions.get(key);
    if (known === undefined) this.charge(session, bytesOf(key));
    // Keep the older version, because the client may not receive the reply with the newer one.
    if (known === undefined || covers(known, version)) session.versions.set(key, version);
    this.byKey.getOrInsertComputed(key, () => new Set()).add(session);
    return session.id;
  }

  /** @param version the key's new version on this replica; undefined if the key was removed */
  onChanged(key: string, version: Version | undefined): void {
    if (this.byKey.size === 0) return;
    for (const session of this.byKey.get(key) ?? []) {
      // This replica may only be catching up with the version that a quorum returned.
      if (version !== undefined && isSameVersion(version, session.versions.get(key)!)) continue;
      this.untrack(session, key);
      this.invalidations++;
      session.sequence++;
      if (session.unacknowledged.push(key) > UNACKNOWLEDGED_MAX.on(this.host))
        this.overflow(session);
      else this.answer(session);
    }
  }

  /** Handles a poll. Calls `respond` exactly once, possibly before it returns. */
  onWatch({ request, session: id, acknowledged }: ClientWatch, respond: Respond): void {
    const session = this.sessions.get(id);
    if (session === undefined) {
      respond(sessionEnded(request));
      return;
    }
    this.answer(session);
    const { unacknowledged, sequence } = session;
    const applied = unacknowledged.length - (sequence - acknowledged);
    for (const key of unacknowledged.splice(0, applied)) this.charge(session, -bytesOf(key));
    session.polledAt = this.host.monotonicNow();
    session.held = { request, respond };
    if (unacknowledged.length > 0) this.answer(session);
  }

  /** Answers the polls that have been held long enough, and ends idle sessions. */
  onRound(): void {
    for (const session of this.sessions.values()) {
      const ticks = this.host.monotonicNow() - session.polledAt;
      if (ticks >= IDLE_TICKS) this.end(session);
      else if (ticks >= HOLD_TICKS) this.answer(session);
    }
  }

  /** Ends all sessions. Called when this node may stop receiving the writes of tracked keys. */
  clear(): void {
    for (const session of this.sessions.values()) this.end(session);
  }

  audit(audit: Audit): void {
    const sums = { bytes: 0, keys: 0 };
    for (const { id, polledAt, held, versions, unacknowledged } of this.sessions.values()) {
      audit.requireEnd(IDLE_TICKS, 'cacheSessionsEnd', `${id} ${polledAt}`);
      if (held !== undefined) audit.requireEnd(2 * HOLD_TICKS, 'cacheSessionsEnd', held);
      for (const key of [...versions.keys(), ...unacknowledged]) sums.bytes += bytesOf(key);
      sums.keys += versions.size;
    }
    for (const { size } of this.byKey.values()) sums.keys -= size;
    audit.require(
      sums.bytes === this.bytes && sums.keys === 0 && this.byReader.size === this.sessions.size,
      'cacheTableMatchesSessions',
    );
  }

  status(): ReaderStatus {
    const { sessions, bytes, invalidations, overflows } = this;
    return { sessions: sessions.size, bytes, invalidations, overflows };
  }

  private open(reader: string): Session | undefined {
    if (this.sessions.size === SESSIONS_MAX.on(this.host)) {
      this.overflows++;
      return undefined;
    }
    // A random id differs from those of earlier boots, even after a restore from a backup.
    let id;
    do id = 1 + this.host.random.below(SESSION_MAX);
    while (this.sessions.has(id));
    const session: Session = {
      id,
      reader,
      versions: new Map(),
      unacknowledged: [],
      sequence: 0,
      bytes: 0,
      polledAt: this.host.monotonicNow(),
      held: undefined,
    };
    this.sessions.set(id, session);
    this.byReader.set(reader, session);
    return session;
  }

  private answer(session: Session): void {
    const { id, held, sequence, unacknowledged } = session;
    if (held === undefined) return;
    session.held = undefined;
    const { request, respond } = held;
    const keys = [...unacknowledged];
    respond({ kind: 'clientInvalidate', request, session: id, sequence, keys });
  }

  private largestSession(): Session {
    return [...this.sessions.values()].reduce((a, b) => (b.bytes > a.bytes ? b : a));
  }

  private overflow(session: Session): void {
    this.overflows++;
    this.end(session);
  }

  private end(session: Session): void {
    const { id, reader, versions, bytes, held } = session;
    for (const key of versions.keys()) this.untrack(session, key);
    this.sessions.delete(id);
    this.byReader.delete(reader);
    this.bytes -= bytes;
    held?.respond(sessionEnded(held.request));
  }

  private untrack(session: Session, key: string): void {
    const readers = this.byKey.get(key)!;
    session.versions.delete(key);
    readers.delete(session);
    if (readers.size === 0) this.byKey.delete(key);
  }

  private charge(session: Session, bytes: number): void {
    session.bytes += bytes;
    this.bytes += bytes;
  }
}

function bytesOf(key: string): number {
  return ENTRY_OVERHEAD_BYTES + key.length;
}

function sessionEnded(request: number): ClientInvalidate {
  return { kind: 'clientInvalidate', request, session: 0, sequence: 0, keys: [] };
}
