/**
 * A generation is a snapshot with its WAL files: either the current ones, or those set aside
 * together as damaged.
 */

import { ChunkedFile } from './chunked-file';
import type { DiskTask } from './disk-task';
import { DAMAGED, RECORD_FILES } from './file-names';
import { WalReader } from './wal-reader';

/**
 * Matches the suffix of files that were set aside as damaged. Recovery appends its boot number, and
 * the salvage tool also appends a sequence number, so neither overwrites the other's files.
 */
const INCIDENT = /^\.damaged-(\d+)(?:-(\d+))?$/;

/**
 * Groups file names into generations, each a snapshot with its WAL files. Returns the newest
 * generation first, and the oldest data first within each.
 */
export function* generationsOf(names: readonly string[]): DiskTask<string[][]> {
  const generations: string[][] = [];
  for (const suffix of ['', ...incidentsOf(names).map((each) => each.suffix)]) {
    const files = RECORD_FILES.map((file) => file + suffix).filter((name) => names.includes(name));
    if (files.length === 0) continue;
    const newer = generations.at(-1);
    if (newer !== undefined && (yield* continuesGeneration(newer[0]!, files.at(-1)!)))
      newer.unshift(...files);
    else generations.push(files);
  }
  return generations;
}

/**
 * Returns an unused suffix for damaged files. It sorts after all existing suffixes, and before any
 * that a later boot creates.
 */
export function nextSuffix(names: readonly string[]): string {
  const [{ boot, sequence } = { boot: 0, sequence: 0 }] = incidentsOf(names);
  return `${DAMAGED}${boot}-${sequence + 1}`;
}

export function isSnapshot(name: string): boolean {
  return RECORD_FILES[positionOf(name)] === 'snapshot';
}

/** Parses the suffixes of damaged files, newest first. */
function incidentsOf(
  names: readonly string[],
): { suffix: string; boot: number; sequence: number }[] {
  const suffixes = new Set(names.map((name) => name.slice(name.indexOf(DAMAGED))));
  return [...suffixes]
    .flatMap((suffix) => {
      const [, boot, sequence = '0'] = INCIDENT.exec(suffix) ?? [];
      return boot === undefined ? [] : [{ suffix, boot: Number(boot), sequence: Number(sequence) }];
    })
    .sort((a, b) => b.boot - a.boot || b.sequence - a.sequence);
}

/**
 * Whether a WAL continues an earlier snapshot or WAL. Suffixes alone do not show this, because a
 * crash while damaged files are being renamed can give them different ones. A WAL that starts at
 * entry 1 continues nothing.
 */
function* continuesGeneration(log: string, earlier: string): DiskTask<boolean> {
  if (positionOf(log) <= positionOf(earlier)) return false;
  const first = yield* new WalReader(yield* ChunkedFile.open(log), true).read();
  return first?.number !== 1;
}

function positionOf(name: string): number {
  return RECORD_FILES.findIndex((file) => file === name.split(DAMAGED)[0]);
}
