/**
 * Detects an outage that outlasts its trigger: a cluster that carried its load before the first fault
 * must carry it again after the last one. Each period is judged as it stood at its own end, because
 * an overloaded cluster may answer everything once its clients have stopped.
 */

import { formatDuration, formatTime } from '../../../common/time-format';
import { isAnswered } from '../../../history/operation-span';
import { requestKey, type RequestKey } from '../../../history/request-key';
import type { RunRecord } from '../../../history/run';
import { nothingToCheck, pass, type RawVerdict, reportProblem } from '../../../history/verdict';
import type { EventSink, ViewFor } from '../../../host/base/events';
import { hasTargets } from '../../../scenario/model/fault-traits';
import { workloadClientsOf } from '../../../scenario/model/machines';
import type { Scenario } from '../../../scenario/model/scenario';
import type { ClientsOptions } from '../../../scenario/sections/clients';
import { overdueAtEndOf, type PendingOperation } from '../../measures/overdue';
import { faultTimeline } from '../../state/fault-timeline';
import { lossTicksOf } from '../last-fault';

const CHECK = 'recovers';
/** In units of a second, or of the clients' timeout if that is longer. */
const UNITS = { period: 10, allowed: 30 };
/** With fewer operations, chance alone could fail the check. */
const OPERATIONS = { perPeriod: 200, before: 50 };
/** The share of its operations that a cluster answers if it carries its load. */
const CARRIED_SHARE = 0.95;
/** The parts of the earlier share and rate that must return. Closed loops lose only their rate. */
const REGAINED = { share: 0.9, rate: 0.5 };

interface Operation extends PendingOperation {
  readonly event: number;
  endedAt: number;
  isAnswered: boolean;
}

export function recoveryTimesOf(
  { timeoutTicks, intervalTicks, count }: ClientsOptions,
  tickMicros = Infinity,
) {
  const unitTicks = Math.max(timeoutTicks, Math.ceil(1_000_000 / tickMicros));
  const sampleTicks = Math.ceil((OPERATIONS.perPeriod * intervalTicks) / count);
  const periodTicks = Math.max(UNITS.period * unitTicks, sampleTicks);
  return { unitTicks, periodTicks, allowedTicks: UNITS.allowed * unitTicks };
}

export class Recovers implements EventSink {
  readonly kinds = ['asked', 'answered'] as const;
  /** Only the finished run's plan shows which of them matter. */
  private readonly operations: Operation[] = [];
  private readonly pending = new Map<RequestKey, Operation>();
  private readonly clients: ClientsOptions | undefined;

  constructor(scenario: Scenario) {
    this.clients = workloadClientsOf(scenario);
  }

  on({ kind, id, time, data }: ViewFor<Recovers>): void {
    const { client } = data;
    if (client < 1 || client > (this.clients?.count ?? 0)) return;
    const key = requestKey(data);
    if (kind === 'asked') {
      const operation = { client, since: time, event: id, endedAt: Infinity, isAnswered: false };
      this.operations.push(operation);
      this.pending.set(key, operation);
      return;
    }
    const operation = this.pending.get(key);
    if (operation === undefined) return;
    this.pending.delete(key);
    operation.endedAt = time;
    operation.isAnswered = isAnswered(data);
  }

  verdict(run: RunRecord, now: number, withinTicks: number | undefined): RawVerdict {
    const { clients } = this;
    const { tickMicros } = run.scenario;
    const undecided = (what: string) => ({ ...nothingToCheck(CHECK, what), examined: 0 });
    if (clients === undefined) return undecided('load to carry; add `clients` under `workload`');
    const end = Math.min(now, clients.lastTick + 1);
    const faults = faultTicksOf(run).filter((tick) => tick > clients.firstTick && tick < end);
    const first = faults[0];
    const last = faults.at(-1)!;
    if (first === undefined) return undecided('fault occurred while the clients ran');

    const { periodTicks, allowedTicks } = recoveryTimesOf(clients, tickMicros);
    const before = this.measure(run, Math.max(clients.firstTick, first - periodTicks), first);
    if (before.count < OPERATIONS.before)
      return undecided(
        `load to compare with: fewer than ${OPERATIONS.before} operations preceded the first fault`,
      );
    if (before.share < CARRIED_SHARE)
      return undecided(
        `recovery to check, because the cluster did not carry its load before the first fault: it answered ${before.text}`,
      );

    const deadline = last + (withinTicks ?? allowedTicks);
    if (deadline + periodTicks > end)
      return undecided(
        `load after the time allowed for recovery; keep the clients running until ${formatTime(deadline + periodTicks, tickMicros)}`,
      );
    // Once a surge has ended, the clients no longer ask for the earlier rate.
    const rate = before.rate * Math.min(1, surgeAt(run, last) / surgeAt(run, first - 1));
    let examined = 0;
    let answered = 0;
    for (let from = deadline; from + periodTicks <= end; from += periodTicks) {
      const after = this.measure(run, from, from + periodTicks);
      examined += after.count;
      answered += after.answered;
      if (after.share >= REGAINED.share * before.share && after.rate >= REGAINED.rate * rate)
        continue;
      const reason = `the cluster had not recovered ${formatDuration(from - last, tickMicros)} after the last fault: it answered ${after.text}, but ${before.text}`;
      return { ...reportProblem(CHECK, 'fail', 'outage', reason, after.evidence), examined };
    }
    const reason = `the cluster answered ${answered} of ${examined} operations from ${formatTime(deadline, tickMicros)} on`;
    return { ...pass(CHECK, reason), examined };
  }

  /** Counts the operations that began in a period, and had ended or were overdue at its end. */
  private measure(run: RunRecord, from: number, until: number) {
    const { tickMicros } = run.scenario;
    const isOverdue = overdueAtEndOf(run, until);
    const counted = this.operations.filter(
      (each) =>
        each.since >= from && each.since < until && (each.endedAt < until || isOverdue(each)),
    );
    const failed = counted.filter((each) => !each.isAnswered || each.endedAt >= until);
    const count = counted.length;
    const answered = count - failed.length;
    return {
      count,
      answered,
      share: answered / count,
      rate: answered / (until - from),
      evidence: failed.slice(0, 1).map(({ event }) => event),
      text: `${answered} of ${count} operations from ${formatTime(from, tickMicros)} to ${formatTime(until, tickMicros)}`,
    };
  }
}

/** Returns the factor by which surges multiply the load, after the faults of a tick. */
function surgeAt({ plan }: RunRecord, tick: number): number {
  const factors = faultTimeline(plan.faults.filter(({ at }) => at <= tick)).flatMap(
    ({ step, endedBy }) => ('surge' in step && endedBy === undefined ? step.surge : []),
  );
  return Math.max(1, ...factors);
}

/** Returns the ticks at which faults began or ended, in order. */
function faultTicksOf({ plan, scenario }: RunRecord): number[] {
  const steps = plan.faults.filter((step) => hasTargets(step) && !('backup' in step));
  return [...steps.map(({ at }) => at), ...lossTicksOf(scenario)].sort((a, b) => a - b);
}
