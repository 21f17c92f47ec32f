/** Ranks the calls of all apps by their relevance to the keys that the failed process used. */

import type { SimulationEvent } from '../../../history/event';
import { keysOf, mayWrite } from '../../../node/redis/procedures/command-keys';
import type { RecordedStep } from './story-recorder';

/** Event IDs of the steps that a report always shows (`clues`) and never shows (`polls`). */
export interface Relevance {
  /** The writes that preceded the process's latest key accesses, and the last logged errors. */
  readonly clues: readonly number[];
  /** Reads of keys that the process never accessed. */
  readonly polls: ReadonlySet<number>;
}

const KEYS_MAX = 3;
const ERRORS_MAX = 2;

export function relevanceTo({ node }: SimulationEvent, steps: readonly RecordedStep[]): Relevance {
  const calls = steps.flatMap(({ event: { id, kind }, call, reply }) => {
    if (call === undefined || kind === 'appInterrupted') return [];
    const { command, args, key } = call;
    const words = [command, ...args];
    // The methods of `ringsim/client` are in lower case.
    const isWrite = /^[a-z]/.test(command) ? command !== 'get' : mayWrite(words);
    const isRefused = command === 'SET' && reply === '(nil)' && !/ GET\b/i.test(words.join(' '));
    const keys = key === '' ? [] : [key, ...keysOf(words)];
    return { id, keys, isOwn: call.node === node, isWrite: isWrite && !isRefused };
  });
  const own = calls.filter(({ isOwn }) => isOwn).reverse();
  const used = new Set(own.flatMap(({ keys }) => keys));
  const writes = [...used].slice(0, KEYS_MAX).flatMap((key) => {
    const access = own.find(({ keys }) => keys.includes(key))!.id;
    return (
      calls.findLast(({ id, keys, isWrite }) => isWrite && id < access && keys.includes(key)) ?? []
    );
  });
  const errors = steps
    .map(({ event }) => event)
    .filter((event) => event.kind === 'appLogged' && event.stream === 'stderr');
  const polls = calls.filter(
    ({ keys, isWrite }) =>
      !isWrite && used.size > 0 && keys.length > 0 && !keys.some((key) => used.has(key)),
  );
  return {
    clues: [...writes, ...errors.slice(-ERRORS_MAX)].map(({ id }) => id),
    polls: new Set(polls.map(({ id }) => id)),
  };
}
