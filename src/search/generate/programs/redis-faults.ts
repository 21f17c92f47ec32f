/** Generates the faults that are aimed at the calls of users' programs. */

import type { FaultKindName } from '../../../common/fault-kinds';
import { programOf } from '../../../scenario/builder/programs';
import type { FaultStep, Interrupt } from '../../../scenario/model/fault-plan';
import { appMachines } from '../../../scenario/model/machines';
import type { Scenario } from '../../../scenario/model/scenario';
import type { AppOptions } from '../../../scenario/sections/apps';
import type { RandomRoot, Stream } from '../../../simulation/random';
import type { GeneratedFaults } from '../cluster/fault-schedule';
import { logUniform, oneOf, someOf } from '../random-choice';

interface AppFaultKind {
  /** The name by which users select the kind. */
  readonly name: FaultKindName;
  readonly appliesTo?: (app: AppOptions) => boolean;
  /** @param maxTicks the longest time that the fault may last */
  readonly action: (draw: Stream, maxTicks: number) => Omit<Interrupt, 'before'>;
}

/** The faults of one kind in a run. Those aimed at lines all fall early, and could mask each other. */
const FAULTS_MAX = { atCalls: 15, atLines: 3 };
/** The calls that a fault may let pass, counted from the program's start or from a random time. */
const SKIPPED_MAX = { fromStart: 62, later: 3, distinct: 11 };
const CLOCK_STEP_TICKS = { min: 16, max: 65_535 };

export const APP_KINDS: Readonly<Record<string, AppFaultKind>> = {
  // Only the scenario knows whether a program is meant to run again.
  'app crash': {
    name: 'crash',
    appliesTo: ({ restartAfter }) => restartAfter === undefined,
    action: () => ({ interrupt: 'crash' }),
  },
  'app restart': {
    name: 'restart',
    appliesTo: ({ restartAfter }) => restartAfter !== undefined,
    action: () => ({ interrupt: 'crash' }),
  },
  // Short pauses reorder calls. Long ones outlast a TTL, whose length is unknown.
  'app pause': {
    name: 'pause',
    action: (draw, maxTicks) => ({
      interrupt: 'pause',
      for: draw.below(2) === 0 ? logUniform(draw, 1, maxTicks) : draw.integer(1, maxTicks),
    }),
  },
  'app reset': { name: 'reset', action: () => ({ interrupt: 'reset' }) },
  'app clock step': {
    name: 'clock',
    action: (draw) => ({
      interrupt: 'clock',
      stepTicks:
        logUniform(draw, CLOCK_STEP_TICKS.min, CLOCK_STEP_TICKS.max) * oneOf(draw, [-1, 1]),
    }),
  },
  'app shutdown': {
    name: 'crash',
    appliesTo: (app) => app.restartAfter === undefined && mayHandleSigterm(app),
    action: () => ({ interrupt: 'terminate' }),
  },
  'app graceful restart': {
    name: 'restart',
    appliesTo: (app) => app.restartAfter !== undefined && mayHandleSigterm(app),
    action: () => ({ interrupt: 'terminate' }),
  },
};

/** Without a handler, SIGTERM is only another crash. */
export function mayHandleSigterm(app: AppOptions): boolean {
  return programOf(app).code.includes('SIGTERM');
}

/** Returns the tick at which the first program with `mustFinish` starts, or Infinity. */
export function auditTickOf({ apps = [] }: Scenario): number {
  return Math.min(...apps.flatMap(({ mustFinish, at = 0 }) => (mustFinish === true ? at : [])));
}

/**
 * Generates a few faults of some kinds for the programs without `mustFinish`. The faults end a
 * quarter of a program's time before the audit, so that the program can catch up.
 * @param named the only kinds to generate
 */
export function generateAppFaults(
  scenario: Scenario,
  random: RandomRoot,
  prefix: string,
  named: readonly FaultKindName[] | undefined,
): Pick<GeneratedFaults, 'steps' | 'kinds'> {
  const endTick = Math.min(auditTickOf(scenario), scenario.durationTicks);
  const machines = appMachines(scenario).flatMap(({ address, app }) => {
    const { at: firstTick = 0, restartAfter = 0 } = app;
    const ticks = Math.floor(0.75 * (endTick - firstTick));
    return ticks < 2 ? [] : { address, app, firstTick, ticks, restartAfter };
  });
  const possible = Object.entries(APP_KINDS).flatMap(([title, kind]) => {
    const victims = machines.filter(({ app, ticks, restartAfter }) => {
      return kind.appliesTo?.(app) !== false && (kind.name !== 'restart' || restartAfter < ticks);
    });
    return victims.length > 0 && named?.includes(kind.name) !== false
      ? { title, kind, victims }
      : [];
  });
  const kinds = new Map(possible.map(({ title }) => [title, [] as string[]]));
  const steps: FaultStep[] = [];
  // One fault can mask the bug that another exposes, so most runs have only some kinds.
  const choice = random.stream('search: app faults');
  const count = choice.integer(1, Math.max(1, possible.length));
  const [aim, faultsMax] =
    random.stream('search: app aim').below(3) === 0
      ? [aimAtLine, FAULTS_MAX.atLines]
      : [aimAtCall, FAULTS_MAX.atCalls];
  for (const { title, kind, victims } of someOf(choice, possible, count)) {
    const draw = random.stream(`search: ${title}`);
    for (let n = logUniform(draw, 1, faultsMax), i = 1; i <= n; i++) {
      const { address, firstTick, ticks, restartAfter } = oneOf(draw, victims);
      const action = kind.action(draw, ticks - 1);
      const openTicks = ticks - (kind.name === 'restart' ? restartAfter : (action.for ?? 0));
      const id = `${prefix}${title} ${i}`;
      steps.push({ id, ...action, apps: [address], ...aim(draw, firstTick, openTicks) });
      kinds.get(title)!.push(id);
    }
  }
  return { steps, kinds };
}

/**
 * Picks a call within `ticks` of a program's start. Counting from the start reaches the calls of a
 * short program. Starting later reaches those of a busy one.
 */
function aimAtCall(draw: Stream, firstTick: number, ticks: number) {
  const before = oneOf(draw, ['send', 'reply'] as const);
  const [delay, skip] =
    draw.below(2) === 0
      ? [0, logUniform(draw, 1, SKIPPED_MAX.fromStart + 1) - 1]
      : [draw.below(ticks), draw.integer(0, SKIPPED_MAX.later)];
  return { at: firstTick + delay, withinTicks: ticks - delay, skip, before };
}

/** Picks a line of the program instead, so that frequent polls cannot hide a rare call. */
function aimAtLine(draw: Stream, firstTick: number, ticks: number) {
  const before = oneOf(draw, ['send', 'reply'] as const);
  const skip = logUniform(draw, 1, SKIPPED_MAX.distinct + 1) - 1;
  return { at: firstTick, withinTicks: ticks, skip, distinct: true, before };
}
