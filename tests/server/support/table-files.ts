/** Access to the RocksDB files in a data directory. */

import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The paths of the files that hold rows. */
export function tableFiles(directory: string): string[] {
  const table = join(directory, 'table');
  const names = readdirSync(table).filter((name) => name.endsWith('.sst'));
  return names.map((name) => join(table, name));
}

/** Flips a bit among the rows of each file. */
export function corruptTable(directory: string, { onlyLargest = false } = {}): void {
  const paths = tableFiles(directory).sort((a, b) => statSync(b).size - statSync(a).size);
  for (const path of onlyLargest ? paths.slice(0, 1) : paths) {
    const bytes = readFileSync(path);
    bytes[bytes.length >> 2]! ^= 1;
    writeFileSync(path, bytes);
  }
}
