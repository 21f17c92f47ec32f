/** The flags of V8 that make simulations faster. The server sets its own in `src/server/process`. */

import { setFlagsFromString } from 'node:v8';

/** V8 would allocate short-lived messages in the old generation, once it has seen many in flight. */
export function keepMessagesYoung(): void {
  setFlagsFromString('--no-allocation-site-pretenuring');
}
