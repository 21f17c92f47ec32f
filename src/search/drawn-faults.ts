/** Which kinds of fault exist in a run, how often they come, and for how long they stay. */

import type { FaultStep } from '../scenario/fault-plan';
import type { RandomRoot, Stream } from '../simulation/random';
import { FAULT_KINDS, type Focus, FOCUSES, type Span, type Struck } from './fault-kinds';
import { INCIDENT_KINDS } from './incident-kinds';
import { anyScale, oneOf } from './scales';
import type { Harm } from './survived';

/** Of each kind of fault there are no more in a run. */
const FAULTS_MAX = 200;
/** A fault may have a beginning, a middle and an end. */
const TICKS_MIN = 3;
/**
 * How likely a run has a kind of fault: without a focus, with that of the kind, and with another. A run without some
 * kinds gets to states that those would prevent.
 */
const CHANCES = { equal: 1 / 3, main: 3 / 4, minor: 1 / 8 };

interface Times {
  /** No timed fault begins earlier. */
  readonly firstTick: number;
  /** All that is drawn is undone by then. */
  readonly lastTick: number;
  /** Faults come a few times as often or as seldom, and are over sooner or later than that. */
  readonly usualTicks: number;
}

/**
 * Faults of some kinds. Each kind, and each fault, has a stream of its own: a longer run has the same ones and more
 * after them, and what one kind does changes no other.
 * @param prefix of the names of all steps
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

/** None in a quarter of all runs, nor where the cluster has too little of what it is about. */
function drawnFocus(draw: Stream, struck: Struck, harms: ReadonlySet<Harm>): Focus | undefined {
  const focus = oneOf(draw, [undefined, ...FOCUSES]);
  const applies = {
    disks: struck.hasLog,
    ranges: struck.hasSpareOwners && harms.has('moves'),
    order: struck.keys.length > 0 && harms.has('late'),
  };
  return focus !== undefined && applies[focus] ? focus : undefined;
}

/** Now and then, for a moment or for long, and some at the same time. */
function* scatteredSpans(draw: Stream, usualTicks: number): Generator<Omit<Span, 'id'>> {
  const betweenTicks = anyScale(draw, Math.ceil(usualTicks / 4), 2 * usualTicks);
  for (let at = 0; ;) {
    at += draw.whole(1, 2 * betweenTicks);
    yield { at, ticks: anyScale(draw, TICKS_MIN, TICKS_MIN + 2 * usualTicks) };
  }
}

/** Each soon after the one before is over, and long enough for something to happen meanwhile. */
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
 * After all that, in half of the runs, the power fails everywhere at once: what is wrong with stored files shows only
 * when they are read back.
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
