/**
 * Keeps zones and earlier releases apart. A release without zones would compute other replicas for
 * the same ring, so no cluster may have both.
 *
 * A node announces its support for zones only once it has a reason: its cluster uses zones, or
 * another node has announced support. The handshakes of a cluster without zones thus never mention
 * them, while a reply to a node with a zone always tells whether its sender supports them.
 *
 * The first node with a zone joins only after every member has confirmed its support. From then on,
 * `node.json` has format 4, and the members reject nodes without that support.
 */

import type { Identity } from './identity';

export class ZoneSupport {
  /** When this node began to announce its support, on its monotonic clock. */
  private announcedAt: number | undefined;

  get isAnnounced(): boolean {
    return this.announcedAt !== undefined;
  }

  announce(now: number): void {
    this.announcedAt ??= now;
  }

  /**
   * Whether a handshake request that was sent at this time may have lacked the announcement. Its
   * rejection then says nothing about this node.
   */
  mayHaveOmitted(sentAt: number): boolean {
    return sentAt <= (this.announcedAt ?? -Infinity);
  }
}

/** Whether this node or a peer that it remembers has a zone. */
export function usesZones({
  zone,
  founderZones,
  peers,
}: Pick<Identity, 'zone' | 'founderZones' | 'peers'>): boolean {
  return (zone ?? founderZones) !== undefined || peers.some((peer) => peer.zone !== undefined);
}

/** Leaves out the key of a missing zone, because recordings distinguish that from undefined. */
export function withZone(zone: string | undefined): { readonly zone?: string } {
  return zone === undefined ? {} : { zone };
}

export function describeOldRelease(id: string): string {
  return `${id} runs a release that does not support zones; upgrade every node before you use --zone`;
}

/** Explains why a node cannot start with another zone than the one that it joined with. */
export function describeZoneChange(
  id: string,
  recorded: string | undefined,
  given: string | undefined,
): string {
  const flag = (zone?: string) => (zone === undefined ? 'without --zone' : `with --zone ${zone}`);
  return `${id} joined the cluster ${flag(recorded)}, so it cannot start ${flag(given)}. To change its zone, run "owners remove", stop it, start it with an empty data directory and --spare, and run "owners add".`;
}
