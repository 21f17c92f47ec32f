/** Chooses the fault kinds of a run, their frequency and their duration. */

import type { FaultStep } from '../../scenario/model/fault-plan';
import type { RandomRoot, Stream } from '../../simulation/random';
import { FAULT_KINDS, type Focus, FOCUSES, type Span, type FaultTargets } from './fault-kinds';
import { INCIDENT_KINDS } from './incident-kinds';
import { logUniform, oneOf } from './random-choice';
import type { FaultClass } from '../fault-tolerance';

/** Maximum number of faults of one kind in a run. */
const FAULTS_MAX = 200;
/** Minimum duration of a fault, which leaves room for a start, a middle and an end step. */
const TICKS_MIN = 3;
/**
 * The probability that a run enables a given fault kind. `main` applies to kinds in the test area
 * that the run concentrates on, `minor` to all other kinds, and `equal` if the run has no such
 * area. Runs enable only some kinds (swarm testing), because one fault can mask the bugs that
 * another exposes.
 */
const PROBABILITIES = { equal: 1 / 3, main: 3 / 4, minor: 1 / 8 };

interface FaultTiming {
  /** The earliest tick at which a fault may be scheduled. Event-triggered faults are exempt. */
  readonly firstTick: number;
  /** The tick by which every scheduled fault must have ended. Event-triggered faults are exempt. */
  readonly lastTick: number;
  /**
   * The base duration, in ticks, from which the lengths of faults and the gaps between them are
   * derived.
   */
  readonly scaleTicks: number;
}

/**
 * Generates a fault plan. Each kind and each fault has its own random stream, so a longer run
 * extends the same plan, and enabling one kind does not affect another.
 * @param prefix prepended to every step id
 */
export function generateFaults(
  random: RandomRoot,
  prefix: string,
  targets: FaultTargets,
  classes: ReadonlySet<FaultClass>,
  times: FaultTiming,
): FaultStep[] {
  const focus = pickFocus(random.stream('search: focus'), targets, classes);
  const drawn = Object.entries({ ...FAULT_KINDS, ...INCIDENT_KINDS }).flatMap(([name, kind]) => {
    const { focuses = [], faultClass, appliesTo, steps } = kind;
    const draw = random.stream(`search: ${name}`);
    const role = focus === undefined ? 'equal' : focuses.includes(focus) ? 'main' : 'minor';
    const isDrawn = draw.between(0, 1) < PROBABILITIES[role];
    if (
      !isDrawn ||
      (faultClass !== undefined && !classes.has(faultClass)) ||
      appliesTo?.(targets) === false
    )
      return [];
    const spans = role === 'main' ? consecutiveSpans : scatteredSpans;
    const plan: FaultStep[] = [];
    let n = 0;
    for (const { at, ticks } of spans(draw, times.scaleTicks)) {
      if (at >= times.lastTick || ++n > FAULTS_MAX) break;
      if (at < times.firstTick || at + ticks > times.lastTick) continue;
      const own = random.stream(`search: ${name} ${n}`);
      plan.push(...steps(own, { id: `${prefix}${name} ${n}`, at, ticks }, targets));
    }
    return plan;
  });
  return [...drawn, ...blackout(random, prefix, targets, classes, times)];
}

/**
 * Picks the test area that the run's faults concentrate on, such as disk failures. Returns
 * undefined in a quarter of the runs, and also if the picked area does not apply to the cluster.
 */
function pickFocus(
  draw: Stream,
  targets: FaultTargets,
  classes: ReadonlySet<FaultClass>,
): Focus | undefined {
  const focus = oneOf(draw, [undefined, ...FOCUSES]);
  const applies = {
    disks: targets.hasLog,
    ranges: targets.hasSpareOwners && classes.has('moves'),
    order: targets.keys.length > 0 && classes.has('late'),
  };
  return focus !== undefined && applies[focus] ? focus : undefined;
}

/** Generates fault periods at random intervals and of widely varying duration. They may overlap. */
function* scatteredSpans(draw: Stream, scaleTicks: number): Generator<Omit<Span, 'id'>> {
  const betweenTicks = logUniform(draw, Math.ceil(scaleTicks / 4), 2 * scaleTicks);
  for (let at = 0; ;) {
    at += draw.integer(1, 2 * betweenTicks);
    yield { at, ticks: logUniform(draw, TICKS_MIN, TICKS_MIN + 2 * scaleTicks) };
  }
}

/** Generates back-to-back fault periods, each long enough for the cluster to react. */
function* consecutiveSpans(draw: Stream, scaleTicks: number): Generator<Omit<Span, 'id'>> {
  const shortest = TICKS_MIN + Math.floor(scaleTicks / 8);
  for (let at = 0; ;) {
    at += draw.integer(1, 2 * shortest);
    const ticks = logUniform(draw, shortest, 8 * shortest - 1);
    yield { at, ticks };
    at += ticks;
  }
}

/**
 * In half of the runs, cuts power to all nodes after the other faults have ended. This forces every
 * node to replay its WAL, which reveals any damage to its files.
 */
function blackout(
  random: RandomRoot,
  prefix: string,
  { nodes, hasLog }: FaultTargets,
  classes: ReadonlySet<FaultClass>,
  { lastTick, scaleTicks }: FaultTiming,
): FaultStep[] {
  const draw = random.stream('search: blackout');
  if (draw.below(2) === 0 || !hasLog || !classes.has('disks')) return [];
  const unsynced = oneOf(draw, ['lost', 'torn'] as const);
  const restartAfter = logUniform(draw, 1, scaleTicks);
  return [{ id: `${prefix}blackout`, at: lastTick, crash: { nodes }, unsynced, restartAfter }];
}
