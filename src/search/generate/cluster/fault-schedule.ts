/** Chooses the fault kinds of a run, their frequency and their duration. */

import type { FaultStep } from '../../../scenario/model/fault-plan';
import { type FaultClass, hasEffect } from '../../../scenario/model/fault-traits';
import type { RandomRoot, Stream } from '../../../simulation/random';
import {
  type FaultKind,
  type FaultKinds,
  type FaultTargets,
  type Focus,
  FOCUSES,
  type Observed,
  type Period,
  TICKS_MIN,
} from '../fault-kind';
import { AIMED_KINDS } from './aimed-kinds';
import { BASIC_KINDS } from './basic-kinds';
import { EPISODE_KINDS, LINK_KINDS } from './episode-kinds';
import { wavesOf } from './episodes';
import { GRAY_KINDS, grayKindsOf, isGrayRun } from './gray-failures';
import { INCIDENT_KINDS } from './incident-kinds';
import { JOIN_KINDS } from './join-kinds';
import { MEMBERSHIP_KINDS } from './membership-kinds';
import { OVERLAP_WAVE_ROUND_TRIPS } from './overlap';
import { OVERLAP_KINDS, STALL_KINDS } from './overlap-kinds';
import { logUniform, oneOf, someOf } from '../random-choice';
import { OVERLOAD_KINDS } from './overload';
import { RING_KINDS } from './ring-kinds';
import { CONGESTION, ROLLING_RESTARTS, rollingKinds } from './rolling-restarts';
import { dealtKinds, inTurn, LONG_KINDS, plannedPeriods, type Turn } from './rounds';
import { UNPROTECTED_KINDS } from './unprotected-kinds';
import { ZONE_KINDS } from './zone-kinds';
import { withinBounds } from '../plugins/stated-bounds';
import { STORE_EVENT_KINDS } from './store-event-kinds';
import type { RunShape } from './run-shape';
import {
  CONTENTION,
  LASTING_FAULTS,
  SERVING_KINDS,
  SINGLE_FAULT_LOADS,
  SINGLE_FAULTS,
} from './serving-kinds';
import { type FaultTolerance, isTolerated } from '../../plan/fault-tolerance';
import { CALL_KINDS, withRestart } from '../plugins/call-kinds';

const KINDS: FaultKinds = {
  ...BASIC_KINDS,
  ...RING_KINDS,
  ...INCIDENT_KINDS,
  ...MEMBERSHIP_KINDS,
  ...SERVING_KINDS,
  ...STORE_EVENT_KINDS,
  ...AIMED_KINDS,
  ...CALL_KINDS,
  ...OVERLOAD_KINDS,
  ...UNPROTECTED_KINDS,
  ...JOIN_KINDS,
};
/** Every kind of generated fault, by name. */
export const GENERATED_KINDS: FaultKinds = {
  ...OVERLAP_KINDS,
  ...ROLLING_RESTARTS,
  ...CONGESTION,
  ...KINDS,
  ...SINGLE_FAULTS,
  ...SINGLE_FAULT_LOADS,
  ...LASTING_FAULTS,
  ...CONTENTION,
  ...GRAY_KINDS,
  ...EPISODE_KINDS,
  ...ZONE_KINDS,
};

/** Maximum number of faults of one kind in a run. */
const FAULTS_MAX = 200;
/**
 * The probability that a run enables a given fault kind. `main` applies to kinds in the test area
 * that the run concentrates on, `minor` to all other kinds, and `equal` if the run has no such
 * area. Runs enable only some kinds (swarm testing), because one fault can mask the bugs that
 * another exposes.
 */
const PROBABILITIES = { equal: 1 / 3, main: 3 / 4, minor: 1 / 8 };
/** The least number of the named kinds that an average run has. */
const NAMED_PER_RUN = 2;
/** Long sequences that other faults usually interrupt, so some recovery runs have only one of them. */
const ISOLATED_KINDS = ['rebuild with a stale source', 'early purge', 'late first commit'];
/** Each of `ISOLATED_KINDS` gets one recovery run in this many. */
const RUNS_PER_ISOLATED_KIND = 8;

