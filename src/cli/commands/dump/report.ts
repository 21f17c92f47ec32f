/** Messages that `dump` and `restore` share. */

import { escapeControlCharacters, InputError } from '../../../common/input-error';
import { ConnectionError } from '../../../server/client/resp-client';
import { warn } from '../../terminal/terminal';
import { ClusterError } from './cluster-connection';

/**
 * Prints an error that interrupted a transfer, followed by its consequence. Returns the exit code:
 * 1 if the cluster failed, and 2 for a problem with a file.
 */
export function reportFailure(error: unknown, consequence: string): number {
  if (!(error instanceof InputError)) throw error;
  warn(error.message);
  warn(escapeControlCharacters(consequence));
  return error instanceof ClusterError || error instanceof ConnectionError ? 1 : 2;
}
