/** The recordings of a node's earlier boots. Other files in the directory are never touched. */

import { mkdir, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { RECORDING_EXTENSION } from '../../recording/format/blocks';
import { PRIVATE_DIRECTORY } from '../../os/file-modes';

const SEQUENCE_DIGITS = 6;
const ID_LENGTH_MAX = 200;

export class RecordingDirectory {
  private readonly prefix: string;
  /** Oldest first. */
  private readonly earlier: { readonly path: string; readonly size: number }[] = [];
  private earlierBytes = 0;

  constructor(
    private readonly path: string,
    nodeId: string,
  ) {
    this.prefix = `${nodeId.replace(/[^\w.-]/g, '_').slice(0, ID_LENGTH_MAX)}.`;
  }

  /** Creates the directory if necessary, and returns the path for a new recording. */
  async nextPath(): Promise<string> {
    await mkdir(this.path, { recursive: true, mode: PRIVATE_DIRECTORY });
    const sequences = (await readdir(this.path))
      .flatMap((name) => {
        const sequence = Number(name.slice(this.prefix.length, -RECORDING_EXTENSION.length));
        return Number.isSafeInteger(sequence) && name === this.nameOf(sequence) ? [sequence] : [];
      })
      .sort((a, b) => a - b);
    for (const sequence of sequences) {
      const path = join(this.path, this.nameOf(sequence));
      const { size } = await stat(path);
      this.earlier.push({ path, size });
      this.earlierBytes += size;
    }
    return join(this.path, this.nameOf((sequences.at(-1) ?? 0) + 1));
  }

  /** Deletes earlier recordings, oldest first, until they take at most `bytes` bytes. */
  async shrinkTo(bytes: number): Promise<void> {
    while (this.earlierBytes > Math.max(0, bytes)) {
      const { path, size } = this.earlier.shift()!;
      await rm(path, { force: true });
      this.earlierBytes -= size;
    }
  }

  private nameOf(sequence: number): string {
    return `${this.prefix}${String(sequence).padStart(SEQUENCE_DIGITS, '0')}${RECORDING_EXTENSION}`;
  }
}