export interface FaultSettings {
  /** Prepended to every step ID. */
  readonly prefix: string;
  readonly shape: RunShape;
  /** Undefined if the run draws all of its kinds at random. */
  readonly turn: Turn | undefined;
  readonly targets: FaultTargets;
  readonly tolerance: FaultTolerance;
  /** Whether faults may start or restart nodes. */
  readonly mayStartNodes: boolean;
  /** Kinds that every run enables, because one of its checks has nothing to examine without them. */
  readonly required: readonly string[];
  /**
   * The base duration, in ticks, from which the lengths of faults and the gaps between them are
   * derived.
   */
  readonly scaleTicks: number;
  /** The base duration for the kinds that test failure detection. */
  readonly detectionTicks: number;
}

/** A fault that depends on what the run has done before the tick `at`. */
export interface DeferredFault {
  readonly at: number;
  readonly steps: (observed: Observed) => readonly FaultStep[];
}

export interface GeneratedFaults {
  readonly steps: readonly FaultStep[];
  /** In the order of their ticks. */
  readonly deferred: readonly DeferredFault[];
  /**
   * Maps each kind that applies to the scenario to the IDs of its faults' main steps. The list is
   * empty if this run does not have the kind.
   */
  readonly kinds: ReadonlyMap<string, readonly string[]>;
  /** The waves of an episode or overlap run; empty in other runs. */
  readonly waves: readonly Period[];
}

/**
 * Generates a fault plan. Each kind and each fault has its own random stream, so enabling one kind
 * does not change the faults of another.
 */
export function generateFaults(random: RandomRoot, settings: FaultSettings): GeneratedFaults {
  const { shape, targets, tolerance, mayStartNodes } = settings;
  const { classes, kinds: named } = tolerance;
  // If only a few kinds are named, most runs would otherwise have no fault.
  const counted = named?.filter((name) => name !== 'split-read');
  const leastProbability = counted === undefined ? 0 : NAMED_PER_RUN / counted.length;
  const { table, required } = kindsFor(random.stream('search: main fault'), settings);
  const isSingle = shape === 'single fault' || shape === 'rolling restart';
  const hasWaves = shape === 'episodes' || shape === 'overlap';
  const focus =
    isSingle || hasWaves ? undefined : pickFocus(random.stream('search: focus'), targets, classes);
  const due = dueKindsOf(settings.turn);
  const planned = plannedPeriods(settings.turn, random, table, targets);
  const isAllowed = (fault: readonly FaultStep[]) => mayStartNodes || !fault.some(startsNodes);
  const waves = hasWaves
    ? wavesOf(random, targets, shape === 'overlap' ? OVERLAP_WAVE_ROUND_TRIPS : undefined)
    : [];
  const deferred: DeferredFault[] = [];
  const steps: FaultStep[] = [];
  const kinds = new Map<string, readonly string[]>();
  for (const [name, kind] of Object.entries(withinBounds(table, targets))) {
    const { focuses = [], conflicts } = kind;
    if (!isPossible(kind, tolerance, targets)) continue;
    const draw = random.stream(`search: ${name}`);
    const isMain = kind.timing === 'waves' || focuses.some((each) => each === focus);
    const role = isMain ? 'main' : focus === undefined && shape !== 'episodes' ? 'equal' : 'minor';
    const isChosen =
      draw.between(0, 1) < Math.max(PROBABILITIES[role], leastProbability) ||
      required.includes(name) ||
      due.includes(name);
    const isEnabled = isChosen && !conflicts?.(targets).some((other) => kinds.get(other)?.length);
    const periods = isEnabled
      ? (planned?.get(name) ?? periodsOf(draw, kind, isMain, settings, waves))
      : [];
    const ids = periods.flatMap((period, i) => {
      const id = `${settings.prefix}${name} ${i + 1}`;
      const since = periods[i - 1]?.at ?? targets.firstTick;
      const own = random.stream(`search: ${name} ${i + 1}`);
      const span = { id, since, isDue: due.includes(name), ...period };
      if (kind.observes) {
        deferred.push({
          at: span.at,
          steps: (observed) => kind.steps(own, span, { ...targets, observed }),
        });
        return id;
      }
      const fault = kind.steps(own, span, targets);
      if (fault.length === 0 || period.at < targets.firstFaultTick || !isAllowed(fault)) return [];
      // Only the built-in store keeps running when its disk is full.
      const mayRestart = targets.hasLog && !targets.hasWal && mayStartNodes;
      steps.push(...(mayRestart ? fault.map((step) => withRestart(step, own, targets)) : fault));
      return id;
    });
    kinds.set(name, ids);
  }
  // A kind that only this run's shape lacks must not be reported as ruled out by the scenario.
  for (const [name, kind] of Object.entries(withinBounds({ ...KINDS, ...ZONE_KINDS }, targets)))
    if (!kinds.has(name) && isPossible(kind, tolerance, targets)) kinds.set(name, []);
  const isLong =
    settings.turn?.subject === 'long faults' && LONG_KINDS.some((name) => kinds.get(name)?.length);
  const last = isSingle || isLong ? [] : blackout(random, settings);
  if (last.length > 0 && isAllowed(last)) {
    steps.push(...last);
    kinds.set('power failure', [...(kinds.get('power failure') ?? []), last[0]!.id]);
  }
  deferred.sort((a, b) => a.at - b.at);
  return { steps, deferred, kinds, waves };
}

