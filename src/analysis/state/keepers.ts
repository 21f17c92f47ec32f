/**
 * Knows which nodes of a transparent store are certain to keep an owed write. A record that can outrank
 * the write satisfies a replica, but may in truth be older. It therefore cannot keep a debt alive.
 */

import type { Address } from '../../host/base/address';
import type { Version } from '../../host/stored-record';
import type { KeyReplication } from './replica-tracker';
import type { WriteOrder } from './write-order';

export class Keepers {
  readonly nodes: Set<Address>;
  /** What keepers have held. A store replaces a record only with one that it ranks higher. */
  private readonly proven = new Set<Version>();

  /** @param replicas the nodes that hold the write now */
  constructor(
    private readonly order: WriteOrder,
    private readonly state: KeyReplication,
    private readonly owed: Version,
    replicas: readonly Address[],
  ) {
    this.nodes = new Set(replicas);
    this.update();
  }

  /** Call it after each change of the key's records. */
  update(): void {
    const { order, owed, nodes, proven } = this;
    const { key, held } = this.state;
    for (const node of nodes) {
      const version = held.get(node);
      if (version === undefined || !order.canOutrank(version, owed)) nodes.delete(node);
      else if (!order.isAmbiguous(key, version)) proven.add(version);
    }
    for (const [node, version] of held)
      if (proven.has(version) || !order.canOutrank(owed, version)) nodes.add(node);
  }
}
