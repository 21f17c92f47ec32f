/** The ports that a machine gives to sockets which ask for none. */

import { Stream } from '../../simulation/random';
import type { Hardware } from './hardware';

/** The range of Linux. */
const [FIRST, COUNT] = [32768, 28232];

export class EphemeralPorts {
  used = 0;
  private readonly offset: number;

  /** Like Linux, each boot starts at another port. */
  constructor(seed: number, { self, boot }: Hardware) {
    this.offset = new Stream(seed, (self * 0x1_0000 + boot) | 0).below(COUNT);
  }

  next(taken: ReadonlyMap<number, unknown>): number {
    const port = FIRST + ((this.offset + this.used++) % COUNT);
    return taken.has(port) ? this.next(taken) : port;
  }
}
