/**
 * Generates the faults of programs. The first seeds try each fault at each line once. Later ones
 * repeat and combine such faults, and add faults that fall at a time.
 */

import type { FaultKindName } from '../../../common/fault-kinds';
import { allNodes } from '../../../host/base/address';
import type { Action, FaultStep } from '../../../scenario/model/fault-plan';
import { appMachines, hasClient } from '../../../scenario/model/machines';
import type { Scenario } from '../../../scenario/model/scenario';
import { mustFinish } from '../../../scenario/parts/apps';
import type { RandomRoot, Stream } from '../../../simulation/random';
import { auditTickOf, mayHandleSigterm } from './redis-faults';
import { type Case, casesOf, lateTicksOf } from './cases';
import { type ProgramProbe, programProbeOf } from './probe';
import { jitterOf, type ProgramTargets, TIMED_KINDS } from './timed-kinds';
import { logUniform, oneOf, someOf } from '../random-choice';

export interface ProgramFaults {
  readonly steps: readonly FaultStep[];
  /** The IDs of the steps of each kind that applies, and of each case with the seed that aims at it. */
  readonly kinds: ReadonlyMap<string, readonly string[]>;
  readonly cases: ReadonlyMap<Case, { readonly seed: number; readonly ids: readonly string[] }>;
}

/** The most cases and timed kinds in one run, and the most times that each occurs. */
const PER_RUN = { cases: 3, kinds: 2, repeats: 7 };
const BROADCASTS = 8;

/** Cases share a run only if runs are costly, because one fault can mask another. */
const SYSTEMATIC = { events: 30_000, seedsMin: 16, casesPerRun: 5 };

const callsOf = ({ counts }: Case) => [...counts.values()].reduce((sum, count) => sum + count);

/** Returns the number of seeds that it takes to aim at each case once. */
function systematicSeeds({ length }: readonly Case[], { events }: ProgramProbe): number {
  const least = Math.max(SYSTEMATIC.seedsMin, length / SYSTEMATIC.casesPerRun);
  return Math.min(length, Math.ceil(Math.max(least, SYSTEMATIC.events / events)));
}

export function generateProgramFaults(
  scenario: Scenario,
  seed: string,
  random: RandomRoot,
  prefix: string,
  named: readonly FaultKindName[] | undefined,
): ProgramFaults {
  const probe = programProbeOf(scenario);
  const isNamed = ({ name }: { readonly name: FaultKindName }) => named?.includes(name) !== false;
  const targets = targetsOf(scenario, probe);
  const cases = casesOf(probe, targets.servers).filter(
    (each) => isNamed(each) && (!each.followsCrash || isNamed({ name: 'restart' })),
  );
  // Programs that make no call while faults are allowed cannot notice any.
  const isActive = probe.lines.length + probe.commands.length > 0;
  const timed = TIMED_KINDS.filter(
    (kind) => isActive && isNamed(kind) && targets[kind.on].length > 0,
  );
  const plan = new Plan(scenario, probe, prefix, cases, timed);
  const draw = random.stream('search: programs');
  const number = /^[1-9]\d*$/.test(seed) ? Number(seed) : Infinity;
  const systematic = systematicSeeds(cases, probe);
  if (number <= systematic) {
    const own = cases.filter((each) => plan.cases.get(each)!.seed === number);
    for (const [i, each] of own.entries()) plan.addOnce(draw, each, i, own.length);
    return plan;
  }
  const hasCases = timed.length === 0 || draw.below(4) > 0;
  for (const each of someOf(draw, cases, hasCases ? draw.integer(1, PER_RUN.cases) : 0))
    plan.addRepeated(draw, each);
  for (const each of cases)
    if (each.fanOut !== undefined && draw.below(4) === 0) plan.addRepeated(draw, each);
  // Every other seed takes the timed kinds in turn, so that a short search misses none.
  const turn =
    timed.length === 0 ? undefined : timed[((number - systematic - 1) / 2) % timed.length];
  for (const kind of turn
    ? [turn]
    : someOf(draw, timed, draw.integer(hasCases ? 0 : 1, PER_RUN.kinds))) {
    for (let left = logUniform(draw, 1, PER_RUN.repeats); left > 0; left--) {
      const [at, ticks] = [draw.below(probe.ticks), plan.lengthOf(draw)];
      const [action, end] = kind.actions(draw, ticks, targets[kind.on], targets);
      plan.add(kind.name, at, action, end && [at + ticks, end]);
    }
  }
  if (plan.kinds.has('delay') && draw.below(2) === 0)
    plan.add('delay', 0, jitterOf(draw, probe.ticks));
  return plan;
}

function targetsOf(scenario: Scenario, probe: ProgramProbe): ProgramTargets {
  const machines = appMachines(scenario);
  const servers = machines.filter(({ app }) => !mustFinish(app));
  const addresses = (some: typeof machines) => some.map(({ address }) => address);
  return {
    hosts: addresses(machines),
    servers: addresses(servers),
    writers: addresses(servers).filter((server) => probe.writers.includes(server)),
    graceful: addresses(servers.filter(({ app }) => mayHandleSigterm(app))),
    nodes: allNodes(scenario.cluster.nodes),
  };
}

class Plan implements ProgramFaults {
  readonly steps: FaultStep[] = [];
  readonly kinds;
  readonly cases;
  /** The longest that a fault may last, so that it ends before a program with `mustFinish` starts. */
  private readonly ticksMax: number;

