/**
 * A plug-in's records, in one append-only file. Each record is framed by its length and a
 * checksum, so recovery stops at a torn write.
 */

import type { Catalog, Kinded } from '../../host/base/message';
import type { DiskResult, DiskToken, FileOperation, Host } from '../../host/host';
import { crc32 } from '../../host/base/crc32';
import { recordEvent } from '../../host/base/events';

const HEADER_BYTES = 8;

type Then = (bytes: Uint8Array | undefined) => void;

export class RecordLog {
  private readonly pending = new Map<
    DiskToken,
    { readonly operation: FileOperation['kind']; readonly then: Then | undefined }
  >();

  constructor(
    private readonly host: Host,
    private readonly records: Catalog,
    private readonly file: string,
  ) {}

  /** Recovers the records of earlier boots, and makes them durable. */
  open(then: (recovered: Kinded[]) => void): void {
    const { file } = this;
    this.submit({ kind: 'readFile', file }, (bytes = new Uint8Array(0)) => {
      const { recovered, size } = this.parse(bytes);
      // Creates the file if it is missing.
      this.submit({ kind: 'append', file, bytes: new Uint8Array(0) });
      this.submit({ kind: 'truncate', file, size });
      // After a process crash or a failed fsync, readable records may not be on the disk yet.
      this.submit({ kind: 'writeAgain', file, bytes: bytes.subarray(0, size) });
      this.submit({ kind: 'fsync', file });
      this.submit({ kind: 'fsyncNames' }, () => {
        then(recovered);
      });
    });
  }

  append(record: Kinded): void {
    const body = this.records.encode(record);
    const bytes = new Uint8Array(HEADER_BYTES + body.length);
    const header = new DataView(bytes.buffer);
    header.setUint32(0, body.length);
    header.setInt32(4, crc32(body));
    bytes.set(body, HEADER_BYTES);
    this.submit({ kind: 'append', file: this.file, bytes });
  }

  sync(then: () => void): void {
    this.submit({ kind: 'fsync', file: this.file }, then);
  }

  isWaitingFor(token: DiskToken): boolean {
    return this.pending.has(token);
  }

  onDisk(token: DiskToken, result: DiskResult): void {
    const { operation, then } = this.pending.get(token)!;
    this.pending.delete(token);
    if (result.ok) {
      then?.(result.bytes);
      return;
    }
    recordEvent(this.host, { kind: 'diskFailed', operation, file: this.file, code: result.code });
    this.host.abort();
  }

  private submit(operation: FileOperation, then?: Then): void {
    this.pending.set(this.host.disk.submit(operation), { operation: operation.kind, then });
  }

  /** Returns the intact records at the start of the file, and their total size. */
  private parse(bytes: Uint8Array): { recovered: Kinded[]; size: number } {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const recovered: Kinded[] = [];
    let size = 0;
    while (size + HEADER_BYTES < bytes.length) {
      const end = size + HEADER_BYTES + view.getUint32(size);
      const body = bytes.subarray(size + HEADER_BYTES, end);
      const isIntact = end <= bytes.length && (crc32(body) | 0) === view.getInt32(size + 4);
      const record = isIntact ? this.records.decode(body) : undefined;
      if (record === undefined) break;
      recovered.push(record);
      size = end;
    }
    return { recovered, size };
  }
}
