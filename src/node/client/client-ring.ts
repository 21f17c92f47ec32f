/** A client's copy of the ring, which maps keys to the `host:port` addresses of their replicas. */

import type { Address } from '../../host/base/address';
import { addressOf } from '../../host/base/contact';
import { fmix32 } from '../../host/base/murmur3';
import { newOwner, type Owner, TokenRing } from '../../hash-table/ring/placement/token-ring';
import { createTokenSpace } from '../../hash-table/ring/placement/token-space';
import {
  type ClientRingMessage,
  type RingOwner,
  ZONE_FACTOR,
} from '../../hash-table/messages/client-messages';

/**
 * Where a client turns when its preferred node fails. With `next`, all clients of that node turn to
 * the same one, which only simulations do. With `spread`, each client has an order of its own.
 */
export type Failover = 'next' | 'spread';

export class ClientRing {
  private readonly tokens: TokenRing;
  private readonly addresses = new Map<Address, string>();

  /** @param previous the ring that this one replaces; its tokens are reused if they are the same */
  constructor(
    readonly message: ClientRingMessage,
    previous: ClientRing | undefined,
  ) {
    const { owners, checksum } = message;
    this.tokens =
      previous?.message.checksum === checksum
        ? previous.tokens
        : TokenRing.of(createTokenSpace(message), owners.map(ownerOf));
    for (const owner of owners) {
      if (owner.port !== 0) this.addresses.set(owner.address % ZONE_FACTOR, addressOf(owner));
    }
  }

  get owners(): Iterable<string> {
    return this.addresses.values();
  }

  /** The owners, beginning in different zones, so that a silent zone cannot use up a scan's time. */
  scanOrder(): string[] {
    const first = this.tokens.hasZones ? this.replicasOf('') : [];
    return [...new Set([...first, ...this.owners])];
  }

  /** The replicas of a key, primary first. */
  replicasOf(key: string): string[] {
    return this.addressesOf(this.tokens.preferenceList(key, this.message.replicas));
  }

  /**
   * The replicas of a key in an order of the nodes that is the same for all keys.
   * @param client selects the order, so that different clients prefer different nodes
   */
  rankedReplicasOf(key: string, client: number, failover: Failover): string[] {
    const { owners } = this.tokens;
    const first = owners[client % owners.length]?.address ?? 0;
    // An odd factor and `fmix32` both keep 0 in place and distinct numbers distinct.
    const rank = ({ address }: Owner) =>
      failover === 'next'
        ? (address - first) >>> 0
        : fmix32(Math.imul(address - first, 2 * client + 1));
    const replicas = this.tokens.preferenceList(key, this.message.replicas);
    return this.addressesOf(replicas.toSorted((a, b) => rank(a) - rank(b)));
  }

  private addressesOf(owners: readonly Owner[]): string[] {
    const found: string[] = [];
    for (const { address } of owners) {
      const known = this.addresses.get(address);
      if (known !== undefined) found.push(known);
    }
    return found;
  }
}

function ownerOf({ address, place }: RingOwner): Owner {
  const zone = address < ZONE_FACTOR ? undefined : String(Math.floor(address / ZONE_FACTOR));
  return { ...newOwner(address % ZONE_FACTOR, 0, zone), place };
}
