/** Whether the settings of a store can be, alone and together. */

import type { StoreOptions } from '../node/store/store';
import { fieldAt } from './field-location';
import { InputError } from './input-error';
import { requireFields, whole } from './require';
import { store as fields } from './shapes';

/** A request to a replica lists all whom its coordinator asks: so many have room in the list. */
export const REPLICAS_MAX = 255;
/** What holds unless given, in the course's ticks. */
export const COURSE_STORE = { operationTimeoutTicks: 10, offerRetryTicks: 5 };

/** @throws InputError for settings that cannot be: which, and the rule that they break */
export function requireStore(store: StoreOptions): void {
  requireFields('store', store, fields);
  const { replicas, readQuorum, writeQuorum, quorum, hints } = store;
  whole(fieldAt('store', 'readQuorum'), readQuorum, 1, replicas);
  whole(fieldAt('store', 'writeQuorum'), writeQuorum, 1, replicas);
  if (quorum === 'strict' && readQuorum + writeQuorum <= replicas) {
    const sum = `${readQuorum} + ${writeQuorum} <= ${replicas}`;
    const rule = `R + W > N, so that what is read meets what was written: here ${sum}`;
    throw new InputError(fieldAt('store', 'quorum'), `strict needs ${rule}`);
  }
  if (quorum === 'sloppy' && hints === undefined) {
    const why = 'sloppy needs hints: what stands in for a replica keeps its writes as hints';
    throw new InputError(fieldAt('store', 'quorum'), why);
  }
  if (store.clockGuard === true && store.maxClockOffsetTicks === undefined) {
    throw new InputError(
      fieldAt('store', 'clockGuard'),
      'needs maxClockOffset, the skew that it tolerates',
    );
  }
  if (hints?.countTowardW === true && quorum !== 'sloppy') {
    const why = 'a hint is in the place of a replica only where the quorum is sloppy';
    throw new InputError(fieldAt('store', 'hints', 'countTowardW'), why);
  }
}
