/**
 * Generates the faults of programs. The first seeds each try one fault at one line. Later ones
 * repeat and combine such faults, and add faults that fall at a time.
 */

import type { FaultKindName } from '../../common/fault-kinds';
import { allNodes } from '../../host/base/address';
import type { Action, FaultStep } from '../../scenario/model/fault-plan';
import { appMachines, hasClient, type Scenario } from '../../scenario/model/scenario';
import { mustFinish } from '../../scenario/parts/apps';
import type { RandomRoot, Stream } from '../../simulation/random';
import { mayHandleSigterm } from './app-faults';
import { type Case, casesOf, lateTicksOf, writersOf } from './program-cases';
import { type ProgramProbe, programProbeOf } from './program-probe';
import { jitterOf, type ProgramTargets, TIMED_KINDS } from './program-timed-kinds';
import { logUniform, oneOf, someOf } from './random-choice';

export interface ProgramFaults {
  readonly steps: readonly FaultStep[];
  /** The IDs of the steps of each kind that applies, and of each case. */
  readonly kinds: ReadonlyMap<string, readonly string[]>;
  readonly cases: ReadonlyMap<Case, readonly string[]>;
}

/** The most cases and timed kinds in one run, and the most times that each occurs. */
const PER_RUN = { cases: 3, kinds: 2, repeats: 7 };

export function generateProgramFaults(
  scenario: Scenario,
  seed: string,
  random: RandomRoot,
  prefix: string,
  named: readonly FaultKindName[] | undefined,
): ProgramFaults {
  const probe = programProbeOf(scenario);
  const isNamed = ({ name }: { readonly name: FaultKindName }) => named?.includes(name) !== false;
  const cases = casesOf(scenario, probe).filter(isNamed);
  const targets = targetsOf(scenario, probe);
  // Programs that make no call while faults are allowed cannot notice any.
  const isActive = probe.lines.length + probe.commands.length > 0;
  const timed = TIMED_KINDS.filter((kind) => isActive && isNamed(kind) && targets[kind.on].length > 0);
  const plan = new Plan(scenario, probe, prefix, cases, timed);
  const draw = random.stream('search: programs');
  const single = /^[1-9]\d*$/.test(seed) ? cases[Number(seed) - 1] : undefined;
  if (single !== undefined) {
    plan.addSingle(draw, single);
    return plan;
  }
  const hasCases = timed.length === 0 || draw.below(4) > 0;
  for (const each of someOf(draw, cases, hasCases ? draw.integer(1, PER_RUN.cases) : 0))
    plan.addRepeated(draw, each);
  for (const kind of someOf(draw, timed, draw.integer(hasCases ? 0 : 1, PER_RUN.kinds))) {
    for (let left = logUniform(draw, 1, PER_RUN.repeats); left > 0; left--) {
      const [at, ticks] = [draw.below(probe.ticks), plan.lengthOf(draw)];
      const [action, end] = kind.actions(draw, ticks, targets[kind.on], targets);
      plan.add(kind.name, at, action, end && [at + ticks, end]);
    }
  }
  if (plan.kinds.has('delay') && draw.below(2) === 0) plan.add('delay', 0, jitterOf(draw, probe.ticks));
  return plan;
}

function targetsOf(scenario: Scenario, probe: ProgramProbe): ProgramTargets {
  const machines = appMachines(scenario);
  const servers = machines.filter(({ app }) => !mustFinish(app));
  const addresses = (some: typeof machines) => some.map(({ address }) => address);
  return {
    hosts: addresses(machines),
    servers: addresses(servers),
    writers: addresses(servers).filter((server) => writersOf(probe).includes(server)),
    graceful: addresses(servers.filter(({ app }) => mayHandleSigterm(app))),
    nodes: allNodes(scenario.cluster.nodes),
  };
}

class Plan implements ProgramFaults {
  readonly steps: FaultStep[] = [];
  readonly kinds;
  readonly cases;

  constructor(
    private readonly scenario: Scenario,
    private readonly probe: ProgramProbe,
    private readonly prefix: string,
    cases: readonly Case[],
    timed: readonly { readonly name: FaultKindName }[],
  ) {
    this.kinds = new Map([...cases, ...timed].map(({ name }) => [name, [] as string[]]));
    this.cases = new Map(cases.map((each) => [each, [] as string[]]));
  }

  /** Hits one of the line's earlier calls, which the run of any seed is likely to make too. */
  addSingle(draw: Stream, single: Case): void {
    const total = [...single.counts.values()].reduce((sum, count) => sum + count);
    const { skip = draw.below(Math.ceil(total / 3)) } = single.step;
    this.addCase(single, 0, { skip, apps: [...single.counts.keys()] });
  }

  /** Some faults hit consecutive calls, such as a request's retries or its copies for a quorum. */
  addRepeated(draw: Stream, each: Case): void {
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
    return draw.below(3) === 0 ? logUniform(draw, 1, timeout) : draw.integer(timeout, 2 * timeout);
  }

  add(name: FaultKindName, at: number, action: Action, end?: readonly [number, Action]): string {
    const id = `${this.prefix}${name} ${this.steps.length + 1}`;
    const window = hasClient(this.scenario) ? ({ during: 'faults' } as const) : {};
    const lastTick = this.scenario.durationTicks - 1;
    this.steps.push({ id, at: Math.min(at, lastTick), ...action, ...window });
    if (end) this.steps.push({ id: `${id} ends`, at: Math.min(end[0], lastTick), ...end[1], ...window });
    this.kinds.get(name)!.push(id);
    return id;
  }

  private addCase(each: Case, at: number, aim: Partial<Case['step']>): void {
    const limit = hasClient(this.scenario) ? {} : { withinTicks: this.probe.ticks - at };
    this.cases.get(each)!.push(this.add(each.name, at, { ...each.step, ...aim, ...limit }));
  }
}
