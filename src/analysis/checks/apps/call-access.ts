/** Finds the keys that a call of an app accesses. */

import { keysOf, mayWrite } from '../../../node/redis/procedures/command-keys';
import type { AppCalled } from '../../../scenario/model/app-events';

export interface Access {
  readonly keys: readonly string[];
  /** For a call that scans the keys, the glob pattern that it matches. */
  readonly pattern?: string;
  readonly isWrite: boolean;
}

export function accessOf({ command, key, args }: AppCalled): Access {
  if (/^(KEYS|SCAN|DBSIZE|FLUSH(DB|ALL))$/i.test(command)) {
    const match = args.find((_, i) => command === 'KEYS' || args[i - 1]?.toUpperCase() === 'MATCH');
    return { keys: [], pattern: match ?? '*', isWrite: command.startsWith('FLUSH') };
  }
  if (!isRedisCommand(command)) return { keys: [key], isWrite: command !== 'get' };
  const words = [command, ...args];
  // Unlike the arguments, `key` is never abridged.
  return { keys: keysOf(words).map((each, i) => (i === 0 ? key : each)), isWrite: mayWrite(words) };
}

/** The other calls are methods of `ringsim/client`. */
export function isRedisCommand(command: string): boolean {
  return command === command.toUpperCase();
}
