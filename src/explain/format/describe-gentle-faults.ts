/** Says why the faults of a gentle run do not excuse a false removal. */

import { formatDuration } from '../../common/time-format';
import { gentleLimitsOf } from '../../scenario/model/gentle-faults';
import type { Scenario } from '../../scenario/model/scenario';

export function describeGentleFaults(scenario: Scenario): string {
  const { faults, tickMicros } = scenario;
  const { toleranceTicks, clockStepTicks } = gentleLimitsOf(scenario)!;
  const upTo = (key: string, what: string, ticks: number) =>
    faults.some((step) => key in step)
      ? `${what} of up to ${formatDuration(ticks, tickMicros)}`
      : [];
  const limits = [
    upTo('pause', 'pauses', toleranceTicks),
    upTo('clock', 'clock steps', clockStepTicks),
  ].flat();
  const rule =
    limits.length === 0 ? '' : `, and the protocol must tolerate ${limits.join(' and ')}`;
  return `No fault lost a message${rule}.`;
}
