/** Chooses the fault kinds of a run, their frequency and their duration. */

import type { FaultStep } from '../scenario/fault-plan';
import type { RandomRoot, Stream } from '../simulation/random';
import { FAULT_KINDS, type Focus, FOCUSES, type Span, type Struck } from './fault-kinds';
import { INCIDENT_KINDS } from './incident-kinds';
import { anyScale, oneOf } from './scales';
import type { Harm } from './survived';

/** Maximum number of faults of one kind in a run. */
const FAULTS_MAX = 200;
/** Leaves room for a fault with a start, a middle and an end step. */
const TICKS_MIN = 3;
/**
 * Probability that a fault kind is enabled: in a run without a focus, with the kind's focus, and
 * with a different focus. Omitting some kinds reaches states that they would prevent (swarm
 * testing).
 */
const CHANCES = { equal: 1 / 3, main: 3 / 4, minor: 1 / 8 };

interface Times {
  /** No timed fault starts before this tick. */
  readonly firstTick: number;
  /** Every timed fault has ended by this tick. */
  readonly lastTick: number;
  /** The time scale around which fault intervals and durations are generated. */
  readonly usualTicks: number;
}

/**
 * Generates a fault plan. Each kind and each fault has its own random stream, so a longer run
 * extends the same plan, and enabling one kind does not affect another.
 * @param prefix prepended to every step id
 */
export function drawnFaults(
  random: RandomRoot,
  prefix: string,
  struck: Struck,
  harms: ReadonlySet<Harm>,
  times: Times,
): FaultStep[] {
  const focus = drawnFocus(random.stream('search: focus'), struck, harms);
  const drawn = Object.entries({ ...FAULT_KINDS, ...INCIDENT_KINDS }).flatMap(([name, kind]) => {
    const { focuses = [], harm, isFor, steps } = kind;
    const draw = random.stream(`search: ${name}`);
    const role = focus === undefined ? 'equal' : focuses.includes(focus) ? 'main' : 'minor';
    const isDrawn = draw.between(0, 1) < CHANCES[role];
    if (!isDrawn || (harm !== undefined && !harms.has(harm)) || isFor?.(struck) === false)
      return [];
    const spans = role === 'main' ? spansInARow : scatteredSpans;
    const plan: FaultStep[] = [];
    let n = 0;
    for (const { at, ticks } of spans(draw, times.usualTicks)) {
      if (at >= times.lastTick || ++n > FAULTS_MAX) break;
      if (at < times.firstTick || at + ticks > times.lastTick) continue;
      const own = random.stream(`search: ${name} ${n}`);
      plan.push(...steps(own, { id: `${prefix}${name} ${n}`, at, ticks }, struck));
    }
    return plan;
  });
  return [...drawn, ...blackout(random, prefix, struck, harms, times)];
}

/** A quarter of the runs have no focus, as do runs whose focus does not apply to the cluster. */
function drawnFocus(draw: Stream, struck: Struck, harms: ReadonlySet<Harm>): Focus | undefined {
  const focus = oneOf(draw, [undefined, ...FOCUSES]);
  const applies = {
    disks: struck.hasLog,
    ranges: struck.hasSpareOwners && harms.has('moves'),
    order: struck.keys.length > 0 && harms.has('late'),
  };
  return focus !== undefined && applies[focus] ? focus : undefined;
}

/** Faults at random intervals, of widely varying duration. They may overlap. */
function* scatteredSpans(draw: Stream, usualTicks: number): Generator<Omit<Span, 'id'>> {
  const betweenTicks = anyScale(draw, Math.ceil(usualTicks / 4), 2 * usualTicks);
  for (let at = 0; ;) {
    at += draw.whole(1, 2 * betweenTicks);
    yield { at, ticks: anyScale(draw, TICKS_MIN, TICKS_MIN + 2 * usualTicks) };
  }
}

/** Back-to-back faults, each long enough for the cluster to react. */
function* spansInARow(draw: Stream, usualTicks: number): Generator<Omit<Span, 'id'>> {
  const shortest = TICKS_MIN + Math.floor(usualTicks / 8);
  for (let at = 0; ;) {
    at += draw.whole(1, 2 * shortest);
    const ticks = anyScale(draw, shortest, 8 * shortest - 1);
    yield { at, ticks };
    at += ticks;
  }
}

/**
 * In half of the runs, all nodes lose power at the end, because damage to stored files shows only
 * during recovery.
 */
function blackout(
  random: RandomRoot,
  prefix: string,
  { nodes, hasLog }: Struck,
  harms: ReadonlySet<Harm>,
  { lastTick, usualTicks }: Times,
): FaultStep[] {
  const draw = random.stream('search: blackout');
  if (draw.below(2) === 0 || !hasLog || !harms.has('disks')) return [];
  const unsynced = oneOf(draw, ['lost', 'torn'] as const);
  const restartAfter = anyScale(draw, 1, usualTicks);
  return [{ id: `${prefix}blackout`, at: lastTick, crash: { nodes }, unsynced, restartAfter }];
}
