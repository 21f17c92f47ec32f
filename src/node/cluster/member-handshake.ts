/**
 * Startup checks for a node that already belongs to a cluster. The node compares its data directory
 * with what its peers have recorded about it. It becomes active only if the directory has not been
 * rolled back and no other running node has the same id. Each peer makes the same checks before it
 * exchanges messages with the node, which catches a node that started while its peers were
 * unreachable.
 */

import type { Address } from '../../host/base/address';
import type { StoreStatus } from '../../hash-table/store/store';
import { claimedMessage, Claims } from './claims';
import {
  type Greeting,
  type GreetingReply,
  type MemberProfile,
  peerOf,
  type Profile,
  SILENCE_TICKS,
  STARTUP_WAIT_TICKS,
  unreachedCondition,
} from './greeting';
import { type Identity, isForked, type Peer } from './identity';
import { addressOf, type Contact, contactOf, isSameAddress } from '../../host/base/contact';
import { knob } from '../../host/knob';
import type { IdentityStore } from './identity-store';
import type { PeerTable } from './peer-table';
import { type PeerCondition, isRolledBack, recoveryFor } from './rollback';
import { DISCOVERY_ROUNDS, type Seed } from './seeds';
import type { NodeSession } from './session';
import { describeZoneChange } from './node-zone';

/**
 * Interval between keep-alive messages to connected peers, in units of `ROUND_TICKS`. An unreachable
 * peer gets one in every round.
 */
const KEEP_ALIVE_ROUNDS = 4;
const CHECKPOINT_ROUNDS = knob('identityCheckpointRounds', 40, 4);
const FORK_HINT =
  'To start a backup as a separate cluster, first convert it with the `fork` command.';

export interface MemberHandshakeListener {
  /**
   * Called when the node has passed its startup checks and saved its new boot number, so it may
   * serve requests.
   */
  activated(): void;
  connectionChanged(peer: Address, isConnected: boolean): void;
  store(): StoreStatus | undefined;
  mayLackData(): boolean;
  conditions(): readonly string[] | undefined;
  /**
   * Returns the current and pending ring owners, or undefined while this node's ring may be
   * outdated.
   */
  owners(): Address[] | undefined;
}

type OwnProfile = Profile & { readonly member: MemberProfile };

export class MemberHandshake {
  private state: MemberProfile['state'] | 'activating' = 'starting';
  private readonly peers: PeerTable;
  private readonly claims: Claims;
  private readonly startedAt: number;
  private rounds = 0;
  /** The `unreachedCondition` of the last round. */
  private unreached: readonly string[] = [];
  /** Addresses that have responded, or refused a connection, during startup. */
  private readonly settled = new Set<string>();
  /** What each peer has recorded about this node's latest boot, keyed by peer id. */
  private readonly ownRecords = new Map<string, Peer>();
  /**
   * The latest profile received from each known peer and its arrival time, keyed by peer id.
   * Includes peers that have not passed the startup checks.
   */
  private readonly heard = new Map<string, { readonly profile: Profile; readonly at: number }>();
  /** The ring owners according to each peer, by peer id. */
  private readonly reportedOwners = new Map<string, readonly Address[]>();
  /**
   * When a peer last reported that it is connected to another node with the same id as this one.
   */
  private duplicateAt = -Infinity;
  /** The latest value of `profile`, and all that it was built from. */
  private built: { readonly inputs: readonly unknown[]; readonly profile: OwnProfile } | undefined;

  constructor(
    private readonly session: NodeSession,
    private readonly identityStore: IdentityStore,
    private readonly listener: MemberHandshakeListener,
  ) {
    const { id, boot, claimedBy, zone } = identityStore.identity;
    if (claimedBy !== undefined) session.halt(claimedMessage(claimedBy));
    if (zone !== session.options.zone)
      session.halt(describeZoneChange(id, zone, session.options.zone));
    this.peers = identityStore.peers;
    this.claims = new Claims(session, boot === 0);
    this.startedAt = session.now;
  }

