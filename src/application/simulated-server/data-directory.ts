/** A simulated data directory: a disk and the `node.json` on it. */

import type { Identity, StoredIdentity } from '../../node/cluster/identity';
import type { DiskImage, SimulatedDisk } from '../../simulation/disk';

export interface Backup {
  readonly files: DiskImage;
  readonly identity: Identity;
}

export class DataDirectory {
  private saved: { readonly identity: StoredIdentity; readonly storageId: number } | undefined;

  constructor(readonly disk: SimulatedDisk) {}

  /** The contents of `node.json`; undefined if it was never written or the disk has been wiped. */
  get stored(): StoredIdentity | undefined {
    return this.saved?.storageId === this.disk.storageId ? this.saved.identity : undefined;
  }

  /** The node's identity in its cluster; undefined until the directory belongs to a cluster. */
  get identity(): Identity | undefined {
    const { stored } = this;
    return stored !== undefined && 'cluster' in stored ? stored : undefined;
  }

  save(identity: StoredIdentity): void {
    this.saved = { identity, storageId: this.disk.storageId };
  }

  backup(): Backup | undefined {
    const { identity } = this;
    return identity && { files: this.disk.copy(), identity };
  }

  restore({ files, identity }: Backup): void {
    // Wiping assigns a new storage id, which tells the checks that the disk may lack writes that
    // the node acknowledged.
    this.disk.wipe();
    this.disk.restore(files);
    this.save(identity);
  }
}
