/** All matchers, in the form that `expect.extend` accepts. */

import { checkMatchers } from './check-matchers';
import { toHaveEventsInOrder } from './event-matchers';
import { toBeLinearizable } from './linearizable-matcher';
import { toHaveFalseRemovals, toHaveJoined, toHaveRemoved } from './membership-matchers';
import { toHaveOutcome, toReplicate } from './store-matchers';

export const matchers = {
  toHaveJoined,
  toHaveRemoved,
  toHaveFalseRemovals,
  toReplicate,
  toHaveOutcome,
  toHaveEventsInOrder,
  toBeLinearizable,
  ...checkMatchers,
};
