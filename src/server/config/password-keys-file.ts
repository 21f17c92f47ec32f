/**
 * Keeps the keys of a node's passwords in `peer-keys.json`. The first key shows whether the node has
 * a password. A node without a cluster secret also accepts these keys from its peers.
 */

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
const PASSWORD_MISSING =
  'this node had a password, and would serve every key to any local client without it; give the password with --password-file or RINGSIM_PASSWORD, or remove it with --remove-password';
const PASSWORD_REPLACED =
  'the password or the cluster secret differs from the one that this node last used; if that is a mistake, restart it with the previous one';
const schema = z.object({
  format: z.literal(1),
  keys: z.array(z.string().regex(/^([0-9a-f]{64})?$/)).min(1),
});

/**
 * Adds the key of the node's password to the stored ones. Returns undefined if peers need no such
 * key, because the node has a secret, or has no password now and no previous one to accept.
 * @throws InputError if the node's password is missing, or the file is damaged or cannot be written
 */
export async function loadPasswordKeys(
  { directory, password, removePassword = false, secret, onNotice }: ServeOptions,
  identity: StoredIdentity | undefined,
  guard: DirectoryGuard,
): Promise<PasswordKeys | undefined> {
  const stored = readKeys(directory);
  if (password === undefined && stored[0] !== NO_KEY && !removePassword)
    throw new InputError(directory, PASSWORD_MISSING);
  // Passwords may be weak, so make each guess against a proof or this file expensive. With the
  // secret as its salt, a key allows no guess at all.
  const salt = secret ?? 'ringsim peers';
  const current = password === undefined ? NO_KEY : scryptSync(password, salt, 32).toString('hex');
  const hasPeers = identity !== undefined && 'cluster' in identity && identity.peers.length > 0;
  const previous = hasPeers && secret === undefined ? stored : [];
  const all = [...new Set([current, ...previous])].slice(0, KEYS_MAX);
  if (all.join() !== stored.join()) await writeKeys(guard, all);
  // A wrong file looks like an intended change, and the peers accept both.
  if (password !== undefined && stored[0] !== NO_KEY && stored[0] !== current)
    onNotice?.('passwordDiffers', PASSWORD_REPLACED);
  if (secret !== undefined || all.join() === NO_KEY) return undefined;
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

/** Whether the node of a data directory had a password at its last start. */
export function hadPassword(directory: string): boolean {
  return readKeys(directory)[0] !== NO_KEY;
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
