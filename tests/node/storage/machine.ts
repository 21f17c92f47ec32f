/** A storage under the test's thumb, on a machine whose process may die and whose power may fail. */

import type { RecordedEvent } from '../../../src/node/message';
import { makeStorage } from '../../../src/node/storage/make-storage';
import type { Storage, StorageToken } from '../../../src/node/storage/storage';
import type { StorageOptions } from '../../../src/node/storage/storage-options';
import type { StoredRecord } from '../../../src/node/store/record';
import type { RandomSource, Unsynced } from '../../../src/simulation/file-system';
import { RandomRoot } from '../../../src/simulation/random';
import type { DiskError } from '../../../src/simulation/disk';
import { Aborted, FakeHost } from '../../support/protocol-host';

export type Records = ReadonlyMap<string, StoredRecord>;

/** A record that is told apart from others by its number. */
export function recordOf(number: number): StoredRecord {
  return { version: { timestamp: number, storageId: 1, counter: 1 }, deleted: false, value: 'v' };
}

export class StorageMachine {
  readonly host = new FakeHost(1);
  /** What was recovered at this boot; undefined until it was. */
  recovered: Records | undefined;
  /** What was acknowledged at this boot, in that order. */
  readonly done: { readonly token: StorageToken; readonly ok: boolean }[] = [];
  storage!: Storage;

  constructor(readonly options: StorageOptions) {
    this.boot();
  }

  /** Begins the next boot; the disk answers when it is told to. */
  boot(): void {
    this.host.restart();
    this.recovered = undefined;
    this.done.length = 0;
    const recalled = new Map<string, StoredRecord>();
    this.storage = makeStorage(this.host, this.options, {
      loaded: (records) => {
        for (const [key, record] of records) recalled.set(key, record);
      },
      recovered: () => {
        this.recovered = recalled;
      },
      done: (token, ok) => this.done.push({ token, ok }),
    });
    this.storage.recover();
  }

  /** Has the disk carry out one operation or, where there is none, time pass; false if nothing comes. */
  step(): boolean {
    const next = this.host.completeOne();
    if (next === undefined) return this.letTimePass();
    this.storage.onDisk(next.token, next.result);
    return true;
  }

  /** Has the disk carry out all that it is asked, and all that comes with time happen. */
  settle(): this {
    while (this.step());
    return this;
  }

  /** Has the disk fail at its next operation; false where that is none that fails so. */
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

  /** Begins the next boot after the process died or, where it is said what of, a loss of power. */
  crash(unsynced: Unsynced | 'kept', draws: RandomSource = { below: () => 0 }): this {
    if (unsynced !== 'kept') this.host.files.losePower(unsynced, draws);
    this.boot();
    return this;
  }

  /** What was recorded of one kind. */
  told<T extends RecordedEvent>(kind: T['kind']): T[] {
    return this.host.recorded<T>(kind);
  }

  /** What a file holds. */
  file(name: string): Uint8Array | undefined {
    const result = this.host.files.perform({ kind: 'readFile', file: name });
    return result.ok ? result.bytes : undefined;
  }

  private letTimePass(): boolean {
    this.host.now += 100;
    const due = this.host.dueTimers('store');
    for (const { kind } of due) this.storage.onTimer(kind);
    return due.length > 0;
  }
}

/** Calls an action with so many streams of draws. */
export function withSomeDraws(count: number, action: (draws: RandomSource) => void): void {
  const root = new RandomRoot('torn');
  for (let i = 0; i < count; i++) action(root.stream(`torn ${i}`));
}
