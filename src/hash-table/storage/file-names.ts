/** The names of the WAL and snapshot files. */

import { TABLE } from '../../host/table';

export const FILES = ['log', 'snapshot', TABLE] as const;
/**
 * A storage file: the write-ahead log (`log`), the `snapshot` of the state that precedes it, or the
 * `table` of `lsm` storage.
 */
export type LogFile = (typeof FILES)[number];

/** The previous WAL, kept until compaction has replaced it with a snapshot. */
export const OLD_WAL = 'log.old';
/** The temporary name of a snapshot while it is being written. */
export const NEW_SNAPSHOT = 'snapshot.new';
/** The temporary name of the WAL while recovery rewrites it. */
export const NEW_WAL = 'log.new';

/**
 * The files that recovery reads, ordered from oldest to newest data. Always move or delete them in
 * this order. If a crash interrupts that, recovery finds a WAL without its snapshot and reports
 * damage, instead of silently serving an outdated snapshot.
 */
export const RECORD_FILES = ['snapshot', OLD_WAL, 'log'] as const;

/** A sequence number that the WAL is known to have reached. */
export const WATERMARK = 'watermark';

/** The watermark moves last, so that it reveals an interrupted move of the other files. */
export const STORAGE_FILES = [...RECORD_FILES, WATERMARK] as const;

/** A damaged file is renamed by appending this string and the boot number. */
export const DAMAGED = '.damaged-';
