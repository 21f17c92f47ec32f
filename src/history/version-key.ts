import type { Version } from '../host/stored-record';

/** Identifies the write that has a version, as a key of a map. Ignores the version's vector. */
export function versionKey({ timestamp, logical = 0, storageId, counter }: Version): string {
  return `${timestamp},${logical},${storageId},${counter}`;
}
