/**
 * Decides which cluster a node with an empty data directory belongs to. The node joins an existing
 * cluster if it finds one, and only otherwise creates a new one.
 *
 * With `--bootstrap-expect`, only the node with the lowest id in the `--join` list may create a
 * cluster, and only after every listed node has reported that it belongs to no cluster. Nodes that
 * share a `--join` list therefore create exactly one cluster. A wiped node cannot create a second
 * cluster while any listed node still has its data, even if that node is down.
 *
 * A DNS name or port range may show each node only some of the others. Every node then remembers
 * the nodes that contacted it and lists them in its replies, and the creator must account for all of
 * those nodes. Of two would-be creators that share a founder, the one that reached it second learns
 * of the other and waits for it, so only the one with the lower id can create a cluster.
 */

import {
  type Greeting,
  type GreetingReply,
  type Profile,
  SILENCE_TICKS,
  STARTUP_WAIT_TICKS,
} from './greeting';
import type { Candidate, Identity, Peer } from './identity';
import { addressOf, type Contact, isSameAddress } from '../../host/base/contact';
import { numberFor } from './node-numbers';
import type { Seed } from './seeds';
import { randomId, type NodeSession } from './session';
import { describeZoneChange, withZone } from './node-zone';

/**
 * A node that has lost its data adds this margin to the last boot number that its peers remember.
 * The margin avoids reusing the numbers of later boots that those peers did not see.
 */
const BOOTS_SKIPPED = 16;
/** How long a port of a range may stay silent before it counts as unused. */
const UNUSED_PORT_TICKS = 10_000;

type Cluster = Pick<Identity, 'cluster' | 'founders' | 'founderZones' | 'restores' | 'peers'>;

export class Bootstrap {
  private readonly startedAt: number;
  /** The addresses to contact besides the seeds: the nodes to rejoin and those discovered so far. */
  private readonly discovered = new Map<string, Contact>();
  /**
   * The latest handshake reply from each address; undefined if the last connection to it failed.
   */
  private readonly replies = new Map<string, GreetingReply | undefined>();
  /** The addresses whose latest handshake was rejected. */
  private readonly rejected = new Set<string>();
  /** The ids of the members and would-be founders seen so far; empty unless the seed list is open. */
  private readonly heardFrom = new Set<string>();
  /** For each node id, when that node last reported that it belongs to no cluster. */
  private readonly emptyAt = new Map<string, number>();
  /**
   * The handshake replies received from active members of a cluster that this node may join, keyed
   * by the sender's id.
   */
  private readonly offers = new Map<string, GreetingReply>();
  private firstOfferAt = Infinity;
  /** Whether at least one node has reported that its `--join` list contains this node. */
  private isListed = false;

  constructor(
    private readonly session: NodeSession,
    private readonly candidate: Candidate,
    private readonly done: (identity: Identity) => void,
  ) {
    this.startedAt = session.now;
    for (const contact of candidate.rejoin) this.discovered.set(addressOf(contact), contact);
  }

  onRound(): void {
    this.session.greet(this.contacts, this.profile);
    this.decide();
  }

  onGreeting({ sender, sentAt, isListed }: Greeting): GreetingReply {
    const rejection = this.session.releaseMismatch(sender) ?? this.session.settingsMismatch(sender);
    this.isListed ||= isListed;
    if (sender.member === undefined) this.emptyAt.set(sender.id, this.session.now);
    if (rejection === undefined || sender.member !== undefined) this.remember(sender);
    this.discover([sender]);
    const heardFrom = this.session.seeds.isOpen ? [...this.heardFrom] : undefined;
    return { sender: this.profile, sentAt, founders: [], peers: [], rejection, heardFrom };
  }