  onRound(): void {
    const { peers, session, profile } = this;
    if (this.state !== 'active') {
      session.greet(this.startupContacts(), profile);
      this.decide();
      return;
    }
    this.enableAtomicIfReady(false);
    const numbers = peers.present.map(({ number }) => number);
    this.unreached = unreachedCondition(
      numbers.filter((number) => !peers.answersWithin(number, session.slowTicks)),
    );
    const missing = peers.present.filter(({ number }) => !peers.isConnected(number));
    // Dial the disconnected peers. Also dial the --join addresses, because a peer may have moved to
    // one of them.
    if (missing.length > 0 || peers.all.length === 0) {
      const listed = this.unlinkedSeeds().filter(({ origin }) => origin === 'listed');
      session.greet([...missing, ...listed], profile);
    }
    // Probe a name or port range less often but forever, so that a second cluster is detected.
    if (++this.rounds % DISCOVERY_ROUNDS === 0 && session.seeds.isOpen)
      session.greet(this.unlinkedSeeds(), profile);
    if (this.rounds % KEEP_ALIVE_ROUNDS !== 0) return;
    const connected = peers.present.filter(({ number }) => peers.isConnected(number));
    // Request the full peer table from only one peer at a time, in round-robin order.
    const turn = (this.rounds / KEEP_ALIVE_ROUNDS) % connected.length;
    for (const [i, peer] of connected.entries()) session.greet([peer], profile, i === turn);
    if (this.rounds % CHECKPOINT_ROUNDS.on(this.session.host) === 0 && connected.length > 0)
      this.identityStore.checkpoint();
  }

  /** Sends this node's profile to its peers without waiting for the next keep-alive. */
  announce(): void {
    this.session.greet(this.peers.present, this.profile, false);
  }

  onGreeting({ sender, sentAt, wantsPeers }: Greeting): GreetingReply {
    const { session, peers } = this;
    const rejection = this.rejectionOf(sender);
    if (rejection === undefined) {
      const before = this.heard.get(sender.id)?.profile;
      this.observeProfile(sender);
      const isNews =
        before?.session !== sender.session || before.member?.state !== sender.member?.state;
      // If the sender is new, has restarted or has changed state, start a handshake with it too,
      // because messages to it need an outgoing connection.
      if (isNews && this.heard.get(sender.id)?.profile === sender)
        session.greet([sender], this.profile);
    } else if (this.mayBeClaimedBy(sender)) {
      // Request the sender's peer table while posing as a node without a cluster. Two nodes that are
      // both alone would otherwise answer each other's rejected greetings forever.
      session.greet([sender], session.profile(this.identity.storageId));
    }
    const { profile } = this;
    const { founders, founderZones } = this.identity;
    return {
      sender: profile,
      sentAt,
      founders,
      ...(founderZones && { founderZones }),
      peers: wantsPeers
        ? [peerOf(profile, profile.member), ...peers.all]
        : peers.all.filter(({ id }) => id === sender.id),
      rejection,
      duplicate: this.duplicateOf(sender),
      owners: sender.member?.state === 'rolledBack' ? this.listener.owners() : undefined,
    };
  }

  onReply(contact: Contact, reply: GreetingReply): void {
    const { sender } = reply;
    const rejection = reply.rejection ?? this.rejectionOf(sender);
    if (rejection !== undefined) {
      const isForeign = (sender.member ?? this.identity).cluster !== this.identity.cluster;
      if (isForeign && this.session.isListed(contact)) this.session.seeds.markForeign(contact);
      if (this.mayBeClaimedBy(sender) && this.claims.add(reply)) this.yieldTo(sender);
      this.onDisconnected(contact, rejection);
      return;
    }
    if (sender.id === this.identity.id) this.onOwnId(sender);
    else if (this.observeProfile(sender) && sender.member !== undefined) this.onMemberReply(reply);
    this.settle(contact, sender.session, reply.sentAt);
  }

  onDisconnected(contact: Contact, rejection?: string): void {
    if (rejection !== undefined) this.session.reportFailure(contact, rejection);
    this.settle(contact, undefined);
  }

  private get identity(): Identity {
    return this.identityStore.identity;
  }

  /** Stays the same object while nothing in it changes, so results derived from it can be cached. */
  private get profile(): OwnProfile {
    const { identity, durable, isAtomic } = this.identityStore;
    const state = this.state === 'activating' ? 'starting' : this.state;
    const isRebuilding = this.listener.mayLackData();
    const conditions = this.listener.conditions()?.concat(this.unreached);
    const inputs = [identity, durable, isAtomic, state, isRebuilding, conditions?.join()];
    if (this.built?.inputs.every((input, i) => input === inputs[i])) return this.built.profile;
    const { cluster, number, restores, storageId } = identity;
    const member = {
      cluster,
      number,
      state,
      ...durable,
      restores,
      isRebuilding,
      isAtomic: isAtomic || undefined,
      isWaiting: !identity.isMember || undefined,
      conditions: conditions?.length === 0 ? undefined : conditions,
    };
    this.built = { inputs, profile: { ...this.session.profile(storageId), member } };
    return this.built.profile;
  }

