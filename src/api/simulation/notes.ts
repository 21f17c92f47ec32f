/** The notes that a simulation prints. A test may run a scenario with many seeds, so each appears once. */

import { ineffectiveStepLines } from '../../analysis/summary/run-summary';
import type { Run } from '../../application/run';
import { escapeControlCharacters } from '../../common/input-error';
import { pluginPathsOf } from '../../scenario/builder/plugins';
import type { Scenario } from '../../scenario/model/scenario';
import { isScheduled } from '../../scenario/parts/schedule';

const warnedSubjects = new Set<string>();

export function noteUntriggeredSteps(written: Scenario, { seed, idleSteps }: Run): void {
  const { name, faults, schedule } = written;
  const isOwn = (id: string) => faults.some((step) => step.id === id);
  const steps = idleSteps.filter(
    ({ id, why, isUnfinished }) =>
      isUnfinished ??
      (isOwn(id) ? why === 'it never came to it' : schedule !== undefined && isScheduled({ id })),
  );
  if (steps.length === 0) return;
  const subject = JSON.stringify([name, faults, schedule, steps.some((step) => step.isUnfinished)]);
  if (warnedSubjects.has(subject)) return;
  warnedSubjects.add(subject);
  const lines = [`${name}, seed ${seed}:`, ...ineffectiveStepLines(steps)];
  console.warn(lines.map(escapeControlCharacters).join('\n'));
}

/** Each run has its own instance of a module, which would repeat the warnings of the first. */
export function warnOnce(scenario: Scenario, warning: Error): void {
  const paths = Object.values(pluginPathsOf(scenario)).join('');
  const subject = `${paths} ${warning.message.split(/[ []/)[0]!}`;
  if (paths !== '' && warnedSubjects.has(subject)) return;
  warnedSubjects.add(subject);
  console.warn(warning);
}