  onReply(contact: Contact, reply: GreetingReply): void {
    const { session } = this;
    const { sender, sentAt } = reply;
    const rejection = session.releaseMismatch(sender) ?? reply.rejection;
    const isOwnCluster = this.recordIn(reply) !== undefined;
    if (rejection !== undefined) {
      if (isOwnCluster) session.halt(`cannot join ${addressOf(contact)}: ${rejection}`);
      this.onDisconnected(contact, rejection);
      return;
    }
    this.replies.set(addressOf(contact), reply);
    this.rejected.delete(addressOf(contact));
    this.remember(sender);
    const isInvited = session.isListed(contact) && this.candidate.rejoin.length === 0;
    // Ignore the reply if its sender has since reported that it belongs to no cluster. That sender
    // has lost its data, and may now be creating a new cluster with this node.
    const isCurrent = sentAt >= (this.emptyAt.get(sender.id) ?? -Infinity);
    if (sender.member?.state === 'active' && (isOwnCluster || isInvited) && isCurrent) {
      if (sender.id === this.candidate.id) {
        session.halt(
          `another ${sender.id} is running at ${addressOf(sender)}. Stop it, or choose a different --node-id.`,
        );
      }
      this.offers.set(sender.id, reply);
      this.firstOfferAt = Math.min(this.firstOfferAt, session.now);
      this.discover(reply.peers.filter(({ hasLeft }) => hasLeft !== true));
    }
    this.decide();
  }

  onDisconnected(contact: Contact, rejection?: string): void {
    const { session } = this;
    this.replies.set(addressOf(contact), undefined);
    if (rejection === undefined) this.rejected.delete(addressOf(contact));
    else {
      this.rejected.add(addressOf(contact));
      // With --bootstrap-expect, keep running after a rejection, because the other node may be the
      // misconfigured one. So may a node that was found through a port range or a shared name.
      const isNamed = (seed: Seed) => seed.origin === 'listed' && isSameAddress(seed, contact);
      if (session.options.bootstrapExpect === undefined && session.seeds.all.some(isNamed)) {
        session.halt(`cannot join ${addressOf(contact)}: ${rejection}`);
      }
      session.reportFailure(contact, rejection);
    }
    this.decide();
  }

  /** The addresses that must have a node: all seeds except the unused ports of a range. */
  private get seeds(): Contact[] {
    const used = this.session.seeds.all.filter((seed) => !this.isUnused(seed));
    return [...used, ...this.candidate.rejoin];
  }

  private get contacts(): Contact[] {
    return [...this.session.seeds.all, ...this.discovered.values()];
  }

  private get expects(): number | undefined {
    const hasCluster = this.offers.size > 0 || this.candidate.rejoin.length > 0;
    return hasCluster ? undefined : this.session.options.bootstrapExpect;
  }

  private get profile(): Profile {
    return { ...this.session.profile(this.candidate.storageId), expects: this.expects };
  }

  private recordIn({ peers }: GreetingReply): Peer | undefined {
    return peers.find(({ id }) => id === this.candidate.id);
  }

  private isUnused(seed: Seed): boolean {
    const { now, seeds } = this.session;
    const address = addressOf(seed);
    if (seed.origin !== 'range' || this.rejected.has(address) || this.nodeAt(seed)) return false;
    const hasFailed = this.replies.has(address) && this.replies.get(address) === undefined;
    return hasFailed || now - seeds.changedAt >= UNUSED_PORT_TICKS;
  }

  private remember({ id, member, expects }: Profile): void {
    if (this.session.seeds.isOpen && (member !== undefined || expects !== undefined))
      this.heardFrom.add(id);
  }

  private discover(contacts: readonly Contact[]): void {
    const known = new Set(this.contacts.map(addressOf));
    const added = contacts.filter((each) => each.port !== 0 && !known.has(addressOf(each)));
    for (const contact of added) this.discovered.set(addressOf(contact), contact);
    this.session.greet(added, this.profile);
  }

