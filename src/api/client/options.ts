/** Rejects options that the client library would otherwise ignore. */

import { suggestName } from '../../common/nearest-word';
import { ClientError } from './client-error';

export const CALL_OPTIONS = ['timeoutMs', 'signal'] as const;

/**
 * Checks that `options` is undefined, or an object that has only known keys.
 * @param owner the function or option that the options belong to
 */
export function checkOptions<T extends object>(
  owner: string,
  options: T | undefined,
  known: readonly (keyof T & string)[],
): void {
  if (options === undefined) return;
  // The tag rules out null, arrays and a bare AbortSignal. An AbortController has a `signal`.
  const type = Object.prototype.toString.call(options).slice('[object '.length, -1);
  if (type !== 'Object' && type !== 'AbortController') {
    const problem = `must be an object such as { ${known[0]!}: ... }, got ${type}`;
    throw new ClientError('INVALID_ARGUMENT', `the options of ${owner} ${problem}`);
  }
  const unknown = Object.keys(options).find((key) => !known.some((name) => name === key));
  if (unknown === undefined) return;
  const problem = `has no option ${JSON.stringify(unknown)}; ${suggestName(unknown, known)}`;
  throw new ClientError('INVALID_ARGUMENT', `${owner} ${problem}`);
}
