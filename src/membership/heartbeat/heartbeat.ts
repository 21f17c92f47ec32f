/**
 * Membership by gossiped heartbeats (van Renesse, Minsky and Hayden, 1998; the course's MP1).
 *
 * Each period, a node increments its heartbeat and sends its member table to a few random members,
 * which keep the higher heartbeat of each row. A member whose heartbeat has not advanced for
 * `failTicks` is suspected and left out of gossip, so that stale rows stop spreading. Each period
 * the node also sends its own row to one suspect, which heals partitions. After `removeTicks` the
 * member is removed, but its row remains so that old gossip cannot bring it back. A node that
 * learns of its own removal rejoins with a higher incarnation. Groups that have removed each other
 * merge through an introducer or, if no introducer is reachable, by contacting removed members.
 */

import type { Address } from '../../host/base/address';
import type { Host, TimerKind } from '../../host/host';
import { invariant } from '../../host/base/invariant';
import type { Message } from '../../host/base/message';
import { CONTACT } from './introducers';
import { fanOutOf } from './fan-out';
import { HeartbeatBase, PERIOD } from './heartbeat-base';
import { bytesForRows, type HeartbeatMessage, rowsThatFit } from './heartbeat-messages';
import { packedAddress, packedHeartbeat, packRow, ROW_WORDS, type Rows, RowWriter } from './rows';
import { firstIncarnationOfBoot } from '../core/incarnations';
import { ALIVE, MemberTable, OWN_ROW, REMOVED, SUSPECTED } from './member-table';
import type { MembershipListener, MemberState } from '../core/membership';

/** Parameters of the gossiped heartbeat protocol. */
export interface HeartbeatOptions {
  /** Seed nodes to join through. A node that is in this list starts a group on its own. */
  readonly introducers: readonly Address[];
  /** Ticks between gossip rounds; at least 1. */
  readonly periodTicks: number;
  /** Ticks without a new heartbeat before a member is suspected (the course's TFAIL). */
  readonly failTicks: number;
  /** Ticks without a new heartbeat before a member is removed (the course's TREMOVE). */
  readonly removeTicks: number;
  /** Ticks between join requests until the node receives a reply. */
  readonly joinRetryTicks: number;
  /**
   * Gossip targets per round. `auto` picks the fewest random members that keep false removals rare,
   * and `all` sends to every member.
   */
  readonly fanOut: 'auto' | 'all' | number;
  /**
   * How a restarted node chooses its incarnation. `kept` derives it from the persisted boot count,
   * and `clock` from the wall clock. `learned` starts at 0 and raises it when a peer reports a
   * removal. `forgotten` always uses 0.
   */
  readonly incarnations: 'kept' | 'clock' | 'learned' | 'forgotten';
  /** Whether a node contacts removed members while its view contains no introducer. */
  readonly heal: boolean;
}

/**
 * The smallest usable message size limit. A message must fit the sender's own member table row plus
 * one other.
 */
export const MIN_MESSAGE_BYTES = bytesForRows(2);

/**
 * Buffers that all nodes use, because a set for each node of a large cluster would not fit in the
 * CPU cache. They carry no state from one handler call to the next.
 */
const SHARED = {
  /**
   * The live peers that `checkTimeouts` has just found, each as its packed row or else as the
   * complement (`~`) of its row number.
   */
  peers: new Int32Array(0),
  packedWriter: new RowWriter(),
};

export class Heartbeat extends HeartbeatBase<HeartbeatOptions> {
  private readonly table = new MemberTable();
  /** The number of valid elements in `SHARED.peers`. */
  private peerCount = 0;
  private areAllPeersPacked = true;
  /** The member table row numbers of the peers that were suspected at the last timeout check. */
  private suspects: number[] = [];
  private readonly writer = new RowWriter();
  /** Cached fan-out, valid while the view size equals `cachedViewSize`. */
  private cachedFanOut = 0;
  private cachedViewSize = 0;
  /** The failure timeout (`failTicks`), measured in gossip periods. */
  private readonly failPeriods: number;
  private readonly removePeriods: number;

  constructor(host: Host, options: HeartbeatOptions, listener: MembershipListener) {
    super(host, options, listener);
    if (host.maxMessageBytes < MIN_MESSAGE_BYTES) {
      throw new RangeError(
        `the message size limit of ${host.maxMessageBytes} bytes is too small: the heartbeat protocol needs at least ${MIN_MESSAGE_BYTES}`,
      );
    }
    const row = this.table.add(host.self);
    this.table.incarnation[row] = this.firstIncarnation(firstIncarnationOfBoot(host.boot));
    this.table.setState(row, ALIVE);
    this.failPeriods = options.failTicks / options.periodTicks;
    this.removePeriods = options.removeTicks / options.periodTicks;
  }

