/** `--only-steps` selects fault steps by their positions, because a search generates hundreds. */

import { InputError, quoteInput } from '../../../common/input-error';
import type { RemovableSteps } from '../../../explain/cause/removable-steps';
import type { StepSelection } from './request';

const FLAG = '--only-steps';
const NONE = 'none';

/** @param text such as `2,5-7` */
export function parseOnlySteps(text: string, steps: RemovableSteps): StepSelection {
  const count = steps.ids.length;
  const ranges = (text === NONE ? [] : text.split(',')).map((range) => {
    const [, first = NaN, last = first] = /^(\d+)(?:-(\d+))?$/.exec(range) ?? [];
    const [from, to] = [Number(first), Number(last)];
    if (from >= 1 && from <= to && to <= count) return { from, to };
    const expected = count === 0 ? '' : `positions from 1 to ${count}, such as 1,3-5, or `;
    throw new InputError(FLAG, `must be ${expected}${NONE}, got ${quoteInput(range)}`);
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