  /**
   * Returns the addresses to contact during startup. They include this node's former addresses, to
   * detect whether its data directory was copied from a node that is still running there.
   */
  private startupContacts(): Contact[] {
    const { address } = this.identity;
    const former = [...this.ownRecords.values(), ...(address === undefined ? [] : [address])];
    const heard = [...this.heard.values()].map(({ profile }) => profile);
    return [...this.peers.present, ...this.session.seeds.all, ...former, ...heard].filter(
      ({ port }) => port !== 0,
    );
  }

  private unlinkedSeeds(): Seed[] {
    const { options, seeds } = this.session;
    const known = [options.address, ...this.peers.present];
    return seeds.all.filter((seed) => !known.some((each) => isSameAddress(each, seed)));
  }

  private rejectionOf(sender: Profile): string | undefined {
    const { identity } = this;
    const { id, member } = sender;
    if (member !== undefined) {
      if (member.cluster !== identity.cluster)
        return `${[id, identity.id].sort().join(' and ')} belong to different clusters`;
      const holder = member.number === identity.number ? identity : this.peers.get(member.number);
      if (holder !== undefined && holder.id !== id) {
        return `${holder.id} already has node number ${member.number}; restart ${id} with an empty data directory`;
      }
    }
    const tooOld = this.session.releaseMismatch(sender);
    if (tooOld !== undefined) return tooOld;
    if (identity.isAtomic === true && sender.supportsAtomic !== true)
      return `the cluster uses atomic operations, which ${id} does not support; do not set replication.atomic to false`;
    return this.session.settingsMismatch(sender);
  }

  private duplicateOf(sender: Profile): Contact | undefined {
    const known = this.peers.named(sender.id);
    const isDuplicate =
      known !== undefined && this.peers.isConnected(known.number) && !isSameAddress(known, sender);
    return isDuplicate ? contactOf(known) : undefined;
  }

  private isStale(member: MemberProfile): boolean {
    const record = this.peers.get(member.number);
    return record !== undefined && isRolledBack(member, record, this.identity.restores);
  }

  /**
   * Records a peer's profile. If the peer is active and its data has not been rolled back, allows
   * messages to be exchanged with it. Returns false, without recording anything, if another node
   * already uses the peer's id.
   */
  private observeProfile(sender: Profile): boolean {
    const { id, member } = sender;
    if (id === this.identity.id || this.duplicateOf(sender) !== undefined) return false;
    if (member !== undefined) {
      if (member.restores > this.identity.restores)
        this.identityStore.change({ restores: member.restores });
      if (member.state === 'active' && !this.isStale(member))
        this.peers.admit(peerOf(sender, member), sender.session);
      this.peers.setConditions(member.number, sender.session, member.conditions);
      if (member.isAtomic === true) this.enableAtomicIfReady(true);
    }
    if (this.peers.named(id) !== undefined)
      this.heard.set(id, { profile: sender, at: this.session.now });
    return true;
  }

  private enableAtomicIfReady(isEnabledByPeer: boolean): void {
    // Notify the peers immediately, because they make no promises until they enable consensus too.
    this.identityStore.enableAtomicIfReady(isEnabledByPeer, this.announce.bind(this));
  }

  private onOwnId(sender: Profile): void {
    if (this.state === 'active' || sender.member?.state !== 'active') return;
    this.session.halt(`another ${sender.id} is running at ${addressOf(sender)}. ${FORK_HINT}`);
  }

  private onMemberReply({ sender, peers, duplicate, owners }: GreetingReply): void {
    const { session, identity } = this;
    if (owners !== undefined) this.reportedOwners.set(sender.id, owners);
    for (const peer of peers) {
      if (peer.id === identity.id) this.ownRecords.set(sender.id, peer);
      // Merge the sender's records of other nodes. Skip its record of itself, which
      // `observeProfile` has already checked for rollback.
      else if (peer.id !== sender.id && peer.number !== identity.number) this.peers.learn(peer);
    }
    if (duplicate !== undefined) {
      this.duplicateAt = session.now;
      session.reportDuplicate(duplicate);
    }
    const { address } = session.options;
    const own = this.ownRecords.get(sender.id);
    if (own?.hasBegunJoin === true && !identity.isMember)
      this.identityStore.change({ isMember: true });
    const isAdmitted = own?.session === session.id;
    if (isAdmitted && (identity.address === undefined || this.hasMoved))
      this.identityStore.change({ address });
  }

  private get hasMoved(): boolean {
    const { address } = this.identity;
    return address !== undefined && !isSameAddress(address, this.session.options.address);
  }

  private settle(contact: Contact, session: number | undefined, sentAt?: number): void {
    if (this.state !== 'active') this.settled.add(addressOf(contact));
    for (const peer of this.peers.observe(contact, session, sentAt))
      this.listener.connectionChanged(peer, this.peers.isConnected(peer));
    this.decide();
  }