  protected get incarnation(): number {
    return this.table.incarnation[OWN_ROW]!;
  }

  protected set incarnation(incarnation: number) {
    this.table.incarnation[OWN_ROW] = incarnation;
  }

  protected get heartbeat(): number {
    return this.table.heartbeat[OWN_ROW]!;
  }

  stateOf(member: Address): MemberState | undefined {
    const row = this.table.find(member);
    if (row < 0) return undefined;
    const state = this.table.stateOf(row);
    return state === ALIVE ? 'alive' : state === SUSPECTED ? 'suspected' : 'removed';
  }

  incarnationOf(member: Address): number {
    return this.table.incarnation[this.table.find(member)]!;
  }

  silenceOf(member: Address): number {
    const { table } = this;
    const row = table.find(member);
    table.refresh(row);
    return (table.heartbeat[OWN_ROW]! - table.heardAt[row]! + 1) * this.options.periodTicks;
  }

  *members(): Iterable<Address> {
    for (let row = 0; row < this.table.size; row++) {
      if (this.table.stateOf(row) !== REMOVED) yield this.table.address[row]!;
    }
  }

  override onMessage(from: Address, received: Message): boolean {
    const message = received as HeartbeatMessage;
    switch (message.kind) {
      case 'gossip':
        this.merge(message.rows);
        return true;
      case 'joinReply':
        this.introducers.inGroup = true;
        this.merge(message.rows);
        return true;
      default:
        return super.onMessage(from, received);
    }
  }

  onTimer(kind: TimerKind): void {
    if (kind === CONTACT) this.contactIntroducers();
    else this.onPeriod();
  }

  inspect(): unknown {
    const { table } = this;
    for (let row = 0; row < table.size; row++) table.refresh(row);
    return Array.from({ length: table.size }, (_, row) => ({
      member: table.address[row],
      state: this.stateOf(table.address[row]!),
      incarnation: table.incarnation[row],
      heartbeat: table.heartbeat[row],
      heardAt: table.heardAt[row],
    }));
  }

  private onPeriod(): void {
    this.host.setTimer(this.options.periodTicks, PERIOD);
    this.checkTimeouts();
    this.table.heartbeat[OWN_ROW]!++;
    if (this.peerCount > 0) this.gossip();
    if (this.suspects.length > 0) this.gossipToSuspect();
    if (this.options.heal && this.viewSize < this.table.size) this.gossipToRemoved();
  }

  /** Suspects or removes members that have timed out, and rebuilds `peers` and `suspects`. */
  private checkTimeouts(): void {
    const { table, failPeriods, removePeriods } = this;
    const { heartbeat, heardAt, size } = table;
    const now = heartbeat[OWN_ROW]!;
    if (SHARED.peers.length < size) SHARED.peers = new Int32Array(table.address.length);
    this.peerCount = 0;
    this.areAllPeersPacked = true;
    this.suspects = [];
    const timeout = Math.ceil(Math.min(failPeriods, removePeriods));
    for (let row = 1; row < size; row++) {
      const first = row;
      row = table.packLivePeers(first, timeout, SHARED.peers, this.peerCount);
      this.peerCount += row - first;
      if (row === size) break;
      if (table.stateOf(row) === REMOVED) continue;
      table.refresh(row);
      const silence = now - heardAt[row]!;
      if (silence >= removePeriods) this.removeNode(row);
      else if (silence < failPeriods) {
        SHARED.peers[this.peerCount++] = ~row;
        this.areAllPeersPacked = false;
      } else {
        this.suspects.push(row);
        if (table.stateOf(row) === ALIVE) this.suspectNode(row);
      }
    }
  }

  /**
   * Splits the member table into message-sized chunks, and sends each chunk to its own random
   * choice of `fanOut` members.
   */
  private gossip(): void {
    const fanOut = this.fanOut();
    const { peers } = SHARED;
    const { peerCount } = this;
    // The chunks are copies, so `peers` can be shuffled in place.
    for (const rows of this.encodeChunks()) {
      const message: HeartbeatMessage = { kind: 'gossip', rows };
      for (let sent = 0; sent < fanOut && sent < peerCount; sent++) {
        const pick = sent + this.host.random.below(peerCount - sent);
        const target = peers[pick]!;
        peers[pick] = peers[sent]!;
        peers[sent] = target;
        this.host.send(target < 0 ? this.table.address[~target]! : packedAddress(target), message);
      }
    }
  }

