/**
 * What a replica remembers about the recent writes of each key, so that a retry can find out whether
 * its command has taken effect. Facts are kept in memory for a fixed time, or less if memory runs
 * out. Each key has a version up to which facts may be missing, so forgetting is always safe.
 */

import type { ChangeResult } from '../../data/change';
import { covers, isSameVersion, laterVersion, NO_VERSION, versionAt } from '../../data/record';
import type { Version } from '../../../host/stored-record';
import { recordEvent } from '../../../host/base/events';
import { knob } from '../../../host/knob';
import { RequestMap } from '../../messages/request-map';
import { ExpiringTable } from '../../replica/expiring-table';
import type { RetryTable } from '../../replica/retry-memory';
import type { WriteObserver } from '../../store/store';
import { requestIdOf } from '../attempts';
import type { RequestContext } from '../request-context';
import { isBallot } from './ballot';
import type {
  Accept,
  Evidence,
  InheritedReceipt,
  Inquiry,
  Lineage,
  RoundSummary,
  Span,
} from './messages';
import { bytesOfResult, bytesOfRounds, lineageToSend, nameOf, resultLimiter } from './receipts';
import { binarySearch } from '../../../common/binary-search';

/** How long facts are kept, in operation timeouts. It covers the retries of the client library. */
export const RETRY_WINDOW_TIMEOUTS = 3;
const FACT_BYTES = 400;
/** A longer previous value is kept apart from its receipt, so that it is evicted before any fact. */
const SMALL_RESULT_LENGTH = knob('retriesSmallResultLength', 256, 0);
const EVICTION_BATCH = knob('retriesEvictionBatch', 64, 1);
const EXPIRY_BATCH = knob('retriesExpiryBatch', 2_048, 2);

/** An accepted ballot and the rounds that led to it, including its own. */
export interface Head {
  readonly ballot: Version;
  readonly lineage: Lineage;
}

interface History {
  readonly key: string;
  /** See `Evidence`. */
  forgotten: Version;
  copied: Version;
  head: Head | undefined;
  headBytes: number;
  /** Oldest first. */
  readonly spans: Span[];
  facts: number;
}

interface Fact {
  readonly history: History;
  /**
   * - `round`: the replica accepted the ballot `version`.
   * - `receipt`: a command took effect in that round.
   * - `witnessed`: the replica stored a plain put while it had nothing newer.
   * - `unconfirmed`: this node is coordinating a plain put that no quorum has acknowledged.
   */
  kind: 'round' | 'receipt' | 'witnessed' | 'unconfirmed';
  readonly version: Version;
  readonly receipt: InheritedReceipt | undefined;
  /** When it may be forgotten, on the monotonic clock. */
  readonly expiresAt: number;
  /** The next fact in order of age. */
  next: Fact | undefined;
}

export class KeyHistories implements RetryTable, WriteObserver {
  bytes = 0;
  /** The number of facts that were evicted for lack of memory before they expired. */
  evictions = 0;
  private readonly byKey = new Map<string, History>();
  private readonly puts = new RequestMap<Fact>();
  private readonly receipts = new Map<string, Fact>();
  private readonly largeResults: ExpiringTable<ChangeResult>;
  private readonly windowTicks: number;
  private oldest: Fact | undefined;
  private newest: Fact | undefined;

  constructor(private readonly context: RequestContext) {
    const { host, options, replica } = context;
    this.windowTicks = RETRY_WINDOW_TIMEOUTS * options.operationTimeoutTicks;
    this.largeResults = new ExpiringTable(host, replica.retryMemory, this.windowTicks);
    replica.retryMemory.add(this);
  }

  headOf(key: string): Head | undefined {
    return this.byKey.get(key)?.head;
  }

  /** Whether a command with this version may still be retried. */
  isRecent({ timestamp }: Version): boolean {
    return this.context.clock.wall.now() - timestamp <= this.windowTicks;
  }

  /**
   * The version up to which commands may have taken effect before the key was deleted and purged
   * (Once lemma). The purge mark stands in for purges that the replica no longer remembers, but only
   * as far as clocks within `maxClockOffset` could have raised it. A mark in the future would
   * otherwise make every write of a new key uncertain.
   */
  purgedUpTo(key: string): Version {
    const { store, replica, options, clock } = this.context;
    const mark = store.purgeMark.version;
    if (mark === NO_VERSION || replica.stateOf(key)?.deleted === false) return NO_VERSION;
    const { graceTicks = 0, maxClockOffsetTicks = Infinity } = options;
    const limit = clock.wall.now() + 2 * maxClockOffsetTicks - Math.floor(graceTicks / 2);
    const timestamp = Math.max(0, Math.min(mark.timestamp, limit));
    return laterVersion(versionAt({ timestamp }, 0, 0), replica.purged.get(key));
  }

