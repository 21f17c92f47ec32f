/**
 * Generates the faults of programs. Three strategies take the seeds in turn: outages, faults at the
 * lines of a healthy run, and faults at the lines that only an earlier fault leads to. Each first
 * works through its list, and then combines faults at random. Rolling upgrades are a fourth, if a
 * server has a next version.
 *
 * A call is identified by its whole path through the user's code, so each use of a shared helper is a
 * separate target. The leader in a probe need not lead with another seed. A fault at a call therefore
 * waits on all copies of a server, and an outage can leave the choice of its victim to the injector.
 */

import type { FaultKindName } from '../../../common/fault-kinds';
import type { Address } from '../../../host/base/address';
import { HALF_OPEN_TICKS, RECOVERY_TICKS } from '../../../scenario/model/app-events';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import type { Scenario } from '../../../scenario/model/scenario';
import type { RandomRoot, Stream } from '../../../simulation/random';
import { logUniform, oneOf, someOf } from '../random-choice';
import { batchesOf, interleave } from './batches';
import { type Case, casesOf } from './cases';
import { busiestOf, copiesOf } from './copies';
import { addFailOver, replicaSetsOf } from './fail-overs';
import { LONGEST_SHARE } from './lengths';
import { FAULTS_MAX, Plan } from './plan';
import { type ProgramProbe, proberOf } from './probe';
import { provocationsOf } from './provocations';
import { type ProgramTargets, targetsOf } from './targets';
import { jitterOf, TIMED_KINDS, type TimedKind } from './timed-kinds';
import { addUpgrade, PLAIN_UPGRADES } from './upgrades';

export interface ProgramFaults {
  readonly steps: readonly FaultStep[];
  /** The IDs of the steps of each kind that applies, and of each case with the seed that aims at it. */
  readonly kinds: ReadonlyMap<string, readonly string[]>;
  readonly cases: ReadonlyMap<Case, { readonly seed: number; readonly ids: readonly string[] }>;
  /** The time to add to the run, to notice a half-open connection and to finish an upgrade. */
  readonly extraTicks: number;
  /** Whether a server reads the wall clock, which no seed steps. */
  readonly skipsClock: boolean;
}

/** The faults that a scenario can have. They do not depend on the seed. */
interface Choices {
  readonly probe: ProgramProbe;
  readonly targets: ProgramTargets;
  readonly replicaSets: readonly (readonly Address[])[];
  readonly timed: readonly TimedKind[];
  readonly healthy: readonly Case[];
  readonly provoked: readonly Case[];
}

interface Strategy {
  /** The cases that the strategy's first turns aim at. */
  readonly batches: readonly (readonly Case[])[];
  readonly fill: (plan: Plan, draw: Stream, choices: Choices, turn: number) => void;
}

/** A race in a narrow window needs many attempts, so one run in `odds` has many faults. */
const HEAVY = { odds: 4, repeatsMax: 7 };
const OUTAGE_WEIGHT = 3;
const PROVOKED_WEIGHT = 2;

