/**
 * State and helpers that the startup phases (`Bootstrap` and `MemberHandshake`) share. A new
 * session begins each time the node starts.
 */

import type { Random } from '../../host/host';
import type { StartupEvent } from './cluster-events';
import type { ClusterHost, ClusterNodeOptions } from './cluster-host';
import { describeOldPeer, type Profile, PROTOCOL, PROTOCOL_MIN } from './greeting';
import type { StoredIdentity } from './identity';
import { addressOf, type Contact, contactOf, isSameAddress } from '../../host/base/contact';
import { SeedList } from './seeds';
import { describeMismatch, type SharedSettings, sharedSettings } from './shared-settings';
import { withZone } from './node-zone';
import { recordEvent } from '../../host/base/events';

/** The share of a request's timeout that one round trip may take; see "Availability" in limits.md. */
const ROUND_TRIP_SHARE = 1 / 7;

/**
 * Returns a random 40-bit id. The size is limited because nodes use these ids as writer ids in
 * versions, and larger writer ids are reserved for clients.
 */
export function randomId(random: Random): number {
  return random.below(0x100) * 0x1_0000_0000 + random.below(0x1_0000_0000);
}

export class NodeSession {
  readonly id: number;
  readonly settings: SharedSettings;
  readonly seeds: SeedList;
  /**
   * The last connection error logged for each address, kept to avoid logging the same error on
   * every retry.
   */
  private readonly failures = new Map<string, string>();
  /** Peers' settings that match this node's. Settings are immutable. */
  private readonly matching = new WeakSet<SharedSettings>();
  private lastReport = '';
  private saves = 0;
  /** The callbacks of the saves that are not durable yet, oldest first. */
  private readonly unsaved: { readonly count: number; readonly then: () => void }[] = [];

  constructor(
    readonly host: ClusterHost,
    readonly options: ClusterNodeOptions,
  ) {
    this.id = randomId(host.random);
    this.settings = sharedSettings(options.settings);
    this.seeds = new SeedList(host, options.join);
  }

  get supportsAtomic(): true | undefined {
    return this.options.settings.store?.atomic === true || undefined;
  }

  /** A link or a disk that takes longer than this may keep requests from finishing in time. */
  get slowTicks(): number {
    return this.options.settings.store!.operationTimeoutTicks * ROUND_TRIP_SHARE;
  }

  get now(): number {
    return this.host.monotonicNow();
  }

  profile(storageId: number): Profile {
    const { id, address, zone } = this.options;
    const { settings, supportsAtomic } = this;
    return {
      id,
      ...contactOf(address),
      session: this.id,
      storageId,
      settings,
      supportsAtomic,
      protocol: PROTOCOL,
      ...withZone(zone),
      supportsZones: true,
    };
  }

  /** Saves the identity. Calls `then` once this identity or a later one is durable. */
  save(identity: StoredIdentity, then?: () => void): void {
    this.saves++;
    if (then !== undefined) this.unsaved.push({ count: this.saves, then });
    this.host.save(identity);
  }

  onSaved(count: number): void {
    while ((this.unsaved[0]?.count ?? Infinity) <= count) this.unsaved.shift()!.then();
  }

  isListed(contact: Contact): boolean {
    return this.seeds.all.some((listed) => isSameAddress(listed, contact));
  }

  /**
   * Sends one handshake request to each distinct address, skipping contacts whose address is
   * unknown.
   */
  greet(contacts: readonly Contact[], sender: Profile, wantsPeers = true): void {
    const distinct =
      contacts.length < 2 ? contacts : new Map(contacts.map((each) => [addressOf(each), each]));
    for (const contact of distinct.values()) {
      if (contact.port === 0) continue;
      const greeting = { sender, sentAt: this.now, wantsPeers, isListed: this.isListed(contact) };
      this.host.greet(contactOf(contact), greeting);
    }
  }

  releaseMismatch({ id, protocol = 0 }: Profile): string | undefined {
    return protocol < PROTOCOL_MIN ? describeOldPeer(id) : undefined;
  }

  settingsMismatch({ settings, id }: Profile): string | undefined {
    if (this.matching.has(settings)) return undefined;
    const mismatch = describeMismatch(this.settings, settings, id, this.options.id);
    if (mismatch === undefined) this.matching.add(settings);
    return mismatch;
  }

  report(step: StartupEvent['step'], text: string): void {
    if (text === this.lastReport) return;
    this.lastReport = text;
    recordEvent(this.host, { kind: 'startup', step, text });
  }

  reportFailure(contact: Contact, rejection = ''): void {
    const address = addressOf(contact);
    if (this.failures.get(address) === rejection) return;
    this.failures.set(address, rejection);
    recordEvent(this.host, { kind: 'peerFailed', address, rejection });
  }

  reportDuplicate(duplicate: Contact): void {
    const { id } = this.options;
    this.report('waiting', `peers are still connected to another ${id} at ${addressOf(duplicate)}`);
  }

  /**
   * Moves the data files aside, and restarts as an empty node that rejoins the cluster of
   * `members`.
   */
  reset(members: readonly Contact[], reason: string): never {
    const { host, options } = this;
    this.report('reset', `${reason}; setting the data files aside and rebuilding from peers`);
    const storageId = randomId(host.random);
    return host.restart({ id: options.id, storageId, rejoin: members.map(contactOf) });
  }

  halt(reason: string): never {
    this.report('halted', reason);
    return this.host.halt(reason);
  }
}
