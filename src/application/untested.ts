/** Finds what a scenario asks for, but a run has not tested: the subjects of the check `coverage`. */

import { describeIdleReason } from '../analysis/summary/run-summary';
import type { PropertyKind } from '../plugins/running/blind-properties';
import { hasEffect } from '../scenario/model/fault-traits';
import { requiresCoverage, type Scenario } from '../scenario/model/scenario';
import { isGenerated, withoutRepetition } from '../scenario/model/step-ids';
import { stepId } from '../scenario/sections/schedule';
import type { Application } from './application';

/** A fault step that had no effect, or a property that read only missing fields. */
export interface Untested {
  readonly kind: 'idleStep' | 'blindProperty';
  /** Identifies it across seeds. For a property, this is also the reason. */
  readonly subject: string;
  readonly reason: string;
}

/**
 * @param written the scenario before a search changed it
 * @param isSearch whether `sometimes` properties count
 */
export function untestedOf(
  application: Application,
  written = application.scenario,
  isSearch = false,
): Untested[] {
  if (!requiresCoverage(written)) return [];
  const counts = (kind: PropertyKind) =>
    kind === 'sometimes' ? isSearch : written.expect.some(({ check }) => check === kind);
  const blind = (application.monitors?.all ?? [])
    .flatMap((monitor) => monitor.blind!.found())
    .filter(({ kind }) => counts(kind))
    .map(({ name, path }): Untested => {
      const reason = `the property ${name} read ${describeMissing(path)}`;
      return { kind: 'blindProperty', subject: reason, reason };
    });
  const idle = Array.from(idleStepsOf(application, written), ([subject, why]): Untested => {
    const reason = `${describeIdleStep(subject)} (${describeIdleReason(why)}); correct or remove it`;
    return { kind: 'idleStep', subject, reason };
  });
  return [...idle, ...blind];
}

export function describeIdleStep(id: string): string {
  return `the step ${JSON.stringify(id)} had no effect`;
}

/** Keeps what each of several runs has left untested. */
export function untestedInAll([
  first = [],
  ...others
]: readonly (readonly Untested[])[]): Untested[] {
  return first.filter(({ subject }) =>
    others.every((run) => run.some((each) => each.subject === subject)),
  );
}

function describeMissing(path: string | undefined): string {
  if (path === undefined)
    return 'no field; its first argument is a Map of the results of inspect()';
  if (path === '') return 'only undefined states; return the state from inspect()';
  return `only fields that no node has, such as \`${path}\`; correct the name, or return that field from inspect()`;
}

/** Returns the reason for each idle step. The steps that clients inject count together by name. */
function idleStepsOf(application: Application, written: Scenario): Map<string, string> {
  const { scenario, apps, monitors } = application;
  const reasons = new Map<string, string>();
  for (const { id, why, isUnfinished } of application.idleSteps())
    if (!isUnfinished && why !== 'it would break an assumption') reasons.set(id, why);
  const kept = new Set(scenario.faults.map(({ id }) => id));
  for (const { id } of written.faults) if (!kept.has(id)) reasons.set(id, 'left out');
  const hasSkipped = (monitors?.skipped.size ?? 0) > 0;
  const steps = written.faults.filter((step) => {
    // An assumption may have skipped the fault that the step would end.
    if (hasSkipped && hasEffect(step, 'up', 'resume', 'heal')) return false;
    // `describeUnfiredLines` judges a step with a line.
    return !isGenerated(step.id) && !('interrupt' in step && step.line !== undefined);
  });
  const scheduled = (written.schedule?.steps ?? []).map((_, i) => stepId(i));
  const groups = Map.groupBy(apps?.injected.ids ?? [], withoutRepetition);
  for (const id of [...steps.map((step) => step.id), ...scheduled]) groups.set(id, [id]);
  const idle = [...groups].filter(([, ids]) => ids.every((id) => reasons.has(id)));
  return new Map(idle.map(([name, [id]]) => [name, reasons.get(id!)!]));
}
