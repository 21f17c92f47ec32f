/**
 * The current state of every node: whether it runs, and whether it kept its disk. This keeps no
 * events, so any run can afford it. `Lifecycles` adds the history.
 */

import type { Address } from '../../host/base/address';
import type { EventSink, EventView } from '../../host/base/events';
import { NodeSet } from './node-set';

/** How a node's data was replaced while the node was down. */
export type DiskReplacement = 'wiped' | 'restored';

export class Hosts implements EventSink {
  readonly kinds = ['started', 'crashed', 'stopped', 'paused', 'resumed', 'changed'] as const;
  /** The running nodes, including those that are paused. */
  readonly up = new NodeSet();
  readonly paused = new NodeSet();
  private readonly storageIds = new Map<Address, number>();
  /** The nodes that were restored from a backup and have not started since. */
  private readonly restored = new Set<Address>();
  private readonly replacements = new Map<Address, DiskReplacement>();

  on(event: EventView): void {
    const { kind, node } = event;
    if (kind === 'started') this.onStarted(node, event.storageId);
    else if (kind === 'crashed' || kind === 'stopped') {
      this.up.delete(node);
      this.paused.delete(node);
    } else if (kind === 'paused' && this.up.has(node)) this.paused.add(node);
    else if (kind === 'resumed') this.paused.delete(node);
    else if (isRestore(event)) this.restored.add(node);
  }

  /** Returns how a node's data was replaced before its latest start, if it was. */
  diskAtStart(node: Address): DiskReplacement | undefined {
    return this.replacements.get(node);
  }

  private onStarted(node: Address, storageId: number): void {
    const isSame = (this.storageIds.get(node) ?? storageId) === storageId;
    if (this.restored.delete(node)) this.replacements.set(node, 'restored');
    else if (isSame) this.replacements.delete(node);
    else this.replacements.set(node, 'wiped');
    this.storageIds.set(node, storageId);
    this.up.add(node);
  }
}

export function isRestore(event: EventView): boolean {
  return event.kind === 'changed' && event.data.fault === 'restore';
}
