/** Formats the reproducer with which the report of a search ends. */

import { escapeControlCharacters } from '../common/input-error';
import type { NeededFaults } from '../search/shrink/needed-faults';
import type { Reproducer } from './reproducer';

/** A scenario with more lines than this is not printed. */
export const SHOWN_MAX = 60;

export function reproducerLines(reproducer: Reproducer, { isShrunk = true } = {}): string[] {
  const { file, scenario, isMinimal, cause, view, notes, faults } = reproducer;
  const yaml = scenario.trimEnd().split('\n');
  const isShown = yaml.length <= SHOWN_MAX || file === undefined;
  const title = isMinimal ? 'Minimal' : isShrunk ? 'Partly shrunk' : 'Original';
  const end = [...notes, ...(view === undefined ? [] : [`View: ${view}`])];
  // A plug-in's story has the steps of the scenario.
  if (faults !== undefined && file !== undefined)
    return [
      ...(isShrunk && cause.length > 0 ? ['After shrinking:'] : []),
      ...cause,
      '',
      `${title} scenario, saved as ${file}`,
      ...end,
    ].map(escapeControlCharacters);
  return [
    ...(cause.length === 0 ? [] : [...(isShrunk ? ['After shrinking:'] : []), ...cause, '']),
    `${title} scenario${file === undefined ? '' : `, saved as ${file}`}:`,
    ...(isShown ? yaml : [`(${yaml.length} lines)`]).map((line) => `  ${line}`),
    '',
    ...end,
  ].map(escapeControlCharacters);
}

/** Another schedule may show the same bug with other faults, so the sentence names its run. */
export function describeNeeded({ faults = [], untestedFaults = [] }: Partial<NeededFaults>) {
  const needed = `Faults needed in the shrunk run: ${faults.join(', ') || 'none'}.`;
  if (untestedFaults.length === 0) return needed;
  const untested = `Faults not yet ruled out: ${untestedFaults.join(', ')}.`;
  return faults.length === 0 ? untested : `${needed} ${untested}`;
}
