/** How long each node goes on believing in a member that has failed. */

import type { EventView } from '../../../src/host/base/events';
import type { Log } from '../definition';
import { type Boot, bootsOf, isDuring, nextOn, opinionOf, statesOf } from './cluster';

export interface Detection {
  readonly observer: Boot;
  /** It is made before or after the failure, or the member restarts or the observer goes down first. */
  readonly is: 'early' | 'made' | 'restarted' | 'down' | 'pending';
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
    if (of === 'suspicion' && made.length > 0) return { observer, is: 'made', first, until: first };
    if (!beliefs.at(-1)!.believes)
      return {
        observer,
        is: made.length > 0 ? 'made' : 'early',
        first,
        until: (made.at(-1) ?? failure).time,
      };
    if (restart !== undefined && isDuring(observer, restart))
      return { observer, is: 'restarted', first, until: restart.time };
    return {
      observer,
      is: observer.end ? 'down' : 'pending',
      first,
      until: observer.end?.time ?? log.end,
    };
  });
}

export function byDeadline({ is, until }: Detection, deadline: number) {
  if (until > deadline) return 'fail';
  if (is === 'restarted' || is === 'down') return 'excused';
  return is === 'pending' ? 'unknown' : 'pass';
}
