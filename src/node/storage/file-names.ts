/** The names of the WAL and snapshot files. */

export const FILES = ['log', 'snapshot'] as const;
/** A storage file: the write-ahead log (`log`), or the `snapshot` of the state that precedes it. */
export type LogFile = (typeof FILES)[number];

/** The previous WAL, kept until compaction has replaced it with a snapshot. */
export const OLD_WAL = 'log.old';
/** The temporary name of a snapshot while it is being written. */
export const NEW_SNAPSHOT = 'snapshot.new';
/** The temporary name of the WAL while recovery rewrites it. */
export const NEW_WAL = 'log.new';

/**
 * Every file that recovery reads records from, oldest data first. Move or delete them in this order: after a
 * crash midway, recovery then rejects the remaining WAL instead of serving a stale snapshot.
 */
export const RECORD_FILES = ['snapshot', OLD_WAL, 'log'] as const;

/** A damaged file is renamed by appending this string and the boot number. */
export const DAMAGED = '.damaged-';
