/** Checks that the eventual properties of a plug-in hold, and keep holding, once faults stop. */

import type { RunRecord } from '../../history/run';
import {
  nothingToCheck,
  pass,
  type RawVerdict,
  reportProblem,
  reportProblems,
} from '../../history/verdict';
import type { EventSink, EventView } from '../../host/base/events';
import {
  eventualPropertiesOfStore,
  faultBoundsOf,
  ownerOf,
  propertiesOf,
} from '../../scenario/model/cluster-plugins';
import { isHealable } from '../../scenario/model/fault-traits';
import type { Scenario } from '../../scenario/model/scenario';
import { Deadlines } from '../state/deadlines';
import { faultTimeline } from '../state/fault-timeline';
import { formatTime } from '../../common/time-format';
import { Hosts } from '../state/hosts';
import { abbreviatePadding } from '../../scenario/values/value-padding';

const CHECK = 'eventually';

interface Violation {
  readonly name: string;
  readonly id: number;
  readonly detail: string;
  readonly from: number;
  /** The tick at which the property held again. */
  until: number;
  /** The tick of the latest action on the plug-in before `until`. */
  lastAction: number;
}

/**
 * Only the time after the last fault counts. An action postpones only the violations that follow it,
 * so a property that holds while clients work needs no quiet time at the end of the run.
 */
export class Eventually implements EventSink {
  readonly kinds;
  private readonly deadlines: Deadlines;
  /** The latest violation of each property. */
  private readonly latest = new Map<string, Violation>();
  /** The latest that outlasted the deadline of its action, which no later action excuses. */
  private readonly overdue = new Map<string, Violation>();
  private readonly ofStore: readonly string[];
  /** The latest tick at which the properties were evaluated at every change. */
  private lastWatched = 0;
  private readonly hosts = new Hosts();

  constructor(private readonly scenario: Scenario) {
    const { cluster } = scenario;
    this.ofStore = eventualPropertiesOfStore(cluster);
    this.deadlines = new Deadlines(scenario);
    this.kinds = ['propertyChanged', ...this.deadlines.kinds] as const;
  }

  on(event: EventView): void {
    const { kind, id, time } = event;
    if (time > this.lastDeadline) this.lastWatched = time;
    if (kind !== 'propertyChanged') this.deadlines.on(event);
    for (const violation of this.latest.values()) {
      if (violation.until !== Infinity) continue;
      if (time > this.deadlines.after(violation.lastAction))
        this.overdue.set(violation.name, { ...violation, until: time });
      violation.lastAction = this.lastActionOn(violation.name);
    }
    if (event.kind === 'propertyChanged') {
      const { name, holds, detail } = event.data;
      const lastAction = this.lastActionOn(name);
      if (!holds)
        this.latest.set(name, { name, id, detail, from: time, until: Infinity, lastAction });
      else if (this.latest.has(name)) this.latest.get(name)!.until = time;
    } else this.hosts.on(event);
  }

  verdict({ plan, scenario: { schedule } }: RunRecord, now: number): RawVerdict {
    const { deadlines } = this;
    const names = propertiesOf(this.scenario.cluster, CHECK);
    if (names.length === 0) return nothingToCheck(CHECK, 'plug-in with eventual properties');
    const scheduleEnd = schedule === undefined ? 0 : (schedule.until ?? now);
    const isFaulty =
      scheduleEnd >= now ||
      this.hosts.up.size === 0 ||
      this.hosts.paused.size > 0 ||
      faultTimeline(plan.faults).some(({ step, endedBy }) => !endedBy && isHealable(step));
    const since = isFaulty ? now : Math.max(deadlines.lastFault, scheduleEnd, this.drainedAt(plan));
    const time = (tick: number) => formatTime(tick, this.scenario.tickMicros);
    const lastOf = (tick: number) => {
      const action = tick === deadlines.lastAction.protocol ? 'action' : 'operation';
      return `the last ${tick > since ? action : 'fault or start'} was at ${time(tick)}`;
    };
    const startOf = ({ lastAction }: Violation) => Math.max(since, lastAction);
    const isLate = (each: Violation) => Math.min(each.until, now) > deadlines.after(startOf(each));
    const late = [...this.latest].flatMap(
      ([name, latest]) => [latest, this.overdue.get(name) ?? latest].find(isLate) ?? [],
    );
    if (late.length > 0) {
      const problems = late.map((each) => {
        const { name, detail, from, until } = each;
        const first = Math.max(from, deadlines.after(startOf(each)));
        const when = until === Infinity ? 'the end' : time(first);
        const suffix = detail === '' ? '' : `: ${JSON.stringify(abbreviatePadding(detail))}`;
        const description = `${name} did not hold at ${when}, although ${lastOf(startOf(each))}${suffix}`;
        return { code: 'violated', site: name, description };
      });
      return reportProblems(
        CHECK,
        'fail',
        problems,
        late.map(({ id }) => id),
      );
    }
    const excused = [...this.latest.values()].filter(({ until }) => until > deadlines.after(since));
    const start = Math.max(since, ...excused.map(startOf));
    const deadline = deadlines.after(start);
    if (deadline < now) {
      const held = `${names.join(', ')} held from ${time(deadline)} on`;
      const wasWatched = this.lastWatched > deadline || now > this.lastDeadline;
      if (wasWatched) return pass(CHECK, held);
      const rest = `stop the clients more than ${time(deadlines.times.settleTicks)} before the end`;
      const reason = `${held}, but only samples were taken; to see every change, ${rest}`;
      return { ...pass(CHECK, reason), isSampled: true };
    }
    const advice = start > since ? ', so stop the clients earlier' : '';
    const why = isFaulty ? 'a fault has not ended' : lastOf(start) + advice;
    return { ...reportProblem(CHECK, 'unknown', 'tooEarly', why), neededTicks: deadline + 1 };
  }

  private get lastDeadline(): number {
    const { deadlines, ofStore } = this;
    return Math.max(deadlines.of('protocol'), ofStore.length > 0 ? deadlines.of('store') : 0);
  }

  /** A slow sync can outlast its fault. A stated bound adds that time to the settle time instead. */
  private drainedAt({ faults }: RunRecord['plan']): number {
    const { scenario } = this;
    if (!ownerOf(scenario.cluster)?.infersBounds || faultBoundsOf(scenario).diskDelayTicks)
      return 0;
    return faultTimeline(faults).reduce((latest, { step, endedBy }) => {
      if (!endedBy || !('disk' in step)) return latest;
      return Math.max(latest, endedBy.at + (step.slowSyncTicks ?? step.slowTicks ?? 0));
    }, 0);
  }

  private lastActionOn(property: string): number {
    return this.deadlines.lastAction[this.ofStore.includes(property) ? 'store' : 'protocol'];
  }
}