  constructor(
    private readonly scenario: Scenario,
    private readonly probe: ProgramProbe,
    private readonly prefix: string,
    cases: readonly Case[],
    timed: readonly { readonly name: FaultKindName }[],
  ) {
    this.kinds = new Map([...cases, ...timed].map(({ name }) => [name, [] as string[]]));
    this.ticksMax = hasClient(scenario) ? Infinity : Math.ceil(auditTickOf(scenario) / 16);
    const seeds = systematicSeeds(cases, probe);
    this.cases = new Map(
      cases.map((each, i) => [each, { seed: 1 + (i % seeds), ids: [] as string[] }]),
    );
  }

  /**
   * The cases of a run take turns. They avoid the last calls of their lines, which the run may not
   * make, because of its seed and its earlier faults.
   */
  addOnce(draw: Stream, each: Case, turn: number, turns: number): void {
    if (each.fanOut !== undefined) {
      this.addBroadcasts(draw, each, each.fanOut);
      return;
    }
    if (each.followsCrash) {
      // By then, the server has something to recover.
      this.addAfterCrash(draw, each, Math.floor(this.probe.ticks * draw.between(0.5, 0.7)));
      return;
    }
    const calls = callsOf(each) * 0.7;
    const { skip = Math.floor((calls * (turn + draw.between(0, 0.5))) / turns) } = each.step;
    const restart = each.step.interrupt === 'crash' && {
      restartAfter: Math.ceil(this.probe.ticks / (8 * turns)),
    };
    this.addCase(each, 0, { skip, apps: [...each.counts.keys()], ...restart });
  }

  /** Some faults hit consecutive calls, such as a request's retries or its copies for a quorum. */
  addRepeated(draw: Stream, each: Case): void {
    if (each.fanOut !== undefined) {
      this.addBroadcasts(draw, each, each.fanOut);
      return;
    }
    if (each.followsCrash) {
      this.addAfterCrash(draw, each, draw.below(this.probe.ticks));
      return;
    }
    const hosts = [...each.counts.keys()];
    const burst = each.step.interrupt === 'crash' || each.step.distinct ? 1 : draw.integer(1, 3);
    for (let left = logUniform(draw, 1, PER_RUN.repeats); left > 0; left--) {
      const [at, skip] = [draw.below(this.probe.ticks), each.step.skip ?? draw.below(2)];
      const apps = draw.below(2) === 0 ? hosts : [oneOf(draw, hosts)];
      const length = each.step.interrupt === 'delay' && { for: this.lengthOf(draw) };
      const restart = each.step.interrupt === 'crash' && { restartAfter: this.lengthOf(draw) };
      // Steps that are due at the same call take the following ones.
      for (let i = 0; i < burst; i++) this.addCase(each, at, { skip, apps, ...length, ...restart });
    }
  }

  /** Returns a time that is near one of the programs' timeouts, or else anything up to that. */
  lengthOf(draw: Stream): number {
    const lateTicks = lateTicksOf(this.probe);
    const timeouts = this.probe.timeouts.filter((each) => each < lateTicks);
    const timeout = oneOf(draw, [lateTicks, ...timeouts]);
    const ticks =
      draw.below(3) === 0 ? logUniform(draw, 1, timeout) : draw.integer(timeout, 2 * timeout);
    return Math.min(ticks, this.ticksMax);
  }

  add(name: FaultKindName, at: number, action: Action, end?: readonly [number, Action]): string {
    const id = `${this.prefix}${name} ${this.steps.length + 1}`;
    const window = hasClient(this.scenario) ? ({ during: 'faults' } as const) : {};
    const lastTick = this.scenario.durationTicks - 1;
    this.steps.push({ id, at: Math.min(at, lastTick), ...action, ...window });
    if (end)
      this.steps.push({ id: `${id} ends`, at: Math.min(end[0], lastTick), ...end[1], ...window });
    this.kinds.get(name)!.push(id);
    return id;
  }

  /**
   * One partial broadcast rarely shows, because the next one repairs it. So this hits several. It
   * aims by count, because steps that are due together would delay every call of a broadcast.
   */
  private addBroadcasts(draw: Stream, each: Case, fanOut: number): void {
    const apps = [...each.counts.keys()];
    const broadcasts = Math.ceil(callsOf(each) / fanOut);
    for (const n of new Set(Array.from({ length: BROADCASTS }, () => draw.below(broadcasts)))) {
      const skip = n * fanOut + draw.below(2);
      const aim = { apps, skip, for: draw.integer(1, 3) * each.step.for! };
      for (let i = 1; i < fanOut; i++) this.addCase(each, 0, aim);
    }
    // With equal delays, the same replicas would form every quorum, and hide the difference.
    this.add(each.name, 0, jitterOf(draw, 2 * this.probe.ticks));
  }

  private addAfterCrash(draw: Stream, each: Case, at: number): void {
    const apps = [oneOf(draw, [...each.counts.keys()])];
    this.add('restart', at, { crash: { nodes: apps }, restartAfter: 1 });
    this.addCase(each, at, { apps, restartAfter: 1 });
  }

  private addCase(each: Case, at: number, aim: Partial<Case['step']>): void {
    const limit = hasClient(this.scenario) ? {} : { withinTicks: this.probe.ticks - at };
    const step = { ...each.step, ...aim, ...limit };
    if (step.for !== undefined) step.for = Math.min(step.for, this.ticksMax);
    this.cases.get(each)!.ids.push(this.add(each.name, at, step));
  }
}
