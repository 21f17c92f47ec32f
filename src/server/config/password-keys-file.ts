/** Keeps the keys that a node without a cluster secret accepts from peers in `peer-keys.json`. */

import { scryptSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { InputError } from '../../common/input-error';
import type { StoredIdentity } from '../../node/cluster/identity';
import type { ServeOptions } from '../config/serve-options';
import type { DirectoryGuard } from '../host/directory-guard';
import { PEER_KEYS_FILE, replaceFile } from '../host/identity-file';
import { NO_KEY, PasswordKeys } from '../net/password-keys';

/** While a member is down, every password change adds a key. The oldest are then dropped. */
const KEYS_MAX = 8;
const PASSWORD_REMOVED =
  'this node had a password and now has none, so any local client can read and write every key; if that is a mistake, restart it with --password-file';
const PASSWORD_REPLACED =
  'the password differs from the one that this node last used; if that is a mistake, restart it with the previous one';
const schema = z.object({
  format: z.literal(1),
  keys: z.array(z.string().regex(/^([0-9a-f]{64})?$/)).min(1),
});

/**
 * Adds the key of the node's password to the stored ones. Returns undefined if the node neither has
 * nor needs a key.
 * @throws InputError if the file is damaged or cannot be written
 */
export async function loadPasswordKeys(
  { directory, password, onNotice }: Pick<ServeOptions, 'directory' | 'password' | 'onNotice'>,
  identity: StoredIdentity | undefined,
  guard: DirectoryGuard,
): Promise<PasswordKeys | undefined> {
  const stored = readKeys(directory);
  // Passwords may be weak, so make each guess against a proof or this file expensive.
  const current =
    password === undefined ? NO_KEY : scryptSync(password, 'ringsim peers', 32).toString('hex');
  const hasPeers = identity !== undefined && 'cluster' in identity && identity.peers.length > 0;
  const all = [...new Set([current, ...(hasPeers ? stored : [])])].slice(0, KEYS_MAX);
  if (all.join() !== stored.join()) await writeKeys(guard, all);
  // A forgotten flag or a wrong file looks like an intended change, and the peers accept both.
  if (stored[0] !== NO_KEY && stored[0] !== current) {
    onNotice?.('passwordDiffers', password === undefined ? PASSWORD_REMOVED : PASSWORD_REPLACED);
  }
  if (all.join() === NO_KEY) return undefined;
  const keys = new PasswordKeys(all, () => {
    onNotice?.('passwordChanged', 'every member now uses the same password setting as this node');
    return writeKeys(guard, [current]).catch((error: unknown) => {
      // The next start retires the previous keys again.
      onNotice?.('saveFailed', (error as Error).message);
    });
  });
  keys.observe(identity);
  if (password !== undefined && keys.awaited.length > 0) {
    onNotice?.(
      'passwordPending',
      `the password does not protect the cluster until these nodes run with it and with this version: ${keys.awaited.join(', ')}`,
    );
  }
  return keys;
}

function readKeys(directory: string): readonly string[] {
  const path = join(directory, PEER_KEYS_FILE);
  try {
    return schema.parse(JSON.parse(readFileSync(path, 'utf8'))).keys;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return [NO_KEY];
    if (code !== undefined) throw new InputError(path, `cannot be read: ${message}`);
    throw new InputError(
      path,
      'the file is damaged. Delete it, and start the node with the password that the other nodes use.',
    );
  }
}

function writeKeys(guard: DirectoryGuard, keys: readonly string[]): Promise<void> {
  const text = JSON.stringify({ format: 1, keys });
  return guard.change([PEER_KEYS_FILE], (path) => replaceFile(path, PEER_KEYS_FILE, text));
}