  private decide(): void {
    const { now } = this.session;
    const hasWaited = now - this.startedAt >= STARTUP_WAIT_TICKS;
    const haveAllResponded =
      this.session.seeds.isResolved &&
      this.contacts.every((each) => this.replies.has(addressOf(each)));
    if (this.offers.size > 0) {
      if (haveAllResponded || now - this.firstOfferAt >= STARTUP_WAIT_TICKS) this.join();
    } else if (this.session.seeds.all.length + this.candidate.rejoin.length === 0) {
      // Wait before creating a single-node cluster. If this node has lost its data, its former
      // peers are still dialing it and need time to connect.
      if (hasWaited) this.create([this.profile]);
    } else if (this.mayCreate()) this.create(this.founders());
    else if (hasWaited) this.reportWaiting();
  }

  /**
   * Returns the profile of the node at an address, or undefined if it has not responded recently.
   */
  private nodeAt(contact: Contact): Profile | undefined {
    const reply = this.replies.get(addressOf(contact));
    return reply && this.session.now - reply.sentAt < SILENCE_TICKS ? reply.sender : undefined;
  }

  /**
   * Returns the nodes that are ready to create a new cluster: this node, and the reachable nodes
   * with the same `--bootstrap-expect` value.
   */
  private founders(): Profile[] {
    const nodes = this.contacts.flatMap((contact) => this.nodeAt(contact) ?? []);
    const willing = [...nodes, this.profile].filter(({ expects }) => expects === this.expects);
    return [...new Map(willing.map((node) => [node.id, node])).values()];
  }

  /** Returns the ids that this node or a reachable node has heard from, but that are not founders. */
  private absentees(): string[] {
    const reachable = this.contacts.filter((contact) => this.nodeAt(contact) !== undefined);
    const reported = reachable.flatMap(
      (each) => this.replies.get(addressOf(each))!.heardFrom ?? [],
    );
    const ids = new Set([...this.heardFrom, ...reported]);
    for (const { id } of this.founders()) ids.delete(id);
    return [...ids];
  }

  private mayCreate(): boolean {
    const { expects, session, candidate } = this;
    if (expects === undefined || !this.isListed || !session.seeds.isResolved) return false;
    const defers = (node: Profile | undefined) =>
      node?.expects === expects && (node.session === session.id || node.id > candidate.id);
    const founders = this.founders();
    if (founders.length < expects || !this.seeds.every((seed) => defers(this.nodeAt(seed))))
      return false;
    return !session.seeds.isOpen || (founders.every(defers) && this.absentees().length === 0);
  }

  private reportWaiting(): void {
    const silent = this.seeds.filter((seed) => this.nodeAt(seed) === undefined);
    if (this.expects === undefined) {
      for (const seed of silent)
        if (!this.rejected.has(addressOf(seed))) this.session.reportFailure(seed);
    }
    this.session.report('waiting', this.obstacle(silent));
  }

  private obstacle(silent: readonly Contact[]): string {
    const { expects } = this;
    const nodes = this.seeds.flatMap((seed) => this.nodeAt(seed) ?? []);
    if (
      nodes.some(({ member }) => member !== undefined) ||
      (expects === undefined && nodes.length === 0)
    ) {
      return 'waiting for a running member of the cluster';
    }
    if (expects === undefined) {
      return 'no node in --join belongs to a cluster yet. To create one, start every node with --bootstrap-expect N, where N is the number of nodes';
    }
    if (silent.length > 0)
      return `waiting for ${silent.map(addressOf).join(', ')} before creating a cluster`;
    const twins = nodes.filter((a) => nodes.some((b) => a.id === b.id && a.session !== b.session));
    if (twins.length > 0)
      return `each node needs its own --node-id, but found ${twins.map((node) => `${node.id} at ${addressOf(node)}`).join(', ')}`;
    const other = nodes.find((node) => node.expects !== expects);
    if (other !== undefined)
      return `${other.id} was not started with --bootstrap-expect ${expects}`;
    const absent = this.absentees();
    if (absent.length > 0)
      return `waiting for ${absent.join(', ')} (seen earlier, or by other nodes) before creating a cluster. If a node is gone permanently, restart the nodes that are waiting`;
    return `found ${this.founders().length} of ${expects} expected nodes; all need the same --join list`;
  }

