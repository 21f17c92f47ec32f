/** Events that membership protocols record in the history of a run. */

import { address, counter } from '../../host/base/fields';
import { Catalog } from '../../host/base/message';

export type MembershipEvent =
  | { readonly kind: 'groupStarted' }
  | { readonly kind: 'joinTried'; readonly introducer: number }
  | { readonly kind: 'knewAll'; readonly members: number }
  | { readonly kind: 'joined'; readonly member: number; readonly incarnation: number }
  | { readonly kind: 'returned'; readonly member: number; readonly incarnation: number }
  | { readonly kind: 'suspected'; readonly member: number }
  | { readonly kind: 'aliveAgain'; readonly member: number }
  | { readonly kind: 'removed'; readonly member: number; readonly incarnation: number }
  | { readonly kind: 'left'; readonly member: number; readonly incarnation: number };

export const membershipEvents = Catalog.of<MembershipEvent>({
  /** A seed node started and formed a new group. */
  groupStarted: { number: 32, fields: {} },
  /** A node started and sent its first join request. */
  joinTried: { number: 33, fields: { introducer: address } },
  joined: { number: 34, fields: { member: address, incarnation: counter } },
  returned: { number: 35, fields: { member: address, incarnation: counter } },
  suspected: { number: 36, fields: { member: address } },
  aliveAgain: { number: 37, fields: { member: address } },
  removed: { number: 38, fields: { member: address, incarnation: counter } },
  /** A member announced that it is leaving. */
  left: { number: 39, fields: { member: address, incarnation: counter } },
  /**
   * A node started with all initial nodes already in its view, so it did not need to join.
   * `members` is the number of those nodes.
   */
  knewAll: { number: 40, fields: { members: counter } },
});
