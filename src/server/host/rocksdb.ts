/**
 * Loads the RocksDB binding on demand. It is an optional dependency, so its types may be missing
 * too; this file declares the part of its API that ringsim uses.
 */

import { InputError } from '../../common/input-error';

const PACKAGE = '@harperfast/rocksdb-js';

export interface RocksTransaction {
  putSync(key: Buffer, value: Uint8Array): void;
  removeSync(key: Buffer): void;
}

export interface RocksDatabase {
  getBinarySync(key: Buffer): Buffer | undefined;
  getRange(range: { start: Buffer; end: Buffer }): Iterable<{ key: Buffer; value: Buffer }>;
  transaction(write: (batch: RocksTransaction) => void, options: object): Promise<void>;
  flush(): Promise<void>;
  compact(options: object): Promise<void>;
  /** Clears a background error. Throws if its cause persists. */
  resume(): void;
  getLastError(): { readonly severity: number } | null;
  getDBProperty(name: string): string | undefined;
  getDBIntProperty(name: string): number | undefined;
  isWriteStalled(): boolean;
  close(): void;
  destroy(): void;
}

export interface RocksBinding {
  open(path: string, options: object): RocksDatabase;
}

/** @throws InputError if the binding is not installed, or does not support this Node.js version */
export async function loadRocksDb(): Promise<RocksBinding> {
  try {
    return ((await import(PACKAGE)) as { RocksDatabase: RocksBinding }).RocksDatabase;
  } catch {
    throw new InputError(
      'storage.kind',
      `lsm needs the optional package ${PACKAGE}, which cannot be loaded; reinstall ringsim with its optional dependencies`,
    );
  }
}
