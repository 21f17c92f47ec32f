/** Writes `node.json` in the background, one write at a time, skipping superseded versions. */

import type { StoredIdentity } from '../../node/cluster/identity';
import type { DirectoryGuard } from './directory-guard';
import { IDENTITY_FILE, writeIdentity } from './identity-file';

const RETRY_MS = 1000;

export class IdentityWriter {
  private unsaved: StoredIdentity | undefined;
  private readonly callbacks: (() => void)[] = [];
  private retry: NodeJS.Timeout | undefined;
  private writing: Promise<void> | undefined;

  /** @param onFailure called after each failed write, which is then retried */
  constructor(
    private readonly guard: DirectoryGuard,
    private readonly onFailure: (error: Error) => void,
  ) {}

  save(identity: StoredIdentity, then: () => void): void {
    this.unsaved = identity;
    this.callbacks.push(then);
    this.writing ??= this.write();
  }

  /** Resolves once no write is in flight. */
  async close(): Promise<void> {
    await this.writing;
    clearTimeout(this.retry);
  }

  private async write(): Promise<void> {
    clearTimeout(this.retry);
    while (this.unsaved !== undefined) {
      const identity = this.unsaved;
      const covered = this.callbacks.length;
      try {
        await this.guard.change([IDENTITY_FILE], (path) => writeIdentity(path, identity));
      } catch (error) {
        this.retry = setTimeout(() => {
          this.writing ??= this.write();
        }, RETRY_MS);
        this.onFailure(error as Error);
        break;
      }
      if (this.unsaved === identity) this.unsaved = undefined;
      for (const then of this.callbacks.splice(0, covered)) then();
    }
    this.writing = undefined;
  }
}
