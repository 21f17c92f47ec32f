/**
 * Makes the seeds of a search of the built-in production node take turns. Independent draws leave
 * many kinds of fault out of a short search, whereas any *round* of consecutive seeds has a turn for
 * every shape of run, and for every kind that mixes with others. A turn depends only on its seed, so
 * neither the first seed nor the shard matters.
 */

import type { Scenario } from '../../../scenario/model/scenario';
import { hasBuiltInInvariants } from '../../../scenario/model/under-test';
import { numberIn, withNumbers } from '../../../scenario/values/field-ranges';
import type { RandomRoot, Stream } from '../../../simulation/random';
import { type FaultKinds, type FaultTargets, type Period, TICKS_MIN } from '../fault-kind';
import { logUniform, oneOf, someOf } from '../random-choice';
import type { RunShape } from './run-shape';

/**
 * The runs of a shape, or a variant. A run may have only a fault of a zone, only a join, only one long
 * sequence, or only one or two faults that outlast the timeouts. A *tour* has the kinds that were dealt
 * to it, one after another. Unlike a random mix, it leaves most nodes running, so that each fault finds
 * something to act on.
 */
type Subject = RunShape | 'zone' | 'isolated' | 'join' | 'long faults' | 'gray failure' | 'tour';

/** With `cpu`, this many consecutive seeds have different kinds of load, and share one turn. */
export const CPU_CYCLE = 4;

/** The turns that each subject has in a round. They follow the yields of `make search-planted`. */
const TURNS: Readonly<Record<Subject, number>> = {
  tour: 3,
  overlap: 2,
  'single fault': 3,
  episodes: 3,
  recovery: 2,
  join: 1,
  liveness: 2,
  'rolling restart': 2,
  isolated: 2,
  'long faults': 2,
  'gray failure': 2,
  zone: 8,
};

/** The kinds that hold a node or a link in one state for their whole period. */
export const LONG_KINDS = [
  'partition',
  'pause',
  'full disk',
  'crash',
  'hold',
  'loss',
  'slow disk',
  'selective hold',
];

/** How often a tour has each kind that can repeat. */
const TOUR_LAPS = 2;
/** A fault of a tour overlaps the next few at most. */
const SLOTS_PER_FAULT_MAX = 4;
const TOUR_SNAPSHOT_CHANGES = { low: 8, high: 63 };

export interface Turn {
  readonly subject: Subject;
  /** The number of turns that the subject has had since seed 0. */
  readonly ordinal: number;
}

/** Returns undefined if the scenario tests other code, whose seeds draw everything at random. */
export function turnOf({ cluster }: Scenario, seed: string, random: RandomRoot): Turn | undefined {
  if (!hasBuiltInInvariants(cluster)) return undefined;
  const position = /^\d+$/.test(seed)
    ? Number(seed.slice(-15))
    : random.stream('search: round').next();
  const number = cluster.cpu === undefined ? position : Math.floor(position / CPU_CYCLE);
  const subjects = (Object.keys(TURNS) as Subject[]).filter(
    (subject) => subject !== 'zone' || cluster.zones !== undefined,
  );
  // The turns of each subject are evenly spaced, so that a part of a round is diverse too.
  const round = subjects
    .flatMap((subject) => Array.from({ length: TURNS[subject] }, (_, i) => ({ subject, i })))
    .sort((a, b) => (a.i + 0.5) / TURNS[a.subject] - (b.i + 0.5) / TURNS[b.subject]);
  const { subject, i } = round[number % round.length]!;
  return { subject, ordinal: Math.floor(number / round.length) * TURNS[subject] + i };
}

export function shapeOfTurn({ subject }: Turn, random: RandomRoot): RunShape {
  if (subject === 'isolated' || subject === 'join' || subject === 'tour') return 'recovery';
  if (subject === 'long faults' || subject === 'gray failure') return 'single fault';
  if (subject !== 'zone') return subject;
  return oneOf(random.stream('search: shape'), ['recovery', 'single fault']);
}

