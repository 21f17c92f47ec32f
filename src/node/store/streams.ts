/**
 * Stream sessions copy token ranges from another node. The receiver requests the source's key
 * lists, then copies of the keys that it lacks. Each list names its range, so it is valid
 * regardless of which request it answers, and only ranges whose lists were lost are requested
 * again. Key lists are paged: the next page is requested once the previous page's keys are stored.
 */

import type { Address } from '../address';
import type { Host, TimerId, TimerKind } from '../host';
import { invariant } from '../invariant';
import { type Arc, arcsWithout, mergeArcs } from '../ring/arcs';
import { bytesOfEntries, listedArcs, type ListedState, sumOfKeys } from './key-lists';
import { compareVersions, type Version } from './record';
import {
  STREAM_ARC_BYTES,
  STREAM_HEADER_BYTES,
  STREAM_LIST_BYTES,
  type StreamKeys,
  type StreamList,
  type StreamRequest,
} from './store-messages';

/** The receiver's state of a session with one source. */
export interface Stream {
  readonly source: Address;
  /** The ring epoch that the source must have reached before it responds. */
  readonly epoch: number;
  /** Whether to accept data from a source that is itself rebuilding. */
  readonly partial: boolean;
  /** Called at most once, when all ranges have been received. */
  readonly onDone: (whole: boolean) => void;
  /** The token ranges that the source has not listed yet, sorted and disjoint. */
  left: readonly Arc[];
  /** The keys received so far for ranges that span several lists, by range and checksum. */
  readonly told: Map<string, Set<string>>;
  /** False if the source was rebuilding when it sent any list. Never returns to true. */
  whole: boolean;
  /**
   * Listed keys that are missing or older here. The session is complete when this and `remaining`
   * are empty.
   */
  readonly lacking: Map<string, Version>;
  /** The number of keys listed since the last request. */
  heard: number;
  /** Whether a list or a copy has arrived since the last retry timer. */
  isMoving: boolean;
}

export interface StreamsView {
  /** The epoch of the ring version that this node currently uses. */
  epoch(): number;
  /** Exchanges ring versions with another node. */
  compareWith(node: Address): void;
  /** False if any of the token ranges is being rebuilt. */
  isWhole(arcs: readonly Arc[]): boolean;
}

type Asked = Pick<Stream, 'source' | 'epoch' | 'partial' | 'onDone'>;

/** Each boot numbers its sessions in its own block, so late responses do not match new sessions. */
const STREAMS_PER_BOOT = 0x1_0000;

/** A response with at least this many keys is a full page, and more keys may follow. */
const ANSWER_KEYS = 1_000;

/** The limit on deferred requests. Further ones are dropped, and their senders retry. */
const EARLY_MAX = 100;

const STREAM: TimerKind = { name: 'stream', layer: 'store' };

export class Streams {
  private readonly open = new Map<number, Stream>();
  private opened: number;
  private timer: TimerId | undefined;
  /**
   * Requests that wait for this node to reach their epoch, or to drain its writes. At most
   * `DEFERRED_MAX`.
   */
  private early: { readonly from: Address; readonly request: StreamRequest }[] = [];
  /**
   * The number of ring changes whose preceding writes are still in flight. Never negative; stream
   * requests are served only while it is 0.
   */
  private unsettled = 0;

  /** @param retryTicks ticks without progress after which a request is resent */
  constructor(
    private readonly host: Host,
    private readonly retryTicks: number,
    private readonly state: ListedState,
    private readonly view: StreamsView,
  ) {
    this.opened = (host.boot % STREAMS_PER_BOOT) * STREAMS_PER_BOOT;
  }

  /** Starts streaming ranges of ring positions from a source. */
  begin(asked: Asked, arcs: readonly Arc[]): Stream {
    const stream: Stream = {
      ...asked,
      left: arcs.map((arc) => this.state.index.pointsOf(arc)),
      told: new Map(),
      whole: true,
      lacking: new Map(),
      heard: 0,
      isMoving: false,
    };
    this.open.set(++this.opened, stream);
    this.ask(this.opened, stream);
    return stream;
  }

  /** Cancels sessions without calling their `onDone`. */
  end(streams: readonly Stream[]): void {
    for (const [number, stream] of this.open)
      if (streams.includes(stream)) this.open.delete(number);
  }

  /**
   * Defers stream requests until the writes accepted under the previous ring version are stored.
   * Those writes were not sent to the pending replicas, so the key lists must include them.
   */
  onRing(): void {
    this.unsettled++;
    this.state.replica.afterWrites(() => {
      invariant(this.unsettled > 0, 'each ring change finishes draining its writes only once');
      if (--this.unsettled === 0) this.answerEarly();
    });
  }

  private answerEarly(): void {
    const { early } = this;
    this.early = [];
    for (const { from, request } of early) this.onRequest(from, request);
  }

  /** Responds with a page of key lists, once this node has reached the request's epoch. */
  onRequest(from: Address, request: StreamRequest): void {
    const { epoch, stream, partial, arcs } = request;
    const { replica, exchange } = this.state;
    const now = this.view.epoch();
    if (now < epoch || this.unsettled > 0) {
      if (this.early.length < EARLY_MAX) this.early.push({ from, request });
      return;
    }
    const whole = this.view.isWhole(arcs);
    if (replica.recovering || !(whole || partial)) return;
    const lists = this.answerTo(arcs);
    const bytesOf = ({ entries }: StreamList) => STREAM_LIST_BYTES + bytesOfEntries(entries);
    for (const some of exchange.parts(lists, bytesOf, STREAM_HEADER_BYTES)) {
      this.send(from, { kind: 'streamKeys', epoch: now, stream, whole, lists: some });
    }
  }

