/** Access to the data directory of a stopped node, for offline commands. */

import { lockFolder } from '../server/folder-lock';
import { type Identity, readIdentity } from '../server/identity';
import { InputError } from '../scenario/input-error';

/**
 * Runs an action while holding the directory's lock.
 * @throws InputError if it is not a data directory, or its node is running
 */
export async function withStoppedNode(
  directory: string,
  action: (identity: Identity) => Promise<void>,
): Promise<void> {
  // Checked first, because locking would create a mistyped directory.
  requireIdentity(directory);
  const lock = await lockFolder(directory);
  try {
    await action(requireIdentity(directory));
  } finally {
    lock.close();
  }
}

function requireIdentity(directory: string): Identity {
  const identity = readIdentity(directory);
  if (identity !== undefined) return identity;
  throw new InputError(directory, 'has no node.json; give the --data-dir of a node');
}