  /**
   * Sends this node's heartbeat to one suspected member. Without this, two nodes that suspect each
   * other after a partition would exchange no messages until each had removed the other.
   */
  private gossipToSuspect(): void {
    const row = this.suspects[this.host.random.below(this.suspects.length)]!;
    this.sendOwnRow(this.table.address[row]!);
  }

  /**
   * Sends this node's heartbeat to one removed member, if the view contains no introducer. While an
   * introducer is in the view this is unnecessary, because separated nodes rejoin through it.
   */
  private gossipToRemoved(): void {
    const { table, host } = this;
    const { introducers } = this.options;
    if (this.introducers.missingFrom(this).length < introducers.length) return;
    const removed = table.address
      .subarray(0, table.size)
      .filter((member, row) => table.stateOf(row) === REMOVED && !introducers.includes(member));
    if (removed.length === 0) return;
    // Taking turns bounds the time to reach a live member. The offset spreads the senders' targets.
    this.sendOwnRow(removed[(this.heartbeat + host.self) % removed.length]!);
  }

  private sendOwnRow(to: Address): void {
    this.sendTo(to, { kind: 'gossip', rows: this.encodeRows(0, 0, false) });
  }

  private fanOut(): number {
    if (this.cachedViewSize !== this.viewSize) {
      this.cachedViewSize = this.viewSize;
      this.cachedFanOut = fanOutOf(this.options, this.viewSize);
    }
    return this.cachedFanOut;
  }

  /**
   * Splits the member table evenly over as few messages as possible. Every message includes this
   * node's own heartbeat.
   */
  private encodeChunks(): Rows[] {
    const capacity = rowsThatFit(this.host.maxMessageBytes) - 1;
    const count = Math.max(1, Math.ceil(this.peerCount / capacity));
    const length = Math.ceil(this.peerCount / count);
    // Packing a small table gains little, and recordings of real nodes contain wide rows.
    const mayPack = count > 1 && this.areAllPeersPacked;
    const chunks = [];
    for (let part = 0; part < count; part++)
      chunks.push(this.encodeRows(part * length, length, mayPack));
    return chunks;
  }

  private encodeRows(first: number, length: number, mayPack: boolean): Rows {
    const { writer } = this;
    const { peers, packedWriter } = SHARED;
    const { address, incarnation, heartbeat } = this.table;
    const end = Math.min(first + length, this.peerCount);
    const own = packRow(this.host.self, incarnation[OWN_ROW]!, heartbeat[OWN_ROW]!);
    if (mayPack && own >= 0) return packedWriter.writePacked(own, peers.subarray(first, end));
    writer.begin(1 + end - first);
    writer.add(this.host.self, incarnation[OWN_ROW]!, heartbeat[OWN_ROW]!);
    for (let peer = first; peer < end; peer++) {
      const word = peers[peer]!;
      if (word >= 0) writer.add(packedAddress(word), 0, packedHeartbeat(word));
      else writer.add(address[~word]!, incarnation[~word]!, heartbeat[~word]!);
    }
    return writer.finish();
  }

  /** Merges received member table rows, keeping the newer information about each member. */
  private merge(rows: Rows): void {
    const { start, end } = rows;
    if ('packed' in rows) {
      const { packed } = rows;
      for (let i = start; i < end; i++) {
        i = this.table.mergePacked(packed, i, end);
        if (i < end) this.mergeChange(packedAddress(packed[i]!), 0, packedHeartbeat(packed[i]!));
      }
      return;
    }
    const { words } = rows;
    for (let i = start; i < end; i += ROW_WORDS) {
      i = this.table.mergeHeartbeats(words, i, end);
      if (i < end) this.mergeChange(words[i]!, words[i + 1]!, words[i + 2]!);
    }
  }

  /**
   * Merges a received row that `mergeHeartbeats` cannot handle: it describes this node, a member
   * that is new, suspected or removed, or a member whose incarnation differs from the known one.
   */
  private mergeChange(member: Address, incarnation: number, heartbeat: number): void {
    const { table } = this;
    const row = table.find(member);
    if (row < 0) {
      this.addNode(table.add(member), incarnation, heartbeat);
      return;
    }
    table.refresh(row);
    const known = table.incarnation[row]!;
    const isNewer = incarnation === known && heartbeat > table.heartbeat[row]!;
    if (row === OWN_ROW) {
      if (incarnation > known) this.refute(incarnation);
    } else if (isNewer) this.onNewerHeartbeat(row, heartbeat);
    else if (incarnation > known) {
      if (table.stateOf(row) === REMOVED) this.addNode(row, incarnation, heartbeat);
      else this.restartNode(row, incarnation, heartbeat);
    }
  }