  /** Handles a source's key lists, and requests copies of the missing keys. */
  onKeys(from: Address, { epoch, stream: number, whole, lists }: StreamKeys): void {
    const stream = this.open.get(number);
    if (this.state.replica.recovering || stream?.source !== from) return;
    if (epoch > this.view.epoch()) {
      // The source has a newer ring, so this node may be requesting the wrong ranges.
      this.view.compareWith(from);
      return;
    }
    stream.isMoving = true;
    stream.whole &&= whole;
    for (const list of lists) noteTold(stream, list);
    const entries = lists.flatMap((list) => list.entries);
    stream.heard += entries.length;
    const news = entries.filter(({ key, version }) => !this.isHere(key, version));
    for (const { key, version } of news) stream.lacking.set(key, version);
    const wanted = news.map(({ key }) => key);
    this.state.exchange.sendWant(from, wanted);
    this.goOn();
  }

  /** Called when a copy of the key was stored, or the local record was already at least as new. */
  onCopyStored(key: string): void {
    for (const stream of this.open.values()) {
      const version = stream.lacking.get(key);
      if (version === undefined || !this.isHere(key, version)) continue;
      stream.lacking.delete(key);
      stream.isMoving = true;
    }
    this.goOn();
  }

  /** Returns false for another component's timer. */
  onTimer(kind: TimerKind): boolean {
    if (kind !== STREAM) return false;
    this.timer = undefined;
    if (this.open.size > 0) this.timer = this.host.setTimer(this.retryTicks, STREAM);
    for (const [number, stream] of this.open) this.askAnew(number, stream);
    return true;
  }

  private askAnew(number: number, stream: Stream): void {
    const { isMoving } = stream;
    stream.isMoving = false;
    if (isMoving) return;
    this.forgetLacking(stream);
    this.ask(number, stream);
  }

  /** Requests the remaining ranges and starts the retry timer. */
  private ask(number: number, stream: Stream): void {
    const { source, epoch, partial, left } = stream;
    stream.heard = 0;
    this.timer ??= this.host.setTimer(this.retryTicks, STREAM);
    const bytesOf = () => STREAM_ARC_BYTES;
    for (const arcs of this.state.exchange.parts(left, bytesOf, STREAM_HEADER_BYTES)) {
      this.send(source, { kind: 'streamRequest', epoch, stream: number, partial, arcs });
    }
  }

  /**
   * Marks the tokens of missing keys to be listed again, since the source may no longer have them.
   */
  private forgetLacking(stream: Stream): void {
    if (stream.lacking.size === 0) return;
    const points = [...stream.lacking.keys()].map((key) => this.state.index.pointOf(key));
    stream.left = mergeArcs([...stream.left, ...points.map((at) => ({ first: at, last: at }))]);
    stream.told.clear();
    stream.lacking.clear();
  }

  /** The first page of key lists for the token ranges. */
  private answerTo(arcs: readonly Arc[]): StreamList[] {
    const lists: StreamList[] = [];
    let room = ANSWER_KEYS;
    for (let left = arcs; left.length > 0 && room > 0;) {
      const { first, rest } = this.state.index.cut(left, room);
      for (const list of first.flatMap((arc) => this.listsOf(arc))) {
        lists.push(list);
        room -= list.entries.length;
      }
      left = rest;
    }
    return lists;
  }

  private listsOf(arc: Arc): StreamList[] {
    const headerBytes = STREAM_HEADER_BYTES + STREAM_LIST_BYTES;
    return listedArcs(this.state, arc, headerBytes).flatMap(({ first, last, lists }) => {
      const sum = sumOfKeys(lists.flat().map(({ key }) => key));
      return lists.map((entries) => ({ first, last, sum, entries }));
    });
  }

  private isHere(key: string, version: Version): boolean {
    const stored = this.state.replica.get(key);
    return stored !== undefined && compareVersions(stored.version, version) >= 0;
  }

  /** Completes, or requests the next page of, each session that has received all listed keys. */
  private goOn(): void {
    for (const [number, stream] of this.open) {
      const { left, lacking, heard, whole, onDone } = stream;
      if (lacking.size > 0) continue;
      if (left.length === 0) {
        this.open.delete(number);
        onDone(whole);
      } else if (heard >= ANSWER_KEYS) this.ask(number, stream);
    }
  }

  private send(to: Address, message: StreamRequest | StreamKeys): void {
    this.host.send(to, message);
  }
}

/** Marks a range as listed once the keys received for it match its checksum. */
function noteTold(stream: Stream, { first, last, sum, entries }: StreamList): void {
  const name = `${first} ${last} ${sum}`;
  const keys = stream.told.get(name) ?? new Set();
  stream.told.set(name, keys);
  for (const { key } of entries) keys.add(key);
  if (sumOfKeys(keys) !== sum) return;
  stream.told.delete(name);
  stream.left = arcsWithout(stream.left, { first, last });
}