/** Returns the choice of a turn. No choice repeats before all the others have had a turn. */
export function inTurn<T>({ ordinal }: Turn, choices: readonly T[]): T {
  return choices[ordinal % choices.length]!;
}

/** Deals kinds to the turns of a round, and returns those of one turn. No two of them conflict. */
export function dealtKinds(turn: Turn, kinds: FaultKinds): string[] {
  const hands = Array.from({ length: TURNS[turn.subject] }, (): string[] => []);
  const conflictsOf = (name: string) =>
    kinds[name]!.conflicts?.({ hasOperatorRing: true, testsBuiltInNode: true }) ?? [];
  // The kinds with the most conflicts go first, while some hand is still free of them.
  const names = Object.keys(kinds).sort((a, b) => conflictsOf(b).length - conflictsOf(a).length);
  for (const name of names) {
    const isRival = (other: string) =>
      conflictsOf(name).includes(other) || conflictsOf(other).includes(name);
    const free = hands.filter((hand) => !hand.some(isRival));
    free.sort((a, b) => a.length - b.length)[0]!.push(name);
  }
  return inTurn(turn, hands);
}

/** Some faults of a tour interrupt or damage a snapshot, which a short run would not otherwise take. */
export function withTourSettings(scenario: Scenario, random: RandomRoot): Scenario {
  const range = { field: ['cluster', 'storage', 'snapshotEvery'], ...TOUR_SNAPSHOT_CHANGES };
  if ((numberIn(scenario, range.field) ?? 0) <= range.high) return scenario;
  const draw = random.stream('search: tour snapshots');
  return withNumbers(scenario, [range], ({ low, high }) => logUniform(draw, low, high));
}

/** Returns the periods of a turn's faults, or undefined if each kind draws its own. */
export function plannedPeriods(
  turn: Turn | undefined,
  random: RandomRoot,
  kinds: FaultKinds,
  targets: FaultTargets,
): Map<string, Period[]> | undefined {
  if (turn?.subject === 'tour') return tourPeriods(random.stream('search: tour'), kinds, targets);
  if (turn?.subject !== 'long faults') return undefined;
  const draw = random.stream('search: long faults');
  const { firstTick, lastTick } = targets;
  const marginTicks = Math.floor((lastTick - firstTick) / 8);
  if (marginTicks < TICKS_MIN) return undefined;
  return new Map(
    LONG_KINDS.map((name) => {
      const at = firstTick + draw.below(marginTicks);
      return [name, [{ at, ticks: lastTick - draw.below(marginTicks) - at }]];
    }),
  );
}

/** Gives each kind of a tour its own times, in random order. Permanent faults begin after the others end. */
function tourPeriods(
  draw: Stream,
  kinds: FaultKinds,
  { firstTick, lastTick }: FaultTargets,
): Map<string, Period[]> {
  const slots = Object.entries(kinds).flatMap(([name, { timing }]) =>
    Array<string>(timing === 'once' ? 1 : TOUR_LAPS).fill(name),
  );
  const isPermanent = (name: string) => kinds[name]!.needs.includes('crash');
  const temporary = someOf(
    draw,
    slots.filter((name) => !isPermanent(name)),
    Infinity,
  );
  const slotTicks = Math.floor((lastTick - firstTick) / slots.length);
  const periods = new Map<string, Period[]>();
  if (slotTicks < TICKS_MIN) return periods;
  for (const [i, name] of [...temporary, ...slots.filter(isPermanent)].entries()) {
    const most = Math.max(1, Math.min(SLOTS_PER_FAULT_MAX, temporary.length - i));
    const ticks = logUniform(draw, slotTicks, most * slotTicks);
    periods.getOrInsert(name, []).push({ at: firstTick + i * slotTicks, ticks });
  }
  return periods;
}