export function generateProgramFaults(
  scenario: Scenario,
  seed: string,
  random: RandomRoot,
  prefix: string,
  named: readonly FaultKindName[] | undefined,
): ProgramFaults {
  const choices = choicesOf(scenario, named);
  const { probe, targets, timed, healthy, provoked } = choices;
  const upgrades = targets.upgradable.length > 0 && named?.includes('upgrade') !== false;
  const ofCalls = [
    ...(healthy.length > 0 ? [addCases] : []),
    ...(provoked.length > 0 ? [addProvoked] : []),
  ];
  // Both strategies draw on both lists, so that the longer one gets the turns that the other leaves.
  const batches = interleave([batchesOf(healthy, probe), batchesOf(provoked, probe)]);
  const strategies: Strategy[] = [
    ...(upgrades ? [{ batches: [], fill: addUpgrades }] : []),
    ...(timed.length > 0 ? [{ batches: [], fill: addOutages }] : []),
    ...ofCalls.map((fill, own) => ({
      batches: batches.filter((_, i) => i % ofCalls.length === own),
      fill,
    })),
  ];
  const plan = new Plan(scenario, probe, prefix);
  const draw = random.stream('search: programs');
  const index = /^[1-9]\d{0,14}$/.test(seed) ? Number(seed) - 1 : draw.integer(1 << 20, 1 << 30);
  const turn = Math.floor(index / strategies.length);
  const strategy = strategies[index % strategies.length];
  const batch = strategy?.batches[turn];
  if (batch === undefined) strategy?.fill(plan, draw, choices, turn);
  else {
    if (batch[0]!.provocation) plan.provoke(batch[0]!.provocation);
    for (const [i, each] of batch.entries()) plan.addOnce(draw, each, i, batch.length);
  }
  if (named?.includes('restart') !== false) plan.restartDamaged(draw);
  const idsOf = (key: FaultKindName | Case) => plan.ids.get(key) ?? [];
  const cases = strategies.flatMap((each, first) =>
    each.batches.flatMap((own, i) =>
      own.map(
        (one) => [one, { seed: 1 + first + i * strategies.length, ids: idsOf(one) }] as const,
      ),
    ),
  );
  const all = [...timed, ...healthy, ...provoked, ...provoked.map((each) => each.provocation!)];
  const names = [...all.map(({ name }) => name), ...(upgrades ? (['upgrade'] as const) : [])];
  return {
    steps: plan.steps,
    kinds: new Map(names.map((name) => [name, idsOf(name)])),
    cases: new Map(cases),
    extraTicks:
      (plan.steps.some((step) => 'halfOpen' in step) ? HALF_OPEN_TICKS : 0) +
      RECOVERY_TICKS * plan.steps.filter((step) => 'rolling' in step && step.during).length,
    skipsClock:
      named?.includes('clock') !== true &&
      targets.servers.some((server) => probe.clockReaders.has(server)),
  };
}

function choicesOf(scenario: Scenario, named: readonly FaultKindName[] | undefined): Choices {
  const isNamed = ({ name }: { readonly name: FaultKindName }) => named?.includes(name) !== false;
  const prober = proberOf(scenario);
  const probe = prober();
  const targets = targetsOf(scenario, probe);
  // Programs that make no call while faults are allowed cannot notice any.
  const isActive = probe.lines.length + probe.commands.length > 0;
  const timed = TIMED_KINDS.filter(
    (kind) =>
      (kind.isOptIn ? named?.includes(kind.name) : isActive && isNamed(kind)) === true &&
      targets[kind.on].length >= (kind.least ?? 1),
  );
  const provocations = isActive ? provocationsOf(scenario, probe, targets).filter(isNamed) : [];
  // Several faults can lead to one line. The first of them stands for all.
  const provoked = new Map<string, Case>();
  for (const provocation of provocations) {
    const plan = new Plan(scenario, probe, 'probe: ');
    plan.provoke(provocation);
    for (const each of casesOf(prober(plan.steps), probe, targets).filter(isNamed)) {
      const key = `${each.title} ${each.line}`;
      const title = `${each.title} (following ${provocation.title})`;
      provoked.getOrInsert(key, { ...each, title, provocation });
    }
  }
  const healthy = casesOf(probe, probe, targets).filter(isNamed);
  const replicaSets = replicaSetsOf(scenario, targets);
  return { probe, targets, replicaSets, timed, healthy, provoked: [...provoked.values()] };
}

/** Each kind first gets a run of its own, with one long fault. Later runs have a few faults. */
function addOutages(plan: Plan, draw: Stream, choices: Choices, turn: number): void {
  const { probe, targets, timed } = choices;
  const { lengths } = plan;
  const kind = timed[turn];
  if (kind === undefined) {
    addFailOver(plan, draw, choices, turn - timed.length);
    if (plan.steps.length === 0) addRandomOutages(plan, draw, choices);
    return;
  }
  const at = Math.floor(probe.ticks * draw.between(0.05, 0.15));
  const ticks = lengths.long(lengths.span * draw.between(0.7, 0.85), at);
  const victim = targets[kind.on][turn % targets[kind.on].length]!;
  const target = busiestOf(copiesOf(plan.scenario, victim));
  const fault = { victim, target, ticks, shortTicks: lengths.short(draw) };
  plan.addTimed(kind.name, at, kind.steps(draw, fault, targets));
}

