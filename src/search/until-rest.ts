/**
 * A run whose faults were drawn goes on for as long as a cluster may take to come to rest, which is several times as long
 * as nearly all take. It may end sooner: once all that it expects holds, and holds still when tombstones are forgotten.
 */

import { antiEntropyCycleTicks } from '../analysis/checks/settle';
import { Application } from '../experiment/application';
import { Judge, type Judgement } from '../experiment/judge';
import type { Scenario } from '../scenario/scenario';

/** In so many retries what was lost of an exchange is made up for. */
const RETRIES = 10;

/**
 * What a run comes to.
 * @param lastTick after which neither clients nor faults do anything
 */
export function judgedAtRest(scenario: Scenario, seed: string, lastTick: number): Judgement {
  const judge = new Judge(scenario);
  const application = new Application(scenario, seed, judge.sinks, { isCompared: false });
  const { cluster, durationTicks } = scenario;
  const { store } = cluster;
  const forgetTicks = (store?.graceTicks ?? 0) + RETRIES * (store?.offerRetryTicks ?? Infinity);
  const restTicks = durationTicks - lastTick - antiEntropyCycleTicks(scenario);
  const lookTicks = Math.ceil(Math.min(forgetTicks, restTicks / 4));
  let wasAtRest = false;
  for (let tick = lastTick + lookTicks; tick < durationTicks; tick += lookTicks) {
    application.advanceTo(tick);
    const run = application.run();
    const isAtRest = judge.isAtRest(run, tick);
    if (isAtRest && wasAtRest) return judge.finish(run, tick);
    wasAtRest = isAtRest;
  }
  application.advance();
  return judge.finish(application.run());
}
