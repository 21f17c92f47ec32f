/**
 * The passes that remove nodes and reset settings. A weaker cluster can show the same symptom for
 * another reason: with a shorter timeout, requests fail without the slow disk. What gives this away
 * is that a step or setting which the failure needed has become unnecessary. A candidate therefore
 * counts only if it passes without each of them. Undoing the changes of a search needs no such test.
 */

import { minimize } from '../../common/delta-debugging';
import { allNodes } from '../../host/base/address';
import type { Task } from '../../run/task';
import { toFileObject } from '../../scenario/formats/yaml/write';
import type { Scenario } from '../../scenario/model/scenario';
import { type Path, type Settings, settingsOf } from './default-settings';
import { withNodes } from './remove-nodes';
import { type Trials, validated } from './trials';

export function* fewerNodes(trials: Trials): Task<void> {
  const { smallest: whole, written } = trials;
  let cause: Cause | undefined;
  yield* trials.search(
    () => minimize(allNodes(whole.cluster.nodes)),
    (nodes) => withNodes(whole, nodes),
    function* (nodes, candidate) {
      if (nodes.length >= written.cluster.nodes) return true;
      cause ??= new Cause(trials, whole, settingsOf(whole));
      const { explicit, without } = cause.settings;
      return yield* cause.isNeededIn(candidate, explicit, (kept) =>
        withNodes(without(kept), nodes),
      );
    },
  );
}

export function* fewerSettings(trials: Trials): Task<void> {
  const settings = settingsOf(trials.smallest);
  const { explicit, without } = settings;
  const cause = new Cause(trials, trials.smallest, settings);
  yield* trials.search(
    () => minimize(explicit),
    without,
    function* (kept, candidate) {
      const isWeaker = explicit.some((path) => !kept.includes(path) && cause.isOwn(path));
      return !isWeaker || (yield* cause.isNeededIn(candidate, kept, without));
    },
  );
}

interface Parts {
  /** Indexes into the fault steps. */
  readonly steps: readonly number[];
  readonly settings: readonly Path[];
}

/** The steps, and the settings of the user, without which a scenario passes. */
class Cause {
  private readonly own = new Map<Path, boolean>();
  /** Undefined until a candidate has failed, because finding them takes a run for each. */
  private needed: Parts | undefined;

  constructor(
    private readonly trials: Trials,
    private readonly whole: Scenario,
    readonly settings: Settings,
  ) {}

  /** Whether resetting a setting would give it another value than it has in the user's scenario. */
  isOwn(path: Path): boolean {
    // The options of single steps and operations say nothing about the cluster.
    if (path[0] === 'faults' || path[1] === 'operations') return false;
    if (!this.own.has(path)) {
      const reset = validated(() => this.wholeWithout(path));
      this.own.set(path, reset !== undefined && differAt(path, reset, this.trials.written));
    }
    return this.own.get(path)!;
  }

  /**
   * @param kept the settings of the candidate
   * @param withOnly builds the candidate with other settings
   */
  *isNeededIn(
    candidate: Scenario,
    kept: readonly Path[],
    withOnly: Settings['without'],
  ): Task<boolean> {
    const { steps, settings } = (this.needed ??= yield* this.findNeeded());
    if (!settings.every((path) => kept.includes(path))) return false;
    const controls = [
      ...steps.map((index) => () => withoutStep(candidate, index)),
      ...settings.map((path) => () => withOnly(kept.filter((each) => each !== path))),
    ];
    for (const control of controls) if ((yield* this.trials.fails(control)) === true) return false;
    return true;
  }

  private *findNeeded(): Task<Parts> {
    const { trials, whole } = this;
    const steps: number[] = [];
    const settings: Path[] = [];
    for (const index of whole.faults.keys())
      if ((yield* trials.fails(() => withoutStep(whole, index))) === false) steps.push(index);
    for (const path of this.settings.explicit.filter((each) => this.isOwn(each)))
      if ((yield* trials.fails(() => this.wholeWithout(path))) === false) settings.push(path);
    return { steps, settings };
  }

  private wholeWithout(path: Path): Scenario {
    return this.settings.without(this.settings.explicit.filter((each) => each !== path));
  }
}

function withoutStep(scenario: Scenario, index: number): Scenario {
  return { ...scenario, faults: scenario.faults.toSpliced(index, 1) };
}

function differAt(path: Path, ...scenarios: [Scenario, Scenario]): boolean {
  const [a, b] = scenarios.map((scenario) => {
    let value: unknown = toFileObject(scenario);
    for (const key of path) value = Reflect.get(Object(value) as object, key);
    return JSON.stringify(value);
  });
  return a !== b;
}