function isPossible(kind: FaultKind, tolerance: FaultTolerance, targets: FaultTargets): boolean {
  if (kind.isSevere === true && targets.mildDelayTicks !== undefined) return false;
  return isTolerated(kind, tolerance) && kind.appliesTo?.(targets) !== false;
}

/** Returns the kinds of which a run of this shape must have one. */
export function mainFaultsOf(shape: RunShape, tolerance: FaultTolerance): [string, FaultKind][] {
  const table = {
    recovery: {},
    liveness: LASTING_FAULTS,
    'single fault': SINGLE_FAULTS,
    episodes: LINK_KINDS,
    overlap: STALL_KINDS,
    'rolling restart': ROLLING_RESTARTS,
  }[shape];
  return Object.entries<FaultKind>(table).filter(([, kind]) => isTolerated(kind, tolerance));
}

/** Returns the kinds whose turn it is to be mixed into a run. */
export function dueKindsOf(turn: Turn | undefined): string[] {
  const tables: Partial<Record<Turn['subject'], FaultKinds>> = {
    tour: KINDS,
    join: JOIN_KINDS,
    'single fault': SINGLE_FAULT_LOADS,
    episodes: EPISODE_KINDS,
    overlap: OVERLAP_KINDS,
    'rolling restart': CONGESTION,
  };
  return turn === undefined ? [] : dealtKinds(turn, tables[turn.subject] ?? {});
}

/** Returns the kinds that a run of this shape may have, and those that it must have. */
function kindsFor(
  draw: Stream,
  { shape, turn, required, tolerance, targets }: FaultSettings,
): { table: FaultKinds; required: readonly string[] } {
  if (shape === 'rolling restart') return rollingKinds(draw, targets);
  const pick = <T>(choices: readonly T[]) => (turn ? inTurn(turn, choices) : oneOf(draw, choices));
  const needed = Object.fromEntries(required.map((each) => [each, KINDS[each]!]));
  if (turn?.subject === 'tour') {
    const names = [...dueKindsOf(turn), ...required];
    const toured = Object.entries(KINDS).filter(
      ([name, kind]) => names.includes(name) && isPossible(kind, tolerance, targets),
    );
    return { table: Object.fromEntries(toured), required };
  }
  if (turn !== undefined && isGrayRun(turn, shape)) {
    const gray = grayKindsOf(draw, turn, (kind) => isPossible(kind, tolerance, targets));
    if (gray !== undefined) return gray;
  }
  const long = LONG_KINDS.filter((name) => isPossible(KINDS[name]!, tolerance, targets));
  if (turn?.subject === 'long faults' && long.length > 0) {
    const names = [pick(long), ...someOf(draw, long, draw.below(2)), ...required];
    return {
      table: { ...Object.fromEntries(names.map((name) => [name, KINDS[name]!])), ...CONTENTION },
      required: [...names, 'contention'],
    };
  }
  const ofZones = Object.entries(ZONE_KINDS).filter(([, kind]) =>
    isPossible(kind, tolerance, targets),
  );
  const mayLoseZone = (shape === 'recovery' && required.length === 0) || shape === 'single fault';
  if (mayLoseZone && ofZones.length > 0 && (turn ? turn.subject === 'zone' : draw.below(2) === 0)) {
    const [name, kind] = pick(ofZones);
    return { table: { [name]: kind }, required: [name] };
  }
  if (shape === 'recovery') {
    const drawn = ISOLATED_KINDS[draw.below(RUNS_PER_ISOLATED_KIND)];
    const own = turn?.subject === 'join' ? Object.keys(JOIN_KINDS) : [undefined];
    const only = turn
      ? pick<string | undefined>(turn.subject === 'isolated' ? ISOLATED_KINDS : own)
      : drawn;
    if (only === undefined || !isPossible(KINDS[only]!, tolerance, targets))
      return { table: KINDS, required };
    return { table: { [only]: KINDS[only]!, ...needed }, required: [only, ...required] };
  }
  const isSingle = shape === 'single fault';
  const [name, kind] = pick(mainFaultsOf(shape, tolerance));
  if (shape === 'episodes')
    return {
      table: { ...EPISODE_KINDS, ...AIMED_KINDS, ...needed },
      required: [name, ...required],
    };
  if (shape === 'overlap')
    return { table: OVERLAP_KINDS, required: [name, 'ring member removal', 'skewed clocks'] };
  // A distant node and a join matter most in combination with other load and faults.
  const partner =
    name === 'distant node' ? ['hot key burst'] : draw.below(3) === 0 ? ['late join'] : [];
  return {
    table: { [name]: kind, ...(isSingle ? SINGLE_FAULT_LOADS : { ...KINDS, ...CONTENTION }) },
    required: [name, ...partner, 'contention'],
  };
}