  onWrite(key: string, before: Version, version: Version, isAccept: boolean): void {
    if (covers(before, version)) return;
    const known = this.byKey.get(key);
    // A key without a history counts as forgotten up to its record, so bulk repair needs none.
    if (this.isCatchingUp(key) || version.storageId === NO_VERSION.storageId) {
      if (known !== undefined) known.forgotten = laterVersion(known.forgotten, version);
    } else if (known !== undefined || isAccept || this.isRecent(version)) {
      const history = this.historyOf(key, before);
      const purged = this.purgedUpTo(key);
      // The history must not claim to have forgotten more than this write, or no stamp would do.
      history.forgotten = laterVersion(
        history.forgotten,
        covers(version, purged) ? purged : version,
      );
      if (isBallot(version)) {
        if (!isAccept) history.copied = version;
        this.add(history, 'round', version);
      } else if (!this.puts.has(requestIdOf(version)) && !covers(history.forgotten, version))
        this.add(history, 'witnessed', version);
    }
  }

  /**
   * A lineage must not outlive its record. If the replica regained the key, a round could build on an
   * older record, and still inherit receipts for the commands that it passed over (Once lemma).
   */
  onDropped(key: string, version: Version): void {
    const history = this.byKey.get(key);
    if (history === undefined) return;
    history.forgotten = laterVersion(
      history.forgotten,
      laterVersion(version, history.head?.ballot),
    );
    this.setHead(history, undefined);
  }

  /**
   * A coordinator's own copy of a put is hidden from reads until it is confirmed. A put that a read
   * has returned therefore has a witness in every quorum.
   */
  isHidden(version: Version): boolean {
    return this.puts.get(requestIdOf(version))?.kind === 'unconfirmed';
  }

  /** Called before this node sends a plain put. Returns the function that confirms it. */
  beginPut(key: string, stamp: Version): () => void {
    const before = this.context.replica.stateOf(key)?.version ?? NO_VERSION;
    const history = this.historyOf(key, before);
    // If the command is a duplicate, a read may have returned the put already.
    const fact = this.puts.get(requestIdOf(stamp)) ?? this.add(history, 'unconfirmed', stamp);
    return () => {
      fact.kind = 'witnessed';
    };
  }

  /** Called once the record of an accept is stored, and before that is acknowledged. */
  onAccepted({ key, record: { version: ballot }, receipts, lineage }: Accept): void {
    const history = this.historyOf(key, this.context.replica.stateOf(key)?.version ?? ballot);
    const { head } = history;
    if (head !== undefined && covers(head.ballot, ballot)) return;
    const own = { base: receipts.since, ballot, receipts: receipts.list };
    this.setHead(history, {
      ballot,
      lineage: { ...lineage!, pending: [...lineage!.pending, own] },
    });
    this.add(history, 'round', ballot);
    for (const round of lineage!.chosen) {
      // The replica's own copy of a round still has all results.
      const complete = head?.lineage.pending.find((each) =>
        isSameVersion(each.ballot, round.ballot),
      );
      this.onChosen(history, complete ?? round);
    }
  }

  /**
   * @param version the version of the key's record
   * @param ballot the ballot that is being promised
   * @param held the ballot whose lineage the coordinator already has
   * @param room the limit on the results of the receipts, in bytes
   */
  evidenceOf(
    key: string,
    version: Version,
    ballot: Version,
    { writes }: Inquiry,
    held: Version,
    room: number,
  ): Evidence {
    const {
      forgotten = version,
      copied = NO_VERSION,
      head,
      spans = [],
    } = this.byKey.get(key) ?? {};
    const accepted = head?.ballot ?? NO_VERSION;
    const limit = resultLimiter(room);
    const receipts: InheritedReceipt[] = [];
    const witnessed: Version[] = [];
    const relevant = new Set<Span>();
    for (const write of writes) {
      const { stamp } = write;
      const name = nameOf(write);
      const receipt = this.receipts.get(name)?.receipt;
      if (receipt !== undefined)
        receipts.push(limit({ ...receipt, result: receipt.result ?? this.largeResults.get(name) }));
      if (this.puts.get(requestIdOf(stamp))?.kind === 'witnessed') witnessed.push(stamp);
      const span = firstSpanAbove(spans, stamp);
      if (span !== undefined) relevant.add(span);
    }
    const purged = this.purgedUpTo(key);
    return {
      // A ballot is admitted below a purge only if that is too far ahead to apply.
      forgotten: covers(ballot, purged) ? laterVersion(forgotten, purged) : forgotten,
      copied: isBallot(version) && !covers(accepted, version) ? version : copied,
      accepted,
      lineage:
        head === undefined || isSameVersion(accepted, held)
          ? undefined
          : lineageToSend(head.lineage, this.context.host),
      receipts,
      witnessed,
      spans: [...relevant],
    };
  }

