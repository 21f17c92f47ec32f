/** Sequences of outages that test a change of leader. Independent random faults rarely form them. */

import { groupsOf } from '../../../common/group-by';
import type { Address } from '../../../host/base/address';
import type { Target } from '../../../scenario/model/fault-plan';
import { appMachines } from '../../../scenario/model/machines';
import type { Scenario } from '../../../scenario/model/scenario';
import { isServer } from '../../../scenario/sections/apps';
import type { Stream } from '../../../simulation/random';
import { oneOf } from '../random-choice';
import type { Case } from './cases';
import { immediateTicks } from './lengths';
import { callsOf, type Plan } from './plan';
import type { ProgramTargets } from './targets';
import type { TimedKind } from './timed-kinds';

/** The faults from which the sequences are built. */
interface Parts {
  readonly targets: ProgramTargets;
  readonly timed: readonly TimedKind[];
  readonly healthy: readonly Case[];
  readonly replicaSets: readonly (readonly Address[])[];
}

interface Context extends Parts {
  readonly plan: Plan;
  readonly draw: Stream;
  readonly replicas: readonly Address[];
  /** How many earlier seeds have tried this sequence on these replicas. */
  readonly round: number;
}

/** Shares of the time for faults, which leave room for two outages and the recovery between them. */
const SHARES = { start: [0.08, 0.25], outage: [0.2, 0.35] } as const;
const RESTARTS = { min: 6, max: 12 };

const SEQUENCES = [midRequest, followerThenLeader, leaderThenSuccessor, quickRestarts];

/**
 * Returns the sets of servers that may take over from each other, in the order of `peers`: the
 * copies of each app or, if no app has copies, all servers.
 */
export function replicaSetsOf(scenario: Scenario, { peers }: ProgramTargets): Address[][] {
  const appOf = new Map(appMachines(scenario).map(({ address, app }) => [address, app]));
  const servers = peers.filter((peer) => isServer(appOf.get(peer)!));
  const copies = groupsOf(servers, (server) => appOf.get(server));
  return (copies.length < servers.length ? copies : [servers]).filter(({ length }) => length > 1);
}

/** The sequences take turns. Adds nothing in the turn after them, or if the faults do not apply. */
export function addFailOver(plan: Plan, draw: Stream, parts: Parts, turn: number): void {
  const { replicaSets, timed } = parts;
  if (replicaSets.length === 0 || !timed.some(({ usesTarget }) => usesTarget)) return;
  const cycle = Math.floor(turn / (SEQUENCES.length + 1));
  const replicas = replicaSets[cycle % replicaSets.length]!;
  const round = Math.floor(cycle / replicaSets.length);
  const at = Math.floor(plan.probe.ticks * draw.between(...SHARES.start));
  SEQUENCES[turn % (SEQUENCES.length + 1)]?.({ ...parts, plan, draw, replicas, round }, at);
}

/**
 * At a random time, a server is usually idle. This one fails with its work half done, and stays down
 * until it has been replaced. A second outage then makes the others depend on it again.
 */
function midRequest(context: Context, at: number): void {
  const { plan, draw, replicas, round, healthy } = context;
  const crashes = healthy.filter(
    ({ step, counts }) =>
      step.interrupt === 'crash' &&
      step.before === 'return' &&
      step.halfOpen !== true &&
      replicas.some((replica) => (counts.get(replica) ?? 0) > 1),
  );
  // A line that mostly one replica runs belongs to a role, unlike a heartbeat.
  const skew = (each: Case) => Math.max(...each.counts.values()) / callsOf(each);
  const lines = groupsOf(
    crashes.sort((a, b) => skew(b) - skew(a)),
    ({ step: { call, line, via } }) => JSON.stringify([call, line, via]),
  );
  if (lines.length === 0) return;
  const ticks = outageTicks(context, at);
  plan.addCrash(oneOf(draw, lines[round % lines.length]!), at, ticks);
  addOutage(context, { busiest: replicas }, at + ticks + plan.lengths.short(draw));
}

/** The leader fails at about the time that it misses a follower, so a stale replica may succeed it. */
function followerThenLeader(context: Context, at: number): void {
  const { plan, draw, replicas, round } = context;
  const follower = replicas[1 + (round % (replicas.length - 1))]!;
  const ticks = addOutage(context, { nodes: [follower] }, at);
  const gap = Math.min(ticks, plan.lengths.late) * draw.between(0.4, 1);
  addOutage(context, { busiest: replicas.filter((each) => each !== follower) }, at + gap);
}

/** Each new leader fails at about the time that the previous one returns. */
function leaderThenSuccessor(context: Context, start: number): void {
  const { draw, replicas } = context;
  for (let at = start, left = draw.integer(2, 3); left > 0; left--)
    at += addOutage(context, { busiest: replicas }, at) * draw.between(0.7, 1.2);
}

/** No peer notices such a restart, so each goes on to rely on what the server had only in memory. */
function quickRestarts({ plan, draw, replicas, round, timed }: Context): void {
  if (!timed.some(({ name }) => name === 'restart')) return;
  const crash = round % 2 === 0 ? { nodes: replicas } : { busiest: replicas };
  const count = draw.integer(RESTARTS.min, RESTARTS.max);
  for (let i = 0; i < count; i++) {
    const at = (plan.probe.ticks * draw.between(i, i + 1)) / count;
    plan.addTimed('restart', at, [{ crash, restartAfter: immediateTicks(draw) }]);
  }
}

function outageTicks({ plan: { lengths }, draw }: Context, at: number): number {
  return lengths.long(lengths.span * draw.between(...SHARES.outage), at);
}

/** Returns the length of the outage. */
function addOutage(context: Context, target: Target, at: number): number {
  const { plan, draw, replicas, timed, targets } = context;
  if (at >= plan.probe.ticks) return 0;
  const kinds = timed.filter(({ usesTarget }) => usesTarget);
  const { name, steps } = oneOf(draw, kinds);
  const ticks = outageTicks(context, at);
  const fault = { victim: replicas[0]!, target, ticks, shortTicks: ticks };
  plan.addTimed(name, at, steps(draw, fault, targets));
  return ticks;
}
