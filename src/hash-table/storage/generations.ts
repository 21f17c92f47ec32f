/**
 * Groups the files in a data directory into generations for salvage. A generation is one snapshot
 * and the WAL files that follow it. The current files form one generation, and each set of files
 * that was renamed as damaged forms another.
 */

import { TABLE } from '../../host/table';
import { ChunkedFile } from './chunked-file';
import type { DiskTask } from './disk-task';
import { DAMAGED, RECORD_FILES, WATERMARK } from './file-names';
import { WalReader } from './wal-reader';

/**
 * Matches the suffix of a file that was renamed as damaged. Recovery uses `.damaged-BOOT` and the
 * salvage tool uses `.damaged-BOOT-SEQUENCE`, so their file names never collide.
 */
const INCIDENT = /^\.damaged-(\d+)(?:-(\d+))?$/;

/**
 * Groups file names into generations, each consisting of a snapshot and its WAL files. The newest
 * generation comes first. Within a generation, files are in replay order.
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
 * Returns the suffix with which the salvage tool renames damaged files. It sorts after all existing
 * suffixes, and before the suffixes that later boots will use.
 */
export function nextSuffix(names: readonly string[]): string {
  const [{ boot, sequence } = { boot: 0, sequence: 0 }] = incidentsOf(names);
  return `${DAMAGED}${boot}-${sequence + 1}`;
}

/**
 * Returns the name of the table that belongs to a generation of `lsm` storage: the current table
 * for the current files, and otherwise the table that was set aside last.
 */
export function tableOf(
  generation: readonly string[],
  names: readonly string[],
): string | undefined {
  if (names.includes(TABLE) && generation.some((name) => !name.includes(DAMAGED))) return TABLE;
  const [latest] = incidentsOf(names.filter((name) => name.startsWith(TABLE + DAMAGED)));
  return latest && TABLE + latest.suffix;
}

/** Returns the name of a generation's watermark, which was renamed along with its last file. */
export function watermarkOf(generation: readonly string[]): string {
  const last = generation.at(-1)!;
  return WATERMARK + last.slice(RECORD_FILES[positionOf(last)]!.length);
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
 * Whether the WAL file `log` belongs to the same generation as the file `earlier`, although their
 * suffixes differ. That can happen if the node crashed while renaming damaged files. A WAL whose
 * first entry has sequence number 1 always starts a new generation.
 */
function* continuesGeneration(log: string, earlier: string): DiskTask<boolean> {
  if (positionOf(log) <= positionOf(earlier)) return false;
  const first = yield* new WalReader(yield* ChunkedFile.open(log), true).read();
  return first?.number !== 1;
}

function positionOf(name: string): number {
  return RECORD_FILES.findIndex((file) => file === name.split(DAMAGED)[0]);
}