  shrink(): void {
    const { host } = this.context;
    for (let i = 0; i < EVICTION_BATCH.on(host) && this.oldest !== undefined; i++) {
      const { history, expiresAt } = this.oldest;
      const ticks = Math.round(host.monotonicNow() + this.windowTicks - expiresAt);
      recordEvent(host, { kind: 'receiptEvicted', key: history.key, ticks });
      this.evictions++;
      this.forgetOldest();
    }
  }

  /** Whether the replica is still receiving the key, so that others acknowledged what it has missed. */
  private isCatchingUp(key: string): boolean {
    const { context } = this;
    if (context.store.recovery.mayLackData) return true;
    const ring = context.ring();
    if (ring.next === undefined) return false;
    return !ring
      .preferenceList(key, context.options.replicas)
      .some(({ address }) => address === context.host.self);
  }

  private onChosen(history: History, { base, ballot, receipts }: RoundSummary): void {
    const { spans } = history;
    const last = spans.at(-1);
    if (last !== undefined && covers(last.ballot, ballot)) return;
    if (last !== undefined && isSameVersion(last.ballot, base))
      spans[spans.length - 1] = { base: last.base, ballot };
    else spans.push({ base, ballot });
    while (spans.length > 1 && covers(history.forgotten, spans[0]!.ballot)) spans.shift();
    for (const receipt of receipts) {
      const { result } = receipt;
      const isLarge =
        result !== undefined && result.previous.length > SMALL_RESULT_LENGTH.on(this.context.host);
      this.add(history, 'receipt', ballot, isLarge ? { ...receipt, result: undefined } : receipt);
      if (isLarge) this.largeResults.set(nameOf(receipt), result, bytesOfResult(result));
    }
  }

  /** @param version the version of the key's record, up to which a new history knows nothing */
  private historyOf(key: string, version: Version): History {
    this.expire();
    return this.byKey.getOrInsertComputed(key, () => ({
      key,
      forgotten: version,
      copied: NO_VERSION,
      head: undefined,
      headBytes: 0,
      spans: [],
      facts: 0,
    }));
  }

  private setHead(history: History, head: Head | undefined): void {
    const { chosen = [], pending = [] } = head?.lineage ?? {};
    const bytes = bytesOfRounds(chosen) + bytesOfRounds(pending);
    this.bytes += bytes - history.headBytes;
    history.head = head;
    history.headBytes = bytes;
  }

  private add(
    history: History,
    kind: Fact['kind'],
    version: Version,
    receipt?: InheritedReceipt,
  ): Fact {
    const { host, replica } = this.context;
    const expiresAt = host.monotonicNow() + this.windowTicks;
    const fact: Fact = { history, kind, version, receipt, expiresAt, next: undefined };
    if (receipt !== undefined) this.receipts.set(nameOf(receipt), fact);
    else if (kind !== 'round') this.puts.set(requestIdOf(version), fact);
    if (this.oldest === undefined) this.oldest = fact;
    else this.newest!.next = fact;
    this.newest = fact;
    // An eviction may have removed the history since the caller looked it up.
    if (history.facts++ === 0) this.byKey.set(history.key, history);
    this.bytes += bytesOf(fact);
    replica.retryMemory.enforce();
    return fact;
  }

  private expire(): void {
    const now = this.context.host.monotonicNow();
    if (this.largeResults.size > 0) this.largeResults.expire();
    // A bounded number at a time, but more than a write adds, so that no single write pauses the node.
    for (
      let i = 0;
      i < EXPIRY_BATCH.on(this.context.host) && (this.oldest?.expiresAt ?? Infinity) < now;
      i++
    )
      this.forgetOldest();
  }

  private forgetOldest(): void {
    const fact = this.oldest!;
    const { history, kind, version, receipt } = fact;
    this.oldest = fact.next;
    this.bytes -= bytesOf(fact);
    history.forgotten = laterVersion(history.forgotten, version);
    if (receipt !== undefined) {
      if (this.receipts.get(nameOf(receipt)) === fact) this.receipts.delete(nameOf(receipt));
    } else if (kind !== 'round') this.puts.delete(requestIdOf(version));
    if (--history.facts > 0) return;
    history.forgotten = laterVersion(history.forgotten, history.head?.ballot);
    this.setHead(history, undefined);
    this.byKey.delete(history.key);
  }
}

/** The span that shows whether the rounds built on a put with this stamp or passed over it. */
function firstSpanAbove(spans: readonly Span[], stamp: Version): Span | undefined {
  return spans[binarySearch(0, spans.length, (i) => !covers(stamp, spans[i]!.ballot))];
}

function bytesOf({ history, receipt }: Fact): number {
  return (
    FACT_BYTES + history.key.length + (receipt === undefined ? 0 : bytesOfResult(receipt.result))
  );
}