  private addNode(row: number, incarnation: number, heartbeat: number): void {
    const { table } = this;
    const member = table.address[row]!;
    this.markAlive(row, incarnation, heartbeat);
    this.viewSize++;
    this.record({ kind: 'joined', member, incarnation });
    this.listener.joined(member, incarnation);
  }

  private restartNode(row: number, incarnation: number, heartbeat: number): void {
    const { table } = this;
    const member = table.address[row]!;
    invariant(incarnation > table.incarnation[row]!, 'a member returns with a higher incarnation');
    const wasSuspected = table.stateOf(row) === SUSPECTED;
    this.markAlive(row, incarnation, heartbeat);
    if (wasSuspected) this.notifyAliveAgain(member);
    this.record({ kind: 'returned', member, incarnation });
    this.listener.returned(member, incarnation);
  }

  private markAlive(row: number, incarnation: number, heartbeat: number): void {
    const { table } = this;
    table.incarnation[row] = incarnation;
    table.heartbeat[row] = heartbeat;
    table.heardAt[row] = table.heartbeat[OWN_ROW]!;
    table.setState(row, ALIVE);
  }

  /**
   * Handles a newer heartbeat from a suspected or removed member. A suspected member becomes alive
   * again, and a removed member is told to rejoin.
   */
  private onNewerHeartbeat(row: number, heartbeat: number): void {
    const { table } = this;
    const member = table.address[row]!;
    const incarnation = table.incarnation[row]!;
    if (table.stateOf(row) === REMOVED) {
      table.heartbeat[row] = heartbeat;
      this.notifyOfRemoval(member, incarnation);
      return;
    }
    this.markAlive(row, incarnation, heartbeat);
    this.notifyAliveAgain(member);
  }

  private notifyAliveAgain(member: Address): void {
    this.record({ kind: 'aliveAgain', member });
    this.listener.aliveAgain(member);
  }

  private suspectNode(row: number): void {
    const member = this.table.address[row]!;
    this.table.setState(row, SUSPECTED);
    this.record({ kind: 'suspected', member });
    this.listener.suspected(member);
  }

  private removeNode(row: number): void {
    const member = this.table.address[row]!;
    invariant(this.viewSize > 1, 'the view always contains this node');
    this.table.setState(row, REMOVED);
    this.viewSize--;
    this.record({ kind: 'removed', member, incarnation: this.table.incarnation[row]! });
    this.listener.removed(member);
  }

  /** Removes a member that is leaving. Later gossip about the same incarnation cannot re-add it. */
  protected handleLeave(member: Address, incarnation: number): void {
    const { table } = this;
    const row = table.find(member);
    if (row <= OWN_ROW || table.incarnation[row]! > incarnation) return;
    if (table.stateOf(row) === REMOVED) return;
    table.refresh(row);
    table.incarnation[row] = incarnation;
    table.setState(row, REMOVED);
    this.viewSize--;
    this.record({ kind: 'left', member, incarnation });
    this.listener.left(member);
  }

  /**
   * Returns the incarnation that this node starts with, according to the `incarnations` option.
   * @param fromBootCount the incarnation derived from the persisted boot count
   */
  private firstIncarnation(fromBootCount: number): number {
    const { host, options } = this;
    switch (options.incarnations) {
      case 'kept':
        return fromBootCount;
      case 'clock':
        return Math.max(0, host.wallNow());
      default:
        return 0;
    }
  }

  protected override refute(incarnation: number): boolean {
    return this.options.incarnations !== 'forgotten' && super.refute(incarnation);
  }

  protected handleJoin(from: Address, incarnation: number, heartbeat: number): void {
    const row = this.table.find(from);
    if (row > OWN_ROW) this.notifyIfRemoved(from, row, incarnation);
    this.mergeChange(from, incarnation, heartbeat);
    this.checkTimeouts();
    for (const rows of this.encodeChunks()) this.sendTo(from, { kind: 'joinReply', rows });
  }

  /** Sends a removal notice if a removed member tries to join without a higher incarnation. */
  private notifyIfRemoved(member: Address, row: number, incarnation: number): void {
    const known = this.table.incarnation[row]!;
    const isRemoved = this.table.stateOf(row) === REMOVED && incarnation <= known;
    if (isRemoved) this.notifyOfRemoval(member, known);
  }
}