  private create(founders: readonly Profile[]): void {
    const { session } = this;
    const peers: Peer[] = [];
    for (const { id, host, port, storageId, supportsAtomic, zone } of founders) {
      peers.push({
        number: numberFor(id, peers),
        id,
        host,
        port,
        storageId,
        supportsAtomic,
        boot: 0,
        ...withZone(zone),
      });
    }
    peers.sort((a, b) => a.number - b.number);
    const cluster = [1, 2, 3].map(() => randomId(session.host.random).toString(16)).join('-');
    session.report('created', `created a new cluster of ${peers.map(({ id }) => id).join(' ')}`);
    const zones = peers.flatMap(({ number: node, zone }) =>
      zone === undefined ? [] : { node, zone },
    );
    this.enter({
      cluster,
      founders: peers.map(({ number }) => number),
      ...(zones.length > 0 && { founderZones: zones }),
      restores: 0,
      peers,
    });
  }

  private join(): void {
    const offers = [...this.offers.values()];
    const blocking = offers.find(
      (offer) => offer.duplicate !== undefined && this.session.now - offer.sentAt < SILENCE_TICKS,
    );
    if (blocking !== undefined) {
      this.session.reportDuplicate(blocking.duplicate!);
      return;
    }
    if (this.isAmbiguous(offers)) return;
    const bootIn = (offer: GreetingReply) => this.recordIn(offer)?.boot ?? -1;
    const offer = offers.reduce((a, b) => (bootIn(b) > bootIn(a) ? b : a));
    const { id, zone } = this.session.options;
    const known = this.recordIn(offer);
    if (known !== undefined && known.hasLeft !== true && known.zone !== zone)
      this.session.halt(describeZoneChange(id, known.zone, zone));
    const { sender, founders, founderZones, peers } = offer;
    const { cluster, restores } = sender.member!;
    this.session.report('joined', `joining the cluster of ${sender.id}`);
    this.enter({ cluster, founders, ...(founderZones && { founderZones }), restores, peers });
  }

  /** Reports whether the offers come from several clusters, none of which knows this node. */
  private isAmbiguous(offers: readonly GreetingReply[]): boolean {
    const { session } = this;
    const clusters = new Map(offers.map(({ sender }) => [sender.member!.cluster, sender]));
    if (clusters.size === 1 || offers.some((offer) => this.recordIn(offer))) return false;
    // Forget old offers, so that this node joins the remaining cluster once the others are stopped.
    for (const { sender, sentAt } of offers)
      if (session.now - sentAt >= SILENCE_TICKS) this.offers.delete(sender.id);
    const addresses = [...clusters.values()].map(addressOf).join(' and ');
    session.report(
      'waiting',
      `${addresses} belong to different clusters; --join must cover only one cluster`,
    );
    return true;
  }

  private enter(cluster: Cluster): void {
    const { id, storageId } = this.candidate;
    const known = cluster.peers.find((peer) => peer.id === id);
    const peers = cluster.peers.filter((peer) => peer !== known);
    const number = known?.number ?? numberFor(id, peers);
    // A returning node is not new and has a boot number above 1, so its store rebuilds the lost data.
    const isNew = known === undefined || (known.boot === 0 && known.storageId === storageId);
    const boot = isNew ? 0 : known.boot + BOOTS_SKIPPED;
    const isMember = known !== undefined && known.hasLeft !== true && known.isWaiting !== true;
    const own = { number, id, ...withZone(this.session.options.zone), storageId };
    this.done({ ...cluster, peers, ...own, boot, history: [], isMember, isNew });
  }
}
