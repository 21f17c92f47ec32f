/**
 * Checks stabilization: whenever the cluster has been quiet, every live replica holds what it is owed.
 * Quorums hide a missing copy until the next failure, so this check looks at the replicas.
 */

import { quoteValue } from '../../../common/quote-value';
import type { RunRecord } from '../../../history/run';
import {
  pass,
  type PendingProblem,
  type RawVerdict,
  reportPendingProblems,
} from '../../../history/verdict';
import { type Address, isClient, nodeName } from '../../../host/base/address';
import { type EventSink, type EventView, hasKind } from '../../../host/base/events';
import { isHealable, risksOf } from '../../../scenario/model/fault-traits';
import type { Scenario } from '../../../scenario/model/scenario';
import {
  antiEntropyCycleTicks,
  mergeTicksOf,
  ringBackoffTicks,
  settleTicksOf,
} from '../../measures/settle-time';
import { faultTimeline } from '../../state/fault-timeline';
import { OwedCopies } from '../../state/owed-copies';
import { VIEW_CHANGES } from '../../state/views';
import { UnnoticedRestarts } from '../../state/unnoticed-restarts';
import { ConflictOutcomes } from '../../trackers/conflict-outcomes';
import { formatNodeList } from '../format-nodes';
import { lossTicksOf } from '../last-fault';
import { Tally } from '../violations';

const CHECK = 'stabilizes';
const DISTURBANCES = [
  'started',
  'crashed',
  'stopped',
  'paused',
  'resumed',
  'changed',
  'recovered',
  'ringChanged',
] as const;
const PAUSE_ENDS = ['resumed', 'crashed', 'stopped'] as const;

type Period = readonly [from: number, to: number];

/** A problem, with the tick at which it was found. */
export type Shortage = Omit<PendingProblem, 'decidedAt'> & { readonly tick: number };

export class Stabilizes implements EventSink {
  readonly kinds;
  readonly owed: OwedCopies;
  readonly conflicts: ConflictOutcomes;
  private readonly restarts: UnnoticedRestarts;
  private readonly settleTicks: number;
  private readonly mergeTicks: number;
  /** The extra time for an operator-managed ring to agree on a change, or to begin a rebuild. */
  private readonly ringTicks: number;
  private readonly silentFaults: readonly Period[];
  private readonly paused = new Set<Address>();
  private lastEvent = 0;
  private lastDisturbance = 0;
  private lastViewChange = 0;
  /** The first problem of each key in each quiet period that has had one. A fault may have excused it. */
  private readonly found: Map<string, Shortage>[] = [];
  /** Undefined until the latest quiet period has been judged. */
  private current: Map<string, Shortage> | undefined;
  /** The keys that have changed since they were judged in this quiet period. */
  private readonly changed = new Set<string>();

  constructor(scenario: Scenario) {
    this.owed = new OwedCopies(scenario);
    const { operationTimeoutTicks = 0 } = scenario.cluster.store ?? {};
    this.conflicts = new ConflictOutcomes(this.owed.copies, operationTimeoutTicks);
    this.restarts = new UnnoticedRestarts(scenario.cluster);
    this.settleTicks = settleTicksOf(scenario);
    this.silentFaults = silentFaultsOf(scenario, this.settleTicks);
    this.mergeTicks = mergeTicksOf(scenario);
    const isAuto = scenario.cluster.ring.policy === 'auto';
    const changeTicks = ringBackoffTicks(scenario) + antiEntropyCycleTicks(scenario);
    const rebuilds = scenario.faults.flatMap(risksOf).includes('dataLoss');
    this.ringTicks = isAuto ? 0 : Math.max(changeTicks, rebuilds ? 2 * operationTimeoutTicks : 0);
    this.kinds = [...new Set([...this.owed.kinds, ...DISTURBANCES, ...VIEW_CHANGES])];
  }

  on(event: EventView): void {
    const { owed } = this;
    const { kind, node, time } = event;
    // A later write or fault may repair a key by accident, so it is judged after every tick.
    if (time > this.lastEvent) this.judgeBefore(time);
    this.lastEvent = time;
    if (hasKind(event, owed.kinds)) {
      owed.on(event);
      if (this.current !== undefined) for (const { key } of owed.changed) this.changed.add(key);
    }
    this.conflicts.on(event);
    this.restarts.on(event);
    if (hasKind(event, VIEW_CHANGES)) this.lastViewChange = time;
    else if (hasKind(event, DISTURBANCES) && !isClient(node)) {
      this.lastDisturbance = time;
      if (kind === 'paused') this.paused.add(node);
      else if (hasKind(event, PAUSE_ENDS)) this.paused.delete(node);
    }
    if (time < this.deadline) this.current = undefined;
  }

