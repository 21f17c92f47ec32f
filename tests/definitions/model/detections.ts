/** How long each node goes on believing in a member that has failed. */

import type { EventView } from '../../../src/host/base/events';
import type { Log } from '../definition';
import { type Boot, bootsOf, isDuring, nextOn, opinionOf, statesOf } from './cluster';

export interface Detection {
  readonly observer: Boot;
  /** `early`: before the failure. `cut`: the member restarted, or the observer went down. */
  readonly is: 'early' | 'made' | 'cut' | 'pending';
  /** The tick of the first detection after the failure, or Infinity. */
  readonly first: number;
  /** The tick until which the observer last believed in the member. */
  readonly until: number;
}

/** Returns a detection for each node that knew the failed one while it was down. */
export function detectionsOf(log: Log, failure: EventView, of = 'removal'): Detection[] {
  const restart = nextOn(log, failure, 'started');
  const outage = statesOf(log).filter(
    ({ id }) => id >= failure.id && id < (restart?.id ?? Infinity),
  );
  return bootsOf(log).flatMap((observer): Detection | [] => {
    const beliefs = outage
      .filter((state) => isDuring(observer, state))
      .flatMap((state) => {
        const opinion = opinionOf(state, observer.node, failure.node);
        const believes = of === 'removal' ? opinion !== 'removed' : opinion === 'alive';
        return opinion === undefined ? [] : { time: state.time, believes };
      });
    if (beliefs.length === 0) return [];
    const made = beliefs.filter(
      ({ believes }, i) => !believes && beliefs[i - 1]?.believes === true,
    );
    const first = made[0]?.time ?? Infinity;
    if (!beliefs.at(-1)!.believes)
      return {
        observer,
        is: made.length > 0 ? 'made' : 'early',
        first,
        until: (made.at(-1) ?? failure).time,
      };
    const until = Math.min(restart?.time ?? log.end, observer.end?.time ?? log.end);
    return { observer, is: until < log.end ? 'cut' : 'pending', first, until };
  });
}

export function byDeadline({ is, until }: Pick<Detection, 'is' | 'until'>, deadline: number) {
  if (until > deadline) return 'fail';
  return ({ early: 'pass', made: 'pass', cut: 'excused', pending: 'unknown' } as const)[is];
}
