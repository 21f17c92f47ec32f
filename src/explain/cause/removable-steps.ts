/** Decides which fault steps a rerun can leave out, and what it runs without them. */

import type { RunRecord } from '../../history/run';
import { replayScenario } from '../../history/replay-scenario';
import { targetsOf, type FaultStep, type ResolvedFault } from '../../scenario/model/fault-plan';
import { hasEffect } from '../../scenario/model/fault-traits';
import type { Scenario } from '../../scenario/model/scenario';
import { isGenerated, withoutRepetition } from '../../scenario/model/step-ids';
import { hasPrograms } from '../../scenario/model/under-test';

const ENDING = / (heal|resume|restart|ends?)$/;
const DRAWS = ['draw', 'random', 'replicas'];
const DEVICE_SETTINGS = [
  ...['slowTicks', 'slowSyncTicks', 'stallTicks', 'fails', 'full', 'rot'],
  ...['driftPpm', 'stepTicks'],
];

export class RemovableSteps {
  /** The IDs of the steps, in the order of the scenario. */
  readonly ids: readonly string[];
  /** Whether the scenario also has a step that the failed assertion is about. */
  readonly hasPremise: boolean;
  private readonly scenario: Scenario;
  private readonly names: ReadonlySet<string>;
  /** What the run executed for each step. */
  private readonly plan: ReadonlyMap<string, readonly ResolvedFault[]>;

  constructor(
    private readonly run: RunRecord,
    isPremise: (step: FaultStep) => boolean = () => false,
  ) {
    // The faults of a course scenario become steps only in a replay.
    this.scenario = 'course' in run.scenario.workload ? replayScenario(run) : run.scenario;
    const { faults } = this.scenario;
    this.names = new Set(faults.map(({ id }) => id));
    this.plan = Map.groupBy(run.plan.faults, (step) => this.ownerOf(step));
    const own = stepsThatBeginFaults(faults);
    this.ids = own.filter((step) => !isPremise(step)).map(({ id }) => id);
    this.hasPremise = this.ids.length < own.length;
  }

  /** Returns the steps with these IDs, as the scenario has them. */
  written(ids: readonly string[]): FaultStep[] {
    return this.scenario.faults.filter(({ id }) => ids.includes(id));
  }

  only(ids: readonly string[]): Scenario {
    return this.without(this.ids.filter((id) => !ids.includes(id)));
  }

  without(ids: readonly string[]): Scenario {
    const { scenario } = this;
    const faults = this.pinned().flatMap((step): FaultStep[] => {
      if (!ids.includes(this.ownerOf(step))) return [step];
      // A node that lost its disk as it started must still start.
      if ('start' in step && ids.includes(step.id)) return [{ ...step, wipe: false }];
      // A production node would add itself if no step named it.
      if ('addOwner' in step && step.spare !== false)
        return [{ id: step.id, at: scenario.durationTicks, addOwner: step.addOwner }];
      return [];
    });
    return { ...scenario, faults };
  }

  /**
   * Returns what the run executed for some steps, with their repetitions and their ends.
   * @param plan all that it executed, or that a rerun did
   */
  executed(ids: readonly string[], plan = this.run.plan.faults): ResolvedFault[] {
    return plan.filter((step) => ids.includes(this.ownerOf(step)));
  }

  /** Returns the user's steps that supply data, requests or owners, in the order in which they began. */
  setupAmong(ids: readonly string[]): string[] {
    const isSetup = (step: FaultStep) =>
      hasEffect(step, 'data', 'ring') || 'act' in step || 'burst' in step;
    return this.written(ids)
      .filter((step) => isSetup(step) && !isGenerated(step.id) && this.plan.has(step.id))
      .map(({ id }) => id)
      .sort((a, b) => this.startOf(a)! - this.startOf(b)!);
  }

  /** Returns the tick at which a step began, or undefined if it never did. */
  startOf(id: string): number | undefined {
    return this.plan.get(id)?.[0]?.at;
  }

  /** Returns the steps that executed something other than the given steps of the plan. */
  except(executed: ReadonlySet<string>): string[] {
    return this.ids.filter((id) => this.executed([id]).some((step) => !executed.has(step.id)));
  }

  /**
   * Replaces a step with what it executed if it would do something else once an earlier step is gone:
   * if it draws its nodes, or if a search has aimed it at an event. The steps of programs stay as
   * written, as they do in a replay.
   */
  private pinned(): readonly FaultStep[] {
    const { faults } = this.scenario;
    if (hasPrograms(this.scenario)) return faults;
    const varies = (step: FaultStep) =>
      ('when' in step && isGenerated(step.id)) ||
      targetsOf(step).some((target) => DRAWS.some((kind) => kind in target));
    const owners = new Set(faults.filter(varies).map((step) => this.ownerOf(step)));
    return faults.flatMap((step): FaultStep[] => {
      if (!owners.has(this.ownerOf(step))) return [step];
      return (this.plan.get(step.id) ?? []).map(({ rule: _rule, ...executed }) => executed);
    });
  }

  private ownerOf(step: FaultStep): string {
    return ownerOf(step, this.names);
  }
}

/** Omits the steps that only end, repeat or prepare for others. */
export function stepsThatBeginFaults(steps: readonly FaultStep[]): FaultStep[] {
  const names = new Set(steps.map(({ id }) => id));
  return steps.filter((step) => !isRecovery(step) && ownerOf(step, names) === step.id);
}

/** Returns the ID of the step that this one repeats or ends, or else its own. */
function ownerOf(step: FaultStep, names: ReadonlySet<string>): string {
  // A search ends the jump of a clock with the opposite jump.
  const isEnd = 'start' in step || 'clock' in step || isRecovery(step);
  let id = isEnd ? step.id.replace(ENDING, '') : step.id;
  while (!names.has(id) && withoutRepetition(id) !== id) id = withoutRepetition(id);
  return names.has(id) ? id : step.id;
}

/**
 * Whether a step only ends faults or prepares for them. Reruns keep such a step, because leaving it
 * out would add a fault that the run did not have, such as a crash that never ends.
 */
function isRecovery(step: FaultStep): boolean {
  if ('start' in step) return step.wipe !== true;
  if ('link' in step) return !Object.values(step.link).some(Boolean);
  if (hasEffect(step, 'device'))
    return !Object.entries(step).some(
      ([name, value]: [string, unknown]) =>
        DEVICE_SETTINGS.includes(name) && Boolean(Array.isArray(value) ? value.length : value),
    );
  return hasEffect(step, 'heal', 'resume') || 'backup' in step || 'repair' in step;
}