  verdict(run: RunRecord, now: number): RawVerdict {
    const { owed } = this;
    const tally = new Tally();
    this.judgeBefore(now - 1);
    const isFaulty = faultyTicksOf(run);
    const earlier = this.found
      .flatMap((period) => [...period.values()])
      .filter(({ tick }) => !isFaulty(tick));
    const reported = new Set(earlier.map(({ key }) => key));
    const decidedAt = isFaulty(now - 1) ? Infinity : this.firstQuietTickFrom(now - 1) + 1;
    const problems: PendingProblem[] = earlier.map((each) => ({ ...each, decidedAt: 0 }));
    for (const key of owed.writes.keys()) {
      const shortage = reported.has(key) ? undefined : this.shortageOf(key, now - 1, tally);
      if (shortage !== undefined) problems.push({ ...shortage, decidedAt });
    }
    for (const conflict of this.conflicts.disagreements(now - 1)) {
      const due = Math.max(decidedAt, conflict.since + this.settleTicks + 1);
      problems.push({ ...conflict, decidedAt: due });
    }
    const foreign = owed.copies.firstForeignValue;
    if (foreign !== undefined) {
      const { node, key, value, event } = foreign;
      const found = `${nodeName(node)} stores ${quoteValue(value)} under ${quoteValue(key)}`;
      const description = `${found}, which no client wrote; \`stored\` must return keys and values as clients wrote them`;
      problems.unshift({ code: 'neverWritten', key, description, event, decidedAt: 0 });
    }
    tally.examined += owed.writes.size;
    const verdict =
      problems.length === 0
        ? pass(CHECK, `no replica lacks a key that all replicas had (${tally.examined} checked)`)
        : reportPendingProblems(CHECK, Math.min(now, owed.copies.unknownSince), problems);
    // Unlike a run that is too short, a fault that never ends leaves nothing to explain.
    const isExcused = verdict.verdict === 'unknown' && decidedAt === Infinity;
    const reason = `${verdict.reason}, but a fault has not ended`;
    const what = 'keys to check: no key has been on all of its replicas';
    return tally.conclude(isExcused ? { ...verdict, reason, evidence: [] } : verdict, what);
  }

  /** The settle time covers the detection of a fault. After that, half of it remains for the copies. */
  private get deadline(): number {
    if (this.paused.size > 0) return Infinity;
    const { settleTicks, ringTicks } = this;
    const mergeTicks = this.owed.copies.hasDiverged ? this.mergeTicks : 0;
    const afterFault = this.lastDisturbance + settleTicks + mergeTicks;
    return Math.max(afterFault, this.lastViewChange + Math.ceil(settleTicks / 2)) + ringTicks;
  }

  /** Assumes that nothing more happens. */
  private firstQuietTickFrom(first: number): number {
    let tick = Math.max(first, this.deadline);
    for (const [from, to] of this.silentFaults) if (tick >= from && tick < to) tick = to;
    return tick;
  }

  /** Judges the state since the latest event, if it has lasted into a quiet period by `time`. */
  private judgeBefore(time: number): void {
    const tick = this.firstQuietTickFrom(this.lastEvent);
    if (!this.owed.copies.isCurrent || time <= this.deadline || time < tick) return;
    const keys = this.current === undefined ? this.owed.writes.keys() : this.changed;
    if (this.current === undefined) this.found.push((this.current = new Map<string, Shortage>()));
    for (const key of keys) {
      const shortage = this.current.has(key) ? undefined : this.shortageOf(key, tick);
      if (shortage !== undefined) this.current.set(key, shortage);
    }
    if (this.changed.size > 0) this.changed.clear();
  }

  /** Returns the replicas that lack a key, and that no exemption covers. */
  private lackingReplicas(key: string, tick: number, tally?: Tally): Address[] {
    const { owed, restarts } = this;
    const lacking = owed.lacking(key, tick);
    if (lacking.length === 0) return lacking;
    const { ring } = owed.copies.placement;
    if (ring.isMoving || ring.current.owners.some(({ address }) => !owed.copies.up.has(address))) {
      tally?.excuse('while the ring waited for an owner');
      return [];
    }
    const holders = owed.holders(key);
    const known = lacking.filter((node) => !restarts.isUnnoticed(node, holders));
    if (known.length === 0) tally?.excuse('after a restart that the protocol did not report');
    return known;
  }

  private shortageOf(key: string, tick: number, tally?: Tally): Shortage | undefined {
    const { owed } = this;
    const lacking = this.lackingReplicas(key, tick, tally);
    if (lacking.length === 0) return undefined;
    const { held } = owed.copies.keys.get(key)!;
    const holders = owed.holders(key);
    const isOutdated = lacking.every((node) => held.has(node));
    const [has, lacks] = lacking.length > 1 ? ['have', 'lack'] : ['has', 'lacks'];
    const what = `${formatNodeList(lacking)} ${isOutdated ? `${has} an old version of` : lacks}`;
    const others = `${formatNodeList(holders)} ${holders.length > 1 ? 'have' : 'has'}`;
    const where = holders.length === 0 ? 'no node has any longer' : others;
    const code = holders.length === 0 ? 'dropped' : isOutdated ? 'oldCopy' : 'missingCopy';
    const description = `${what} ${quoteValue(key)}, which ${where}`;
    return { code, key, nodes: lacking, description, tick, event: owed.writes.get(key)!.event };
  }
}

/** Returns a test of whether a fault of the links or of a disk kept copies from being made at a tick. */
function faultyTicksOf({ plan }: RunRecord) {
  const periods = faultTimeline(plan.faults)
    .filter(({ step }) => isHealable(step) || ('disk' in step && !('rot' in step)))
    .map(({ step, endedBy }): Period => [step.at, endedBy?.at ?? Infinity]);
  return (tick: number) => periods.some(([first, last]) => tick >= first && tick <= last);
}

/**
 * Returns the periods of `network.loss` and of a schedule in order, each with the time to recover.
 * Neither ends with an event, which would restart the deadline.
 */
function silentFaultsOf(scenario: Scenario, settleTicks: number): Period[] {
  const [from, to = Infinity] = lossTicksOf(scenario);
  const { schedule } = scenario;
  const periods: Period[] = from === undefined ? [] : [[from, to + settleTicks]];
  if (schedule) periods.push([schedule.from, (schedule.until ?? Infinity) + settleTicks]);
  return periods.sort(([a], [b]) => a - b);
}
