/** Messages of the phi accrual protocol. */

import { unsigned } from '../../host/base/fields';
import { Catalog } from '../../host/base/message';

const INT31_MAX = 0x7fffffff;

/** A heartbeat, sent to every member once per period. */
export interface BeatMessage {
  readonly kind: 'beat';
  readonly incarnation: number;
  /** Increases with each heartbeat, so that receivers can ignore duplicated or reordered ones. */
  readonly sequence: number;
}

export const phiMessages = Catalog.of<BeatMessage>({
  beat: {
    number: 192,
    fields: { incarnation: unsigned(INT31_MAX), sequence: unsigned(INT31_MAX) },
  },
});