function addRandomOutages(plan: Plan, draw: Stream, choices: Choices): void {
  const { probe, targets, timed, healthy } = choices;
  const { lengths } = plan;
  const weighted = timed.flatMap((kind) =>
    Array<TimedKind>(kind.isOutage ? OUTAGE_WEIGHT : 1).fill(kind),
  );
  const kinds = someOf(draw, weighted, draw.integer(1, 3));
  const count = oneOf(draw, [1, 2, 2, 2, 3, 3, FAULTS_MAX]);
  let at = draw.below(4) === 0 ? 0 : draw.below(Math.ceil(probe.ticks / (count + 1)));
  for (let i = 0; i < count; i++) {
    const share = draw.between(0.2, Math.min(LONGEST_SHARE, 1.2 / count));
    const ticks =
      draw.below(4) === 0 ? lengths.short(draw) : lengths.long(share * lengths.span, at);
    if (i > 0 && healthy.length > 0 && draw.below(4) === 0)
      plan.addRandom(draw, oneOf(draw, healthy), at);
    else {
      const kind = oneOf(draw, kinds);
      const victim = oneOf(draw, targets[kind.on]);
      const copies = copiesOf(plan.scenario, victim);
      const target = busiestOf(copies.length > 1 && draw.below(2) === 0 ? copies : [victim]);
      const fault = { victim, target, ticks, shortTicks: lengths.short(draw) };
      plan.addTimed(kind.name, at, kind.steps(draw, fault, targets));
    }
    // The next fault falls during the fail-over, or during the recovery that follows this one.
    const next = at + (draw.below(2) === 0 ? draw.below(ticks) : ticks + draw.below(lengths.late));
    at = next < probe.ticks ? next : draw.below(probe.ticks);
  }
}

/** After the plain upgrades, most have the random faults of another strategy too. */
function addUpgrades(plan: Plan, draw: Stream, choices: Choices, turn: number): void {
  const { probe, targets, timed, healthy } = choices;
  addUpgrade(plan, draw, targets.upgradable, probe.ticks, turn, () => {
    const choice = turn < PLAIN_UPGRADES ? undefined : draw.below(4);
    if (choice === 0 && healthy.length > 0) addCases(plan, draw, choices);
    else if ((choice === 1 || choice === 2) && timed.length > 0)
      addRandomOutages(plan, draw, choices);
  });
}

function addCases(plan: Plan, draw: Stream, { probe, healthy }: Choices): void {
  const broadcasts = healthy.filter((each) => each.fanOut !== undefined && draw.below(4) === 0);
  for (const each of broadcasts) plan.addRandom(draw, each);
  const isHeavy = draw.below(HEAVY.odds) === 0;
  const cases = someOf(draw, healthy, draw.integer(1, 3));
  const repeats = () =>
    isHeavy ? logUniform(draw, 2, HEAVY.repeatsMax) : Math.floor(FAULTS_MAX / cases.length);
  for (const each of cases)
    for (let left = repeats(); left > 0; left--)
      plan.addRandom(draw, each, undefined, isHeavy ? draw.integer(1, 3) : 1);
  if (plan.ids.has('delay') && draw.below(2) === 0)
    plan.add('delay', 0, jitterOf(draw, probe.ticks));
}

/** Ordinary lines also meet unusual states after a fault, so some of the strikes fall on them. */
function addProvoked(plan: Plan, draw: Stream, choices: Choices): void {
  const { healthy, provoked } = choices;
  // A few lines of recovery code must not take as many seeds as all the others.
  if (draw.below(healthy.length || 1) >= PROVOKED_WEIGHT * provoked.length) {
    addCases(plan, draw, choices);
    return;
  }
  const first = oneOf(draw, provoked);
  const provocation = first.provocation!;
  const end = plan.provoke(provocation, draw.below(2) === 0 ? 1 : draw.between(0.3, 1));
  const others = provoked.filter((each) => each.provocation === provocation && each !== first);
  for (const each of [first, ...someOf(draw, others, draw.below(2))]) plan.addRandom(draw, each);
  if (healthy.length > 0 && draw.below(2) === 0)
    plan.addRandom(
      draw,
      oneOf(draw, healthy),
      oneOf(draw, [end, draw.integer(provocation.at, end)]),
    );
}
