/** Counts how often the explorer has seen each hash, and keeps a short way back to it. */

import type { Stepper } from '../../application/schedule/stepper';
import type { Schedule, Step } from '../../scenario/sections/schedule';
import type { Stream } from '../../simulation/random';
import { oneOf } from '../generate/random-choice';

/** A run returns to the rarest of this many. */
const CANDIDATES = 10;
/** One path may be a dead end, so any that is at most this much longer than the shortest replaces it. */
const DETOUR_STEPS = 12;
const HASHES_MAX = 20_000;

/** A node cannot be copied, so a state is reached by replaying the first steps of a run. */
interface Path {
  readonly schedule: Schedule;
  readonly steps: readonly Step[];
  readonly length: number;
}

interface Visited {
  count: number;
  shortest: number;
  path: Path;
}

export class Visits {
  private readonly byHash = new Map<number, Visited>();
  private readonly all: Visited[] = [];

  hashes(): number[] {
    return [...this.byHash.keys()];
  }

  add(hash: number, { schedule, steps }: Stepper): void {
    const { length } = steps;
    const known = this.byHash.get(hash);
    if (known !== undefined) {
      known.count++;
      if (length < known.shortest) known.shortest = length;
      if (length <= known.shortest + DETOUR_STEPS) known.path = { schedule, steps, length };
    } else if (this.all.length < HASHES_MAX) {
      const visited = { count: 1, shortest: length, path: { schedule, steps, length } };
      this.byHash.set(hash, visited);
      this.all.push(visited);
    }
  }

  rare(draw: Stream): Path | undefined {
    if (this.all.length === 0) return undefined;
    let rarest = oneOf(draw, this.all);
    for (let i = 1; i < CANDIDATES; i++) {
      const other = oneOf(draw, this.all);
      if (other.count < rarest.count) rarest = other;
    }
    rarest.count++;
    return rarest.path;
  }
}
