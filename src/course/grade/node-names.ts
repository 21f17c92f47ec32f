/**
 * Records the exact address that each node uses in a log. Student programs may use any port, and
 * the course's graders match addresses literally.
 */

import { formatDottedAddress } from '../../host/base/address';

export class NodeNames {
  /** Maps a host to its logged address, or to undefined if the node has not logged anything yet. */
  private readonly written: Map<string, string | undefined>;
  /** The port assumed for nodes that log nothing. */
  private port = ':0';
  /** The logged addresses in `written`, for lookups that need not extract the host. */
  private readonly logged = new Set<string>();

  constructor(nodes: number) {
    const hosts = Array.from({ length: nodes }, (_, i) => hostOf(formatDottedAddress(i + 1)));
    this.written = new Map(hosts.map((host) => [host, undefined]));
  }

  /**
   * Records a node's address, including its port, the first time that the node appears in the log.
   */
  record(address: string): void {
    if (this.logged.has(address)) return;
    const host = hostOf(address);
    if (!this.written.has(host) || this.written.get(host) !== undefined) return;
    this.written.set(host, address);
    this.logged.add(address);
    this.port = address.slice(host.length);
  }

  has(address: string): boolean {
    if (this.logged.has(address)) return true;
    const host = hostOf(address);
    return this.written.has(host) && this.nameOf(host) === address;
  }

  all(): string[] {
    return [...this.written.keys()].map((host) => this.nameOf(host));
  }

  private nameOf(host: string): string {
    return this.written.get(host) ?? host + this.port;
  }
}

function hostOf(address: string): string {
  const colon = address.indexOf(':');
  return colon < 0 ? address : address.slice(0, colon);
}