  private decide(): void {
    const { session, identity } = this;
    const evidence = [...this.ownRecords.values()].find((record) =>
      isRolledBack(identity, record, identity.restores),
    );
    if (this.state === 'active' || this.state === 'activating') {
      if (evidence === undefined) return;
      session.report(
        'rolledBack',
        'a peer reports that the data directory is an old copy; restarting',
      );
      session.host.restart();
    }
    this.state = evidence === undefined ? 'starting' : 'rolledBack';
    const haveAllResponded = this.startupContacts().every((each) =>
      this.settled.has(addressOf(each)),
    );
    if (!haveAllResponded && session.now - this.startedAt < STARTUP_WAIT_TICKS) return;
    if (session.now - this.duplicateAt < STARTUP_WAIT_TICKS) return;
    if (evidence === undefined) this.activate();
    else this.recover(evidence);
  }

  private recover(evidence: Peer): void {
    const { session, identity } = this;
    const problem = 'the data directory is an old copy';
    const peers = this.dataHolders();
    const recovery = recoveryFor(
      peers.map((peer) => this.conditionOf(peer)),
      session.options.settings.store!,
    );
    if (recovery === 'wait') {
      const silent = peers
        .filter((peer) => this.conditionOf(peer) === 'unknown')
        .map(({ id }) => id);
      session.report(
        'rolledBack',
        `${problem}; waiting for ${silent.join(', ')} to respond before deciding whether to keep or rebuild the data. If one of those nodes has lost its data, start that node with an empty data directory`,
      );
    } else if (recovery === 'restore') {
      session.report(
        'restored',
        `${problem}, but the other nodes cannot rebuild the data, so this node keeps the copy. Writes made after the copy was taken may be lost, and deleted keys may reappear`,
      );
      this.identityStore.change({ restores: identity.restores + 1 });
      this.activate();
    } else if (
      [evidence, identity.address ?? evidence].some((each) =>
        isSameAddress(each, session.options.address),
      )
    ) {
      session.reset(this.peers.present, problem);
    } else {
      // The data directory is outdated and the node has a new address, so someone may be testing a
      // backup. Stop, to avoid replacing the original node, which may only be restarting.
      session.halt(
        `${problem} from node ${identity.id}, which last ran at ${addressOf(evidence)}. To replace that node, start with an empty data directory and --join. ${FORK_HINT}`,
      );
    }
  }

  /**
   * Returns the peers that may hold data: the ring owners that other nodes have reported or, if
   * there are no reports, all current peers. The reports are preferred because the local peer table
   * also lists nodes that own no tokens.
   */
  private dataHolders(): Peer[] {
    if (this.reportedOwners.size === 0) return this.peers.present;
    const owners = new Set([...this.reportedOwners.values()].flat());
    return this.peers.all.filter(({ number }) => owners.has(number));
  }

  private conditionOf({ id }: Peer): PeerCondition {
    const heard = this.heard.get(id);
    if (heard === undefined || this.session.now - heard.at >= SILENCE_TICKS) return 'unknown';
    const { member } = heard.profile;
    if (member === undefined || member.state === 'rolledBack' || member.isRebuilding)
      return 'damaged';
    return member.state === 'active' && !this.isStale(member) ? 'intact' : 'unknown';
  }

  private activate(): void {
    this.state = 'activating';
    this.enableAtomicIfReady(false);
    // Choose a boot number above any that peers have seen. After a restore from backup, they may
    // remember request ids and incarnations from boots that the backup does not contain.
    const last = Math.max(
      this.identity.boot,
      ...[...this.ownRecords.values()].map(({ boot }) => boot),
    );
    this.identityStore.beginBoot(last + 1, () => {
      this.state = 'active';
      this.session.greet([...this.peers.present, ...this.unlinkedSeeds()], this.profile);
      this.listener.activated();
    });
  }

  private mayBeClaimedBy({ member }: Profile): boolean {
    const { cluster, claimedBy } = this.identity;
    const isAlone =
      this.peers.all.length === 0 && claimedBy === undefined && !isForked(this.identity);
    return isAlone && member !== undefined && member.cluster !== cluster;
  }

  private yieldTo(claimant: Profile): void {
    const store = this.listener.store();
    if (store?.isRecovered !== true) return;
    if (store.keys === 0)
      this.session.reset([claimant], `this node belongs to the cluster of ${claimant.id}`);
    this.identityStore.change({ claimedBy: contactOf(claimant) }, () =>
      this.session.halt(claimedMessage(claimant)),
    );
  }
}
