/**
 * Storage on an idealized simulated disk that stores whole records and never loses acknowledged
 * writes.
 */

import type { DiskResult, DiskToken, Host } from '../../host/host';
import type { StoredRecord } from '../../host/stored-record';
import { abortOnDiskError } from './disk-task-runner';
import type { Storage, StorageListener, StorageToken } from './storage';

export class MemoryStorage implements Storage {
  private recovery: DiskToken | undefined;

  constructor(
    private readonly host: Host,
    private readonly listener: StorageListener,
  ) {}

  recover(): void {
    this.recovery = this.host.disk.submit({ kind: 'scan' });
  }

  put(key: string, record: StoredRecord): StorageToken {
    return this.host.disk.submit({ kind: 'write', key, value: record });
  }

  remove(key: string): StorageToken {
    return this.host.disk.submit({ kind: 'remove', key });
  }

  onDisk(token: DiskToken, result: DiskResult): void {
    if (!result.ok && result.reason === 'failed') {
      abortOnDiskError(this.host, token === this.recovery ? 'scan' : 'write');
    }
    if (token !== this.recovery) {
      this.listener.done(token, result.ok);
      return;
    }
    this.recovery = undefined;
    if (result.ok) this.listener.loaded(result.entries);
    this.listener.recovered();
  }
}
