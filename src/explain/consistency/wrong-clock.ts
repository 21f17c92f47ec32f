/** Explains why an earlier write has a higher timestamp than a later one. */

import { nodeName } from '../../host/base/address';
import type { Version } from '../../host/stored-record';
import { formatStepName, machinesOf } from '../../analysis/state/fault-steps';
import type { KeyHistory } from '../../analysis/state/key-history';
import { describeFault } from '../format/describe-fault';
import { timeOf } from '../format/times';
import type { ExplainContext } from '../model/types';

export function explainTimestamps(
  winner: Version,
  loser: Version,
  history: KeyHistory,
  context: ExplainContext,
): string[] {
  const won = history.stampOf(winner);
  const lost = history.stampOf(loser);
  if (won === undefined || lost === undefined) return [];
  if (won.time > lost.time) {
    const when = `${nodeName(won.node)} stamped the winner at ${timeOf(won.time, context)}`;
    return won.isRetry ? [`${when}, in a retry of that earlier write.`] : [];
  }
  const sides = [
    { ...won, role: 'winner', sign: 1, error: winner.timestamp - won.time },
    { ...lost, role: 'loser', sign: -1, error: lost.time - loser.timestamp },
  ].filter(({ error }) => error > 0);
  // If one clock's error is enough to reverse the order, the other does not matter.
  const enough = sides.filter(({ error }) => error >= lost.time - won.time);
  return (enough.length > 0 ? enough : sides).flatMap(({ node, time, role, sign }) => {
    const steps = context.faults.filter(
      (step) =>
        'clock' in step &&
        step.at <= time &&
        [step.stepTicks, step.driftPpm].some((change = 0) => sign * change > 0) &&
        context.innocent?.has(step.id) !== true,
    );
    const own = steps.filter((step) => machinesOf(step).includes(node));
    // A hybrid clock follows the fastest clock that it hears from.
    const blamed = own.length > 0 || sign < 0 ? own : steps;
    if (blamed.length === 0) return [];
    const faults = blamed.map(
      (step) =>
        `${formatStepName(step)} at ${timeOf(step.at, context)}: ${describeFault(step, context.tickMicros)}`,
    );
    return `${nodeName(node)} stamped the ${role} at ${timeOf(time, context)} with a wrong time (${faults.join('; ')}).`;
  });
}
