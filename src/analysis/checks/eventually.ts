/** Checks that the eventual properties of a plug-in hold, and keep holding, once faults stop. */

import type { RunRecord } from '../../history/run';
import {
  nothingToCheck,
  pass,
  type RawVerdict,
  reportProblem,
  reportProblems,
} from '../../history/verdict';
import { type Address, isClient } from '../../node/base/address';
import type { EventSink, ViewFor } from '../../node/base/events';
import { eventualTimesOf, propertiesOf } from '../../scenario/model/cluster-plugins';
import { hasEffect } from '../../scenario/model/fault-traits';
import type { Scenario } from '../../scenario/model/scenario';
import { faultTimeline } from '../state/fault-timeline';
import { formatTime } from '../../common/time-format';

const CHECK = 'eventually';

export class Eventually implements EventSink {
  readonly kinds = [
    'propertyChanged',
    'started',
    'crashed',
    'stopped',
    'paused',
    'resumed',
    'changed',
  ] as const;
  /** The latest violation of each property, and the tick at which it held again. */
  private readonly violations = new Map<string, { id: number; detail: string; until: number }>();
  /** The running nodes, and whether each is paused. */
  private readonly up = new Map<Address, boolean>();
  private lastFault = 0;

  constructor(private readonly scenario: Scenario) {}

  on({ kind, id, time, node, data }: ViewFor<Eventually>): void {
    if (kind === 'propertyChanged') {
      const { name, holds, detail } = data;
      if (!holds) this.violations.set(name, { id, detail, until: Infinity });
      else if (this.violations.has(name)) this.violations.get(name)!.until = time;
    } else if (!isClient(node)) {
      this.lastFault = time;
      if (kind === 'crashed' || kind === 'stopped') this.up.delete(node);
      else if (kind !== 'changed') this.up.set(node, kind === 'paused');
    }
  }

  verdict({ plan, scenario: { schedule } }: RunRecord, now: number): RawVerdict {
    const { cluster } = this.scenario;
    const names = propertiesOf(cluster, CHECK);
    if (names.length === 0) return nothingToCheck(CHECK, 'plug-in with eventual properties');
    const scheduleEnd = schedule === undefined ? 0 : (schedule.until ?? now);
    const isFaulty =
      scheduleEnd >= now ||
      this.up.size === 0 ||
      [...this.up.values()].includes(true) ||
      faultTimeline(plan.faults).some(({ step, endedBy }) => !endedBy && hasEffect(step, 'links'));
    const since = isFaulty ? now : Math.max(this.lastFault, scheduleEnd);
    const { settleTicks, sampleTicks } = eventualTimesOf(cluster);
    const deadline = Math.ceil((since + settleTicks) / sampleTicks) * sampleTicks;
    const last = `the last fault or start was at ${formatTime(since, this.scenario.tickMicros)}`;
    if (deadline >= now) {
      const why = isFaulty ? 'a fault has not ended' : last;
      return { ...reportProblem(CHECK, 'unknown', 'tooEarly', why), neededTicks: deadline + 1 };
    }
    const late = [...this.violations].filter(([, { until }]) => until > deadline);
    if (late.length === 0)
      return pass(
        CHECK,
        `${names.join(', ')} held from ${formatTime(deadline, this.scenario.tickMicros)} on`,
      );
    const problems = late.map(([site, { detail, until }]) => {
      const when =
        until === Infinity
          ? 'at the end'
          : `at ${formatTime(until - sampleTicks, this.scenario.tickMicros)}`;
      const suffix = detail === '' ? '' : `: ${JSON.stringify(detail)}`;
      return {
        code: 'violated',
        site,
        description: `${site} did not hold ${when}, although ${last}${suffix}`,
      };
    });
    return reportProblems(
      CHECK,
      'fail',
      problems,
      late.map(([, { id }]) => id),
    );
  }
}
