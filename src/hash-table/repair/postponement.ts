/**
 * Postpones a periodic repair while the cluster is congested. A replica then seems to lack the writes
 * that are still in its queue, and copies of them would only lengthen that queue.
 */

import type { Host } from '../../host/host';
import { knob } from '../../host/knob';
import type { Peers } from '../ring/peers';

/** A lasting overload must not stop repairs altogether. */
const POSTPONEMENT_TICKS_MAX = knob('repairPostponement', 30_000, 100);

/** Returns a function that tells whether to skip the repair that is due now. */
export function postponement(
  host: Pick<Host, 'monotonicNow' | 'knobs'>,
  peers: Peers,
): () => boolean {
  let endsAt: number | undefined;
  return () => {
    if (peers.isCongested()) {
      const now = host.monotonicNow();
      endsAt ??= now + POSTPONEMENT_TICKS_MAX.on(host);
      if (now < endsAt) return true;
    }
    endsAt = undefined;
    return false;
  };
}
