/** Shorthand for building SWIM updates. */

import type { SwimMessage } from '../../../src/membership/swim/swim-messages';
import {
  type Update,
  UPDATE_WORDS,
  updateAt,
  type Updates,
  writeUpdate,
} from '../../../src/membership/swim/table/updates';

/** Builds updates from [state, member, incarnation, accuser] tuples. */
export function updatesOf(...each: readonly (readonly number[])[]): Updates {
  return packed(
    each.map(([state, member, incarnation, accuser]) => ({
      state: state!,
      member: member!,
      incarnation: incarnation!,
      accuser: accuser!,
    })),
  );
}

/** Packs updates into an exact-size array, so that equal updates compare equal. */
export function packed(updates: readonly Update[]): Updates {
  const words = new Int32Array(updates.length * UPDATE_WORDS);
  for (const [i, update] of updates.entries()) writeUpdate(words, i * UPDATE_WORDS, update);
  return { words, start: 0, end: words.length };
}

export function listOf({ words, start, end }: Updates): Update[] {
  const count = (end - start) / UPDATE_WORDS;
  return Array.from({ length: count }, (_, i) => updateAt(words, start + i * UPDATE_WORDS));
}

/** Copies a message with its updates packed into an exact-size array. */
export function repacked(message: SwimMessage): SwimMessage {
  return 'updates' in message ? { ...message, updates: packed(listOf(message.updates)) } : message;
}
