/**
 * The `auto` ring policy, used by the course: every member in the view immediately owns part of the
 * ring. All view changes in one tick are batched into one ring version.
 */

import { type Address, nodeName } from '../../host/base/address';
import type { Host } from '../../host/host';
import { Timer } from '../../host/timer';
import type { RingPolicy } from './ring-policy';
import type { RingStatus } from './ring-status';
import { RingVersion } from './ring-version';
import { newOwner, type Owner, type TokenRing } from './placement/token-ring';

export class AutoRing implements RingPolicy {
  /**
   * Whether this node can vote on ring changes. Always true, because this policy needs no
   * consensus.
   */
  readonly hasVotes = true;
  readonly isOutdated = false;
  private version: RingVersion;
  /**
   * Membership changes that are not yet applied to the ring. Maps each member to its new
   * incarnation, or to undefined if it was removed.
   */
  private readonly changes = new Map<Address, number | undefined>();

  /** @param empty a ring with no owners */
  constructor(
    private readonly host: Host,
    empty: TokenRing,
    private readonly onVersion: (version: RingVersion) => void,
  ) {
    this.version = new RingVersion(0, empty);
  }

  get current(): RingVersion {
    return this.version;
  }

  status(): RingStatus {
    const { epoch, owners } = this.version;
    return { epoch, owners: owners.map(({ address }) => nodeName(address)), next: [] };
  }

  joined(member: Address, incarnation: number): void {
    this.change(member, incarnation);
  }

  removed(member: Address): void {
    this.change(member, undefined);
  }

  /**
   * Always returns undefined, because this policy cannot reconstruct ring versions from earlier
   * boots.
   */
  versionNamed(): undefined {
    return undefined;
  }

  /** This policy persists nothing, so there is nothing to recover. */
  recovered(): void {
    return;
  }

  /** Fires at the end of a tick, to publish all of its changes as one version. */
  private readonly publishDue = new Timer('ringChange', () => {
    const { epoch, current } = this.version;
    const joined: Owner[] = [];
    const left: Address[] = [];
    for (const [address, incarnation] of this.changes) {
      if (incarnation === undefined) left.push(address);
      else joined.push(newOwner(address, incarnation, current.space.zoneOf(address)));
    }
    this.changes.clear();
    this.version = new RingVersion(epoch + 1, current.withChanges({ joined, left }));
    this.onVersion(this.version);
  });

  /** Does nothing, because ring changes under this policy never wait for streaming. */
  onStreamingDone(): void {
    return;
  }

  syncWith(): void {
    return;
  }

  onCommand(): boolean {
    return false;
  }

  private change(member: Address, incarnation: number | undefined): void {
    if (this.changes.size === 0) this.host.setTimer(0, this.publishDue);
    this.changes.set(member, incarnation);
  }
}
