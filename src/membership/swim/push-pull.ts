/**
 * Full state exchange between two nodes (memberlist's push-pull). It gives a joining node its view
 * and repairs updates that gossip missed. Each request and reply carries one page of the sender's
 * table. The initiator drives the exchange and retries requests that time out.
 */

import type { Address } from '../../host/base/address';
import type { TimerId, TimerKind } from '../../host/host';
import type { MemberStates } from './member-states';
import { ALIVE, UNKNOWN } from './table/members';
import { type SwimMessage, updatesThatFit } from './swim-messages';
import { sampleOthers, type SwimNode } from './swim-node';
import { UPDATE_WORDS, type Updates } from './table/updates';

export const PUSH_PULL: TimerKind = { name: 'push-pull', layer: 'membership' };
/** Timeout of one page request. */
export const SYNC_RETRY: TimerKind = { name: 'sync retry', layer: 'membership' };

type Request = Extract<SwimMessage, { kind: 'pushPull' }>;
type Reply = Extract<SwimMessage, { kind: 'pushPullReply' }>;

/** Sentinel index that marks the end of a table. */
const NO_MORE = 0xffffffff;
/**
 * How many times a request for a page of the member table is retried. Retries apply only after the
 * partner has replied to the first request.
 */
const RETRIES = 3;
/**
 * The largest cluster that uses the configured push-pull interval. Larger clusters use a longer
 * one.
 */
const UNSCALED_MEMBERS = 32;

/** Multiplier for the push-pull interval. It grows by one for each doubling above 32 members. */
export function pushPullScale(members: number): number {
  let scale = 1;
  for (let size = UNSCALED_MEMBERS; size < members; size *= 2) scale++;
  return scale;
}

/** The state of one push-pull exchange, kept by the node that started it. */
interface Exchange {
  readonly partner: Address;
  readonly number: number;
  /** The index in this node's member table at which the page being sent starts. */
  own: number;
  nextOwn: number;
  wanted: number;
  retries: number;
  timer: TimerId;
}

export class PushPull {
  /** Whether any exchange initiated by this node has completed. */
  hasCompleted = false;
  private session: Exchange | undefined;
  private sessions = 0;
  private isRunning = false;

  constructor(
    private readonly node: SwimNode,
    private readonly states: MemberStates,
  ) {}

  /**
   * Starts periodic push-pull exchanges with random members. Does nothing if they are already
   * running or the view has no other members.
   */
  start(): void {
    const { host, members } = this.node;
    if (this.isRunning || members.viewSize < 2) return;
    this.isRunning = true;
    host.setTimer(1 + host.random.below(this.interval), PUSH_PULL);
  }

  onTimer(): void {
    const { node } = this;
    const [partner] = sampleOthers(node, 1, (state) => state === ALIVE);
    // Keep the timer running even if all other members are suspected, because they may turn out to
    // be alive.
    this.isRunning = node.members.viewSize > 1;
    if (this.isRunning) node.host.setTimer(this.interval, PUSH_PULL);
    if (partner !== undefined) this.pushPullNode(node.members.addressAt(partner));
  }

  /** Starts a push-pull exchange with `partner`, unless another exchange is in progress. */
  pushPullNode(partner: Address): void {
    if (this.session !== undefined) return;
    const number = ++this.sessions;
    this.session = { partner, number, own: 0, nextOwn: 0, wanted: 0, retries: 0, timer: 0 };
    this.sendRequest(this.session);
  }

  onRequest(from: Address, { session, wanted, updates }: Request): void {
    this.states.mergeState(from, updates);
    const page = this.pageAt(wanted);
    const next = page.next === NO_MORE ? 0 : page.next;
    this.node.send(from, { kind: 'pushPullReply', session, wanted, next, updates: page.updates });
  }

  onReply(from: Address, reply: Reply): void {
    const { session } = this;
    if (session?.partner !== from || session.number !== reply.session) return;
    if (session.wanted !== reply.wanted) return;
    this.states.mergeState(from, reply.updates);
    this.node.host.cancel(session.timer);
    session.own = session.nextOwn;
    session.wanted = reply.next === 0 ? NO_MORE : reply.next;
    session.retries = RETRIES;
    if (session.own === NO_MORE && session.wanted === NO_MORE) {
      this.session = undefined;
      this.hasCompleted = true;
    } else this.sendRequest(session);
  }

  onRetryTimer(): void {
    const session = this.session!;
    if (session.retries === 0) this.session = undefined;
    else {
      session.retries--;
      this.sendRequest(session);
    }
  }

  private sendRequest(session: Exchange): void {
    const { partner, number, own, wanted } = session;
    session.timer = this.node.host.setTimer(this.node.options.joinRetryTicks, SYNC_RETRY);
    // Build the page before the reply is merged, so that the partner's updates are not echoed back.
    const { updates, next } = this.pageAt(own);
    session.nextOwn = next;
    this.node.send(partner, { kind: 'pushPull', session: number, wanted, updates });
  }

  /**
   * Returns the page of the member table that starts at index `first`, and the index at which the
   * next page starts.
   */
  private pageAt(first: number): { readonly updates: Updates; readonly next: number } {
    const { host, members } = this.node;
    const pageSize = updatesThatFit(host.maxMessageBytes);
    const most = Math.max(0, Math.min(pageSize, members.size - first));
    const words = new Int32Array(most * UPDATE_WORDS);
    let end = 0;
    let index = first;
    for (; index < members.size && end < words.length; index++) {
      if (members.write(index, 0, words, end) !== UNKNOWN) end += UPDATE_WORDS;
    }
    return { updates: { words, start: 0, end }, next: index < members.size ? index : NO_MORE };
  }

  private get interval(): number {
    const { options, members } = this.node;
    return options.pushPullIntervalTicks * pushPullScale(members.viewSize);
  }
}