function startsNodes(step: FaultStep): boolean {
  return hasEffect(step, 'up') || 'restartAfter' in step;
}

/**
 * Picks the test area that the run's faults concentrate on, such as disk failures. Returns
 * undefined in a fifth of the runs, and also if the picked area does not apply to the cluster.
 */
function pickFocus(
  draw: Stream,
  targets: FaultTargets,
  classes: ReadonlySet<FaultClass>,
): Focus | undefined {
  const focus = oneOf(draw, [undefined, ...FOCUSES]);
  const changesRing = targets.spareOwners > 0 && classes.has('ringChanges');
  const applies = {
    disks: targets.hasLog,
    ranges: changesRing,
    order: targets.keys.length > 0 && classes.has('delays'),
    consensus: changesRing,
  };
  return focus !== undefined && applies[focus] ? focus : undefined;
}

/** Returns the periods in which the faults of one kind are active, in order. */
function periodsOf(
  draw: Stream,
  kind: FaultKind,
  isMain: boolean,
  settings: FaultSettings,
  waves: readonly Period[],
): readonly Period[] {
  // The first wave shows which messages and events the undisturbed work has.
  if (kind.timing === 'waves') return kind.observes ? waves.slice(1) : waves;
  const { firstTick, lastTick } = settings.targets;
  const scaleTicks = kind.testsDetection === true ? settings.detectionTicks : settings.scaleTicks;
  if (kind.timing === 'once') {
    if (lastTick - firstTick < TICKS_MIN) return [];
    const at = draw.integer(firstTick, lastTick - TICKS_MIN);
    return [{ at, ticks: logUniform(draw, TICKS_MIN, lastTick - at) }];
  }
  const generate = isMain || kind.timing === 'consecutive' ? consecutivePeriods : scatteredPeriods;
  const periods: Period[] = [];
  for (const { at, ticks } of generate(draw, scaleTicks)) {
    if (at >= lastTick || periods.length === FAULTS_MAX) break;
    if (at >= firstTick && at + ticks <= lastTick) periods.push({ at, ticks });
  }
  return periods;
}

/** Generates fault periods at random intervals and of widely varying duration. They may overlap. */
function* scatteredPeriods(draw: Stream, scaleTicks: number): Generator<Period> {
  const betweenTicks = logUniform(draw, Math.ceil(scaleTicks / 4), 2 * scaleTicks);
  for (let at = 0; ;) {
    at += draw.integer(1, 2 * betweenTicks);
    yield { at, ticks: logUniform(draw, TICKS_MIN, TICKS_MIN + 2 * scaleTicks) };
  }
}

/** Generates back-to-back fault periods, each long enough for the cluster to react. */
function* consecutivePeriods(draw: Stream, scaleTicks: number): Generator<Period> {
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
function blackout(random: RandomRoot, settings: FaultSettings): FaultStep[] {
  const {
    prefix,
    targets: { nodes, hasLog, lastTick },
    tolerance,
    scaleTicks,
  } = settings;
  const draw = random.stream('search: blackout');
  if (draw.below(2) === 0 || !hasLog || !isTolerated(KINDS['power failure']!, tolerance)) return [];
  const unsynced = oneOf(draw, ['lost', 'torn'] as const);
  const restartAfter = logUniform(draw, 1, scaleTicks);
  return [{ id: `${prefix}blackout`, at: lastTick, crash: { nodes }, unsynced, restartAfter }];
}
