/** The files of storage that is a log. */

export const FILES = ['log', 'snapshot'] as const;
/** A file that storage reads back: the log of changes, and what was stored before the first of them. */
export type LogFile = (typeof FILES)[number];

/** The log up to the moment of which a snapshot is being written. */
export const OLD_LOG = 'log.old';
/** Where a snapshot is written before it is called one. */
export const NEW_SNAPSHOT = 'snapshot.new';
/** Where the log is written anew, whole. */
export const NEW_LOG = 'log.new';

/**
 * Every file that recovery reads records from, oldest data first. Move or delete them in this order: after a
 * crash midway, recovery then rejects the remaining WAL instead of serving a stale snapshot.
 */
export const RECORD_FILES = ['snapshot', OLD_LOG, 'log'] as const;

/** Separates the name of a file that was set aside as damaged from the boot in which that happened. */
export const DAMAGED = '.damaged-';
