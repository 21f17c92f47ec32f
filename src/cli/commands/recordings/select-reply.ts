/** Selects the reply that `explain` follows through the recordings. */

import { replay } from '../../../run/replay';
import type { Task } from '../../../run/task';
import { quoteInput } from '../../../common/input-error';
import { isClient } from '../../../host/base/address';
import type { EventView } from '../../../host/base/events';
import type { ClusterHistory } from '../../../recording/merge/cluster-history';
import { notRecordedError } from './arguments';

/**
 * Returns the ID of the `answered` event nearest to a tick, or of the last one.
 * @param key considers only operations on this key
 * @throws InputError if there is no such reply
 */
export function* selectReply(
  history: ClusterHistory,
  key: string | undefined,
  at: number | undefined,
): Task<number> {
  let best = { id: 0, distance: Infinity };
  let isPast = false;
  const on = ({ id, time, node, data }: EventView<'answered'>) => {
    const distance = at === undefined ? 0 : Math.abs(time - at);
    isPast ||= at !== undefined && time - at > best.distance;
    const own = data.key;
    // Only writes from outside the recordings are attributed to a client's own address.
    const isMatch = !isClient(node) && (key ?? own) === own;
    if (isMatch && distance <= best.distance) best = { id, distance };
  };
  yield* replay({ sinks: [{ kinds: ['answered'], on }], isEnough: () => isPast });
  if (best.id > 0) return best.id;
  if (key === undefined)
    throw notRecordedError('--at', 'the recordings contain no reply to a client', history);
  throw notRecordedError(
    '--key',
    `the recordings contain no reply for the key ${quoteInput(key)}`,
    history,
  );
}
