/** The invariants of `log` storage: a restart at any time would recover what the node holds. */

import { covers, INTERNAL_KEY_PREFIX, isSameVersion } from '../../../hash-table/data/record';
import type { ReplicatedStore } from '../../../hash-table/replicated-store';
import { type DiskTask, RESUME } from '../../../hash-table/storage/disk-task';
import { openFiles, recoverRecords } from '../../../hash-table/storage/recovery';
import type { WalOptions } from '../../../hash-table/storage/storage-options';
import { PROMISE_PREFIX } from '../../../hash-table/replica/promises';
import { collectionOf, HINT_PREFIX } from '../../../hash-table/storage/system-records';
import { WalStorage } from '../../../hash-table/storage/wal-storage';
import type { Audit } from '../../../host/base/audit';
import type { HashTrie } from '../../../host/base/hash-trie';
import { invariant } from '../../../host/base/invariant';
import type { StoredRecord } from '../../../host/stored-record';
import type { SimulatedDisk } from '../../../simulation/disk';
import type { Monitor } from './monitor';

/** Larger files are read less often, which bounds the cost per simulated second. */
const TICKS_PER_BYTE = 2;

export class StorageMonitor implements Monitor {
  /** The disk's count of operations when the files were last read. */
  private performed = -1;
  private dueAt = 0;

  constructor(
    private readonly audit: Audit,
    private readonly node: ReplicatedStore,
    private readonly options: WalOptions,
    private readonly disk: SimulatedDisk,
  ) {}

  check(): void {
    const { storage } = this;
    storage.audit(this.audit);
    if (storage.isSettled)
      this.audit.require(!this.node.context.roundTime.isTiming, 'idleReplicaHoldsNoWrite');
  }

  checkRecords(): void {
    const { disk, options } = this;
    const now = this.node.context.host.monotonicNow();
    if (!this.storage.isSettled || disk.performed === this.performed || now < this.dueAt) return;
    const files = disk.survivors(options.fsync !== 'never');
    if (files === undefined) return;
    const bytes = [...files.values()].reduce((sum, { length }) => sum + length, 0);
    this.performed = disk.performed;
    this.dueAt = now + bytes * TICKS_PER_BYTE;
    const found = readOnly(recoverRecords(readOnly(openFiles(), files), options.checksum), files);
    if ('file' in found) this.audit.require(false, 'filesMatchMemory', { key: found.file });
    else this.compare(found.records);
  }

  private get storage(): WalStorage {
    const { storage } = this.node.store;
    invariant(storage instanceof WalStorage, 'log storage is a WAL');
    return storage as WalStorage;
  }

  private compare(recovered: HashTrie<StoredRecord>): void {
    const { replica, repairs, promises } = this.node.store;
    const held = new Map(Object.entries(replica.inspect()));
    for (const [home, key, hint] of repairs.hints?.all() ?? [])
      held.set(`${HINT_PREFIX}${home} ${key}`, hint);
    const require = (holds: boolean, name: string, prefix = collectionOf(name) ?? '') => {
      const detail = name.replace(INTERNAL_KEY_PREFIX, '');
      this.audit.require(holds, 'filesMatchMemory', { key: name.slice(prefix.length), detail });
    };
    for (const [name, record] of held) require(isSameRecord(record, recovered.get(name)), name);
    for (const name of recovered.keys())
      if (name.startsWith(HINT_PREFIX) || !name.startsWith(INTERNAL_KEY_PREFIX))
        require(held.has(name), name);
    for (const { key, version } of promises?.list() ?? []) {
      const promise = recovered.get(key);
      require(promise !== undefined && covers(promise.version, version), key, PROMISE_PREFIX);
    }
  }
}

function isSameRecord(a: StoredRecord, b: StoredRecord | undefined): boolean {
  return (
    a.deleted === b?.deleted &&
    a.value === b.value &&
    a.expiresAt === b.expiresAt &&
    isSameVersion(a.version, b.version)
  );
}

/** Runs a task that only reads files. */
function readOnly<T>(task: DiskTask<T>, files: ReadonlyMap<string, Uint8Array>): T {
  for (let step = task.next(RESUME); ;) {
    if (step.done === true) return step.value;
    const { value: operation } = step;
    if (typeof operation === 'string' || operation.kind !== 'readFile') step = task.next(RESUME);
    else {
      const file = files.get(operation.file);
      const { offset = 0, length = Infinity } = operation.range ?? {};
      const bytes = file?.subarray(offset, offset + length);
      step = task.next({ ok: true, entries: [], bytes, size: file?.length });
    }
  }
}
