/** The warnings that a simulation prints. A test may run a scenario with many seeds, so each appears once. */

import { pluginPathsOf } from '../../scenario/builder/plugins';
import type { Scenario } from '../../scenario/model/scenario';

const warnedSubjects = new Set<string>();

/** Each run has its own instance of a module, which would repeat the warnings of the first. */
export function warnOnce(scenario: Scenario, warning: Error): void {
  const paths = Object.values(pluginPathsOf(scenario)).join('');
  const subject = `${paths} ${warning.message.split(/[ []/)[0]!}`;
  if (paths !== '' && warnedSubjects.has(subject)) return;
  warnedSubjects.add(subject);
  console.warn(warning);
}
