/** Storage for the member tables of all nodes in one cluster. */

import type { Address } from '../../../host/base/address';
import type { ViewStore } from '../../core/membership-protocol';
import { AddressIndex } from './address-index';
import { MemberColumns } from './member-columns';
import type { Members } from './members';

export interface MemberStore extends ViewStore {
  /**
   * Returns the member table for a node's first boot. It is prefilled if the node is configured to
   * start with a full view.
   */
  firstView(node: Address): Members;
  /** Returns an empty table for a restarted node. */
  newView(node: Address): Members;
}

/** Stores a separate member table for each node. */
export class SeparateMembers implements MemberStore {
  private readonly directory: AddressIndex;

  /** @param converged nodes that start with each other already in their views */
  constructor(private readonly converged: readonly Address[]) {
    this.directory = AddressIndex.of(converged);
  }

  firstView(node: Address): Members {
    const isConverged = this.converged.includes(node);
    return isConverged
      ? MemberColumns.converged(this.converged, this.directory)
      : this.newView(node);
  }

  newView(node: Address): Members {
    this.directory.intern(node);
    return new MemberColumns(this.directory);
  }

  discardView(): void {
    // Nothing to do: the table is garbage-collected with its node.
  }
}
