/** Describes the network, clock, disk and backup faults that a step applies. */

import type { ResolvedFault, Target } from '../../scenario/model/fault-plan';
import { hasEffect, kindOf } from '../../scenario/model/fault-traits';
import { nodeName } from '../../host/base/address';
import type { Delay } from '../../simulation/network/delay';
import type { LinkSettings } from '../../simulation/network/links';
import { formatDuration } from '../../common/time-format';
import { describeFilter } from '../../simulation/network/message-filter';
import { joinWithAnd } from '../../common/join-with-and';
import { nodesIn } from '../../analysis/state/fault-steps';
import { formatPercent } from '../../common/percent';
import { quoteValue } from '../../common/quote-value';

/**
 * Describes a fault step, for example `30% loss from n1 to n3`. Returns an empty string for other
 * kinds of step, such as crashes. Durations are in ticks unless `tickMicros` is given.
 */
export function describeFault(step: ResolvedFault, tickMicros?: number): string {
  const duration: DurationFormatter = (ticks) => formatDuration(ticks, tickMicros);
  if ('partition' in step) return describePartition(step.partition, step.oneWay === true);
  if ('link' in step) {
    const { link, from, to } = step;
    return `${describeLinkSettings(link, duration)} from ${describeTarget(from)} to ${describeTarget(to)}${describeFilter(step, joinWithAnd)}`;
  }
  if ('slow' in step)
    return `${describeTarget(step.slow)} slowed down by a factor of ${Number(step.factor.toPrecision(3))}`;
  if ('surge' in step)
    return `surge of requests by a factor of ${Number(step.surge.toPrecision(3))}`;
  if ('heal' in step) return `step ${JSON.stringify(step.heal)} healed`;
  if ('clock' in step)
    return `clock on ${describeTarget(step.clock)} ${describeClockFault(step, duration)}`;
  if ('disk' in step)
    return `disk on ${describeTarget(step.disk)} ${describeDiskFault(step, duration)}`;
  if ('stop' in step) return `SIGTERM sent to ${describeTarget(step.stop)}`;
  if ('upgrade' in step) return `upgrade of ${describeTarget(step.upgrade)}`;
  if ('plant' in step) {
    const what = step.value === undefined ? 'tombstone' : `value ${quoteValue(step.value)}`;
    return `${what} of ${quoteValue(step.key)} planted on ${describeTarget(step.plant)}`;
  }
  if ('repair' in step) return `anti-entropy started on ${describeTarget(step.repair)}`;
  if ('backup' in step) return `backup of ${describeTarget(step.backup)} taken`;
  if ('restore' in step) return `${describeTarget(step.restore)} restored from backup`;
  if ('clone' in step) return `clone of ${describeTarget(step.clone)} started`;
  if ('changeAddress' in step) return `address of ${describeTarget(step.changeAddress)} changed`;
  if (!hasEffect(step, 'ring', 'traffic'))
    kindOf(step) satisfies 'crash' | 'start' | 'leave' | 'pause' | 'resume';
  return '';
}

type DurationFormatter = (ticks: number) => string;

function describePartition(groups: readonly Target[], oneWay: boolean): string {
  const sides = groups.map((group) => nodesIn(group).map(nodeName).join(' '));
  if (!oneWay) return `network partition ${sides.join(' | ')}`;
  return `one-way partition from ${sides[0] ?? ''} to ${sides.slice(1).join(' ')}`;
}

function describeTarget(target: Target | undefined): string {
  if (target === undefined) return 'all nodes';
  const nodes = nodesIn(target);
  return nodes.length === 0 ? 'no node' : joinWithAnd(nodes.map(nodeName));
}

function describeLinkSettings(link: Partial<LinkSettings>, duration: DurationFormatter): string {
  const { cut, hold, loss, delay, duplicate, reorder, capacity, bandwidth } = link;
  return joinWithAnd([
    ...(cut === undefined ? [] : [cut ? 'link cut' : 'link restored']),
    ...(hold === undefined ? [] : [hold ? 'messages held' : 'messages released']),
    ...(loss === undefined ? [] : [`${formatPercent(loss)} loss`]),
    ...(delay === undefined ? [] : [describeLatency(delay, duration)]),
    ...(duplicate === undefined ? [] : [`${formatPercent(duplicate)} duplication`]),
    ...(reorder === undefined ? [] : [`${formatPercent(reorder)} reordering`]),
    ...(capacity === undefined ? [] : [`in-flight limit of ${capacity}`]),
    ...(bandwidth === undefined ? [] : [`${bandwidth} bytes per ${duration(1_000)}`]),
  ]);
}

function describeLatency(delay: Delay, duration: DurationFormatter): string {
  switch (delay.distribution) {
    case 'constant':
      return `latency of ${duration(delay.ticks)}`;
    case 'uniform':
      return `latency of ${duration(delay.minTicks)} to ${duration(delay.maxTicks)}`;
    case 'exponential':
      return `latency of at least ${duration(delay.floorTicks)} (mean ${duration(delay.meanTicks)})`;
    case 'tail': {
      const { minTicks, maxTicks, slowShare, slowTicks } = delay;
      return `latency of ${duration(minTicks)} to ${duration(maxTicks)} (${duration(slowTicks)} for ${formatPercent(slowShare)} of messages)`;
    }
  }
}

function describeClockFault(
  { driftPpm, stepTicks }: Extract<ResolvedFault, { clock: Target }>,
  duration: DurationFormatter,
): string {
  const drift =
    driftPpm === undefined
      ? []
      : [
          driftPpm === 0
            ? 'has no drift'
            : `runs ${formatPercent(Math.abs(driftPpm) / 1e6)} ${driftPpm > 0 ? 'fast' : 'slow'}`,
        ];
  const step =
    stepTicks === undefined
      ? []
      : [`was set ${duration(Math.abs(stepTicks))} ${stepTicks < 0 ? 'back' : 'ahead'}`];
  return joinWithAnd([...drift, ...step]);
}

function describeDiskFault(
  step: Extract<ResolvedFault, { disk: Target }>,
  duration: DurationFormatter,
): string {
  const { slowTicks, slowSyncTicks, stallTicks, fails, full, rot } = step;
  return joinWithAnd([
    ...(slowTicks === undefined ? [] : [`has ${duration(slowTicks)} of extra latency`]),
    ...(slowSyncTicks === undefined
      ? []
      : [`has ${duration(slowSyncTicks)} of extra fsync latency`]),
    ...(stallTicks === undefined ? [] : [`stalls table writes for ${duration(stallTicks)}`]),
    ...(fails === undefined
      ? []
      : [fails.length === 0 ? 'no longer fails' : `fails to ${joinWithAnd(fails)}`]),
    ...(full === undefined ? [] : [full ? 'is full' : 'is not full']),
    ...(rot === undefined ? [] : [`had a bit flipped in its ${rot === 'log' ? 'WAL' : rot}`]),
  ]);
}
