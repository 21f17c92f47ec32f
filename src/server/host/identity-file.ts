/** Reads and writes `node.json`, the file in the data directory that stores the node's identity. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { copyFile, mkdir, open, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Candidate, Identity, StoredIdentity } from '../../node/cluster/identity';
import { STORAGE_FILES } from '../../hash-table/storage/file-names';
import { TABLE } from '../../host/table';
import { InputError } from '../../common/input-error';
import { firstIdentitySchema, identitySchema } from '../cluster-schemas';
import { PRIVATE_DIRECTORY, PRIVATE_FILE } from '../../os/file-modes';

export const IDENTITY_FILE = 'node.json';
export const PEER_KEYS_FILE = 'peer-keys.json';
const DATA_FILES = [TABLE, ...STORAGE_FILES];
const FORMAT = 4;

const RECOVERY_ADVICE =
  'Restore it from a backup, or rejoin with an empty data directory. To export the keys instead, make sure that the directory has no node.json and run the dump command with --data-dir.';

/**
 * Reads `node.json`, or returns undefined if it does not exist.
 * @throws InputError if the file is damaged or was written by a newer version
 */
export function readStoredIdentity(directory: string): StoredIdentity | undefined {
  const path = join(directory, IDENTITY_FILE);
  if (!existsSync(path)) return undefined;
  const json = readJson(path);
  const { format } = (json ?? {}) as { readonly format?: unknown };
  if (typeof format === 'number' && format > FORMAT) {
    throw new InputError(
      path,
      `the file uses format version ${format}, but the newest supported version is ${FORMAT}. Upgrade ringsim.`,
    );
  }
  const { data } = (format === 1 ? firstIdentitySchema : identitySchema).safeParse(json);
  if (data !== undefined) return data;
  throw new InputError(path, `the file is damaged. ${RECOVERY_ADVICE}`);
}

/** Reads the node's identity, or returns undefined if the directory belongs to no cluster yet. */
export function readIdentity(directory: string): Identity | undefined {
  const stored = readStoredIdentity(directory);
  return stored !== undefined && 'cluster' in stored ? stored : undefined;
}

/** Whether the directory has data files but no `node.json`, which a node always writes first. */
export function hasOrphanedData(directory: string): boolean {
  const has = (name: string) => existsSync(join(directory, name));
  return !has(IDENTITY_FILE) && DATA_FILES.some(has);
}

/**
 * Keeps a new node from adopting files of unknown origin. It would truncate those that it cannot
 * read, and drop the keys that it does not own.
 * @throws InputError if the directory has data files but no `node.json`
 */
export function rejectOrphanedData(directory: string): void {
  if (!hasOrphanedData(directory)) return;
  throw new InputError(
    join(directory, IDENTITY_FILE),
    `the file is missing, but the directory has data files. ${RECOVERY_ADVICE}`,
  );
}

/**
 * Detects a data directory that was copied into a subdirectory by mistake.
 * @throws InputError if a node's data is one level down, as after `cp -r` into an existing directory
 */
export function rejectNestedCopy(directory: string, id: string): void {
  const nested = readdirSync(directory).find(
    (name) => !name.startsWith('set-aside-') && readIdentity(join(directory, name))?.id === id,
  );
  if (nested === undefined) return;
  throw new InputError(
    directory,
    `the data directory has no data files, but its subdirectory ${nested} contains the data of ${id}. To use that data, move the files up one level; to start empty, move the subdirectory elsewhere.`,
  );
}

function readJson(path: string): unknown {
  try {
    return JSON.parse(readFileSync(path, 'utf8').trim());
  } catch (error) {
    const advice = error instanceof SyntaxError ? `. ${RECOVERY_ADVICE}` : '';
    throw new InputError(path, `cannot be read: ${(error as Error).message}${advice}`);
  }
}

export function writeIdentity(directory: string, identity: StoredIdentity): Promise<void> {
  const text = `${JSON.stringify({ format: FORMAT, ...identity }, undefined, 2)}\n`;
  return replaceFile(directory, IDENTITY_FILE, text);
}

/** Atomic. On failure, rejects with an InputError and leaves the old file in place. */
export async function replaceFile(
  directory: string,
  name: string,
  content: string | AsyncIterable<Buffer>,
): Promise<void> {
  const path = join(directory, name);
  try {
    const file = await open(`${path}.new`, 'w', PRIVATE_FILE);
    try {
      await writeFile(file, content);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(`${path}.new`, path);
    await syncDirectory(directory);
  } catch (error) {
    const problem = `cannot be written: ${(error as Error).message}`;
    throw Object.assign(new InputError(path, problem), { cause: error });
  }
}

/**
 * Resets a data directory by moving its data to a new `set-aside-N` subdirectory. Rewrites
 * `node.json` last, so that a node that crashes midway repeats the reset at its next start.
 */
export async function resetDirectory(directory: string, candidate: Candidate): Promise<void> {
  let count = 1;
  while (existsSync(join(directory, `set-aside-${count}`))) count++;
  const target = join(directory, `set-aside-${count}`);
  await mkdir(target, PRIVATE_DIRECTORY);
  await copyFile(join(directory, IDENTITY_FILE), join(target, IDENTITY_FILE));
  for (const file of DATA_FILES) {
    if (existsSync(join(directory, file))) await rename(join(directory, file), join(target, file));
  }
  await syncDirectory(target);
  await syncDirectory(directory);
  await writeIdentity(directory, candidate);
}

async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path, 'r');
  await directory.sync().finally(() => directory.close());
}
