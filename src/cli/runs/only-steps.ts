/** `--only-steps` selects fault steps by their positions, because a search generates hundreds. */

import { InputError, quoteInput } from '../../common/input-error';
import { RemovableSteps } from '../../explain/cause/removable-steps';
import type { Ids } from '../../explain/cause/reruns';
import { wholeRun } from '../../run/sources/source';
import { muted } from '../../run/task';
import type { SeededScenario } from '../../scenario/model/seeding';
import { textFlag } from '../flags/flag-types';
import { driveCommand, withProgress } from './drive-command';

const FLAG = '--only-steps';
const NONE = 'none';

export const ONLY_STEPS_FLAG = textFlag(
  'Keep only the fault steps at these positions, such as 2,5-7, or none',
);

export interface StepSelection {
  readonly steps: RemovableSteps;
  readonly ids: Ids;
}

/** Runs the scenario once, because the steps that stay must do what they did in the whole run. */
export async function withOnlySteps(
  whole: SeededScenario,
  text: string | undefined,
): Promise<{ readonly seeded: SeededScenario; readonly only?: StepSelection }> {
  if (text === undefined) return { seeded: whole };
  const { run } = await driveCommand(muted(withProgress(whole, () => undefined)(wholeRun())));
  const only = parseOnlySteps(text, new RemovableSteps(run));
  return { seeded: { scenario: only.steps.only(only.ids), seed: whole.seed }, only };
}

/** @param text such as `2,5-7` */
function parseOnlySteps(text: string, steps: RemovableSteps): StepSelection {
  const count = steps.ids.length;
  const ranges = (text === NONE ? [] : text.split(',')).map((range) => {
    const [, first = NaN, last = first] = /^(\d+)(?:-(\d+))?$/.exec(range) ?? [];
    const from = Number(first);
    const to = Number(last);
    if (from >= 1 && from <= to && to <= count) return { from, to };
    const expected = count === 0 ? '' : `positions from 1 to ${count}, such as 1,3-5, or `;
    throw new InputError(FLAG, `must be ${expected}${NONE}, got ${quoteInput(text)}`);
  });
  const ids = steps.ids.filter((_, i) => ranges.some(({ from, to }) => from <= i + 1 && i < to));
  return { steps, ids };
}

/** Returns the flag with a space in front, or an empty string. */
export function formatOnlySteps(only: StepSelection | undefined): string {
  if (only === undefined) return '';
  const isKept = only.steps.ids.map((id) => only.ids.includes(id));
  const ranges = isKept.flatMap((kept, i) => {
    if (!kept || isKept[i - 1] === true) return [];
    const last = [...isKept, false].indexOf(false, i);
    return last === i + 1 ? String(last) : `${i + 1}-${last}`;
  });
  return ` ${FLAG} ${ranges.join(',') || NONE}`;
}
