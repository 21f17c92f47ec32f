/**
 * Checks that the nodes of a store with its own `replicasOf` place keys alike if their views are
 * alike. Otherwise their quorums need not overlap, which few reads would reveal.
 */

import { quoteValue } from '../../../common/quote-value';
import { formatDuration, formatTime } from '../../../common/time-format';
import type { RunRecord } from '../../../history/run';
import { pass, type RawVerdict, reportPendingProblems } from '../../../history/verdict';
import { nodeName } from '../../../host/base/address';
import type { EventSink, ViewFor } from '../../../host/base/events';
import type { PlacementConflict } from '../../../host/base/look';
import { isHealable } from '../../../scenario/model/fault-traits';
import type { Scenario } from '../../../scenario/model/scenario';
import { settleTicksOf } from '../../measures/settle-time';
import { faultTimeline } from '../../state/fault-timeline';
import { formatNodeList } from '../format-nodes';
import { lossTicksOf } from '../last-fault';
import { Tally } from '../violations';

const CHECK = 'placementsAgree';

interface Sighting extends PlacementConflict {
  readonly tick: number;
  readonly since: number;
}

export class PlacementsAgree implements EventSink {
  readonly kinds = ['looked'] as const;
  private readonly settleTicks: number;
  /** The conflicts that outlasted the settle time. A fault that was still active may excuse them. */
  private readonly lasting: Sighting[] = [];
  private latest: Sighting | undefined;
  private compared = 0;

  constructor(private readonly scenario: Scenario) {
    this.settleTicks = settleTicksOf(scenario);
  }

  on({ time: tick, data: { comparison } }: ViewFor<PlacementsAgree>): void {
    if (comparison === undefined) return;
    const { since, compared, conflict } = comparison;
    this.compared += compared;
    this.latest = conflict && { ...conflict, tick, since };
    if (this.latest && tick >= since + this.settleTicks) this.lasting.push(this.latest);
  }

  verdict(run: RunRecord, now: number): RawVerdict {
    const { settleTicks, latest } = this;
    const faults = faultPeriodsOf(run);
    const deadlineOf = ({ tick, since }: Sighting) =>
      faults.reduce((last, [from, to]) => (from > tick ? last : Math.max(last, to)), since) +
      settleTicks;
    const tally = new Tally();
    tally.examined = this.compared;
    const overdue = this.lasting.find((each) => each.tick >= deadlineOf(each));
    const found = overdue ?? latest;
    const what = 'placements to compare, which needs a store with its own `replicasOf`';
    if (found === undefined) {
      const reason = `nodes with the same view placed keys alike (${this.compared} checked)`;
      return tally.conclude(pass(CHECK, reason), what);
    }
    // A comparison is due after each whole number of settle times.
    const periods = Math.ceil((Math.max(now, deadlineOf(found)) - found.since) / settleTicks);
    const decidedAt = overdue ? 0 : found.since + periods * settleTicks + 1;
    const { key, tick, sides } = found;
    const about = { key, nodes: sides.map(({ node }) => node), tick };
    const problem = { code: 'misplaced', ...about, description: this.describe(found), decidedAt };
    const verdict = reportPendingProblems(CHECK, now, [{ ...problem, event: 0 }]);
    const evidence = sides.flatMap(({ event }) => (event === 0 ? [] : event));
    return tally.conclude({ ...verdict, evidence }, what);
  }

  private describe({ key, sides, tick, since }: Sighting): string {
    const { tickMicros } = this.scenario;
    const [first, second] = sides.map(({ node, replicas }) => ({
      node: nodeName(node),
      on: replicas.length === 0 ? 'no node' : formatNodeList(replicas),
    }));
    const places = `${first!.node} placed ${quoteValue(key)} on ${first!.on}, but ${second!.node} placed it on ${second!.on}`;
    const views = `their views had been the same for ${formatDuration(tick - since, tickMicros)}`;
    return `${places} at ${formatTime(tick, tickMicros)}, although ${views}`;
  }
}

/** Returns the periods in which a fault can keep the nodes from exchanging their tokens. */
function faultPeriodsOf({ plan, scenario }: RunRecord): (readonly [number, number])[] {
  const periods = faultTimeline(plan.faults)
    .filter(({ step }) => isHealable(step) || ('disk' in step && !('rot' in step)))
    .map(({ step, endedBy }) => [step.at, endedBy?.at ?? Infinity] as const);
  const [from, to = Infinity] = lossTicksOf(scenario);
  if (from !== undefined) periods.push([from, to]);
  const { schedule } = scenario;
  if (schedule) periods.push([schedule.from, schedule.until ?? Infinity]);
  return periods;
}
