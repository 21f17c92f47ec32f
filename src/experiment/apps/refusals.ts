/**
 * Recognizes the replies with which ringsim refuses what Redis would do. A program that caught such
 * an error would skip the code under test, and pass.
 */

import type { Frame } from './resp-frames';
import { textOf } from '../../node/redis/protocol/byte-string';

const REFUSAL = new RegExp(
  [
    ' is not supported: ',
    '[Uu]nknown (Redis |sub)?command',
    'only one key',
    'other than the watched one',
    'not in KEYS',
    'not allowed inside a transaction',
    'only database 0 exists',
    'scripting is disabled',
  ].join('|'),
);

/** Returns the refusal in a reply or in the results of a transaction, if any. */
export function refusalIn({ type, value }: Frame): string | undefined {
  if (typeof value === 'object') return value.map(refusalIn).find(Boolean);
  return type === '-' && value !== undefined && REFUSAL.test(value) ? textOf(value) : undefined;
}
