/** Drives a storage engine step by step on a machine that can crash or lose power. */

import type { RecordedEvent } from '../../../src/host/base/message';
import { murmur3 } from '../../../src/host/base/murmur3';
import { makeStorage } from '../../../src/hash-table/store/make-storage';
import type { Storage, StorageToken } from '../../../src/hash-table/storage/storage';
import type {
  StorageOptions,
  StorageRuntimeOptions,
} from '../../../src/hash-table/storage/storage-options';
import type { StoredRecord } from '../../../src/host/stored-record';
import type { RandomSource, Unsynced } from '../../../src/simulation/file-system';
import { RandomRoot } from '../../../src/simulation/random';
import type { DiskError } from '../../../src/simulation/disk';
import { fireTimer } from '../../../src/host/timer';
import { Aborted, FakeHost } from '../../host/support/fake-host';

/** A ring with few positions, so that many keys share each one. */
export const SPACE = { size: 512, positionOf: (key: string) => murmur3(key) % 512 };

export type Records = ReadonlyMap<string, StoredRecord>;

/** A record whose timestamp is `number`. */
export function recordOf(number: number): StoredRecord {
  return { version: { timestamp: number, storageId: 1, counter: 1 }, deleted: false, value: 'v' };
}

export class StorageMachine {
  readonly host = new FakeHost(1);
  /** The records recovered in this boot, or undefined until recovery completes. */
  recovered: Records | undefined;
  /** The acknowledgments in this boot, in order. */
  readonly done: { readonly token: StorageToken; readonly ok: boolean }[] = [];
  storage!: Storage;

  constructor(readonly options: StorageOptions & StorageRuntimeOptions) {
    this.boot();
  }

  /** Starts the next boot. The disk makes progress only in `step`. */
  boot(): void {
    this.host.restart();
    this.recovered = undefined;
    this.done.length = 0;
    const recalled = new Map<string, StoredRecord>();
    this.storage = makeStorage(
      this.host,
      this.options,
      {
        loaded: (records) => {
          for (const [key, record] of records) recalled.set(key, record);
        },
        recovered: () => {
          this.recovered = new Map([...recalled, ...(this.storage.table?.entries() ?? [])]);
        },
        done: (token, ok) => this.done.push({ token, ok }),
      },
      SPACE,
      this.options,
    );
    this.storage.recover();
  }

  /** Completes one disk operation, or advances time if none is pending. Returns false when idle. */
  step(): boolean {
    const next = this.host.completeOne();
    if (next === undefined) return this.letTimePass();
    this.storage.onDisk(next.token, next.result);
    return true;
  }

  /** Runs until storage is idle. */
  settle(): this {
    while (this.step());
    return this;
  }

  /** Injects an error into the next disk operation. Returns whether the node aborted. */
  fail(error: DiskError): boolean {
    this.host.files.errors = [error];
    try {
      this.step();
      return false;
    } catch (thrown) {
      if (thrown instanceof Aborted) return true;
      throw thrown;
    } finally {
      this.host.files.errors = [];
    }
  }

  /** Reboots after a process crash ('kept') or a power loss (any other mode). */
  crash(unsynced: Unsynced | 'kept', draws: RandomSource = { below: () => 0 }): this {
    if (unsynced !== 'kept') this.host.files.losePower(unsynced, draws);
    this.boot();
    return this;
  }

  /** The recorded events of one kind. */
  recorded<T extends RecordedEvent>(kind: T['kind']): T[] {
    return this.host.recorded<T>(kind);
  }

  file(name: string): Uint8Array | undefined {
    const result = this.host.files.perform({ kind: 'readFile', file: name });
    return result.ok ? result.bytes : undefined;
  }

  private letTimePass(): boolean {
    this.host.now += 100;
    const due = this.host.dueTimers('store');
    for (const { kind } of due) fireTimer(kind, 0);
    return due.length > 0;
  }
}

/** Calls `action` with each of `count` independent random streams. */
export function withRandomStreams(count: number, action: (draws: RandomSource) => void): void {
  const root = new RandomRoot('torn');
  for (let i = 0; i < count; i++) action(root.stream(`torn ${i}`));
}
