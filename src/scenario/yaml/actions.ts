/** Converts the action of a fault step between its file form and its `Scenario` form. */

import { choiceOf } from '../input-error';
import type { Action } from '../fault-plan';
import type { Fault } from '../keys/step-form';
import { FAULTS } from '../keys/faults';
import type { InWords } from '../keys/kind';
import { buildKeys, isShort, writeKeys } from '../keys/map';
import type { Path } from './tree';
import type { Setting } from './setting';

type FaultName = keyof typeof FAULTS;
type Fields = Readonly<Record<string, unknown>>;

export const FAULT_NAMES = Object.keys(FAULTS) as readonly FaultName[];

/** @param path the path of the step, not of the action */
export function buildAction(step: object, path: Path, setting: Setting): Action {
  const name = FAULT_NAMES.find((key) => key in step)!;
  const found = (step as Fields)[name] as object | undefined;
  const place = [...path, name];
  const { values } = setting;
  if (found === undefined) {
    values.report(place, 'has no value');
    return { heal: '' };
  }
  const { struck, under, more, changes, at }: Fault = FAULTS[name];
  const fields = isShort(found) ? {} : (found as Fields);
  if (at !== undefined && !('at' in step)) values.report(place, `needs \`at\`, ${at}`);
  if (changes?.some((key) => fields[key] !== undefined) === false) {
    values.doubt(place, `has no effect without ${choiceOf(changes.map((key) => `\`${key}\``))}`);
  }
  const isUnder = under !== undefined && !isShort(found);
  const built = isUnder
    ? struck.build(fields[under], setting, [...place, under])
    : struck.build(found, setting, place);
  return { [name]: built, ...buildKeys(more, fields, setting, place) } as unknown as Action;
}

export function writeAction(action: Action, inWords: InWords): object {
  const name = FAULT_NAMES.find((key) => key in action)!;
  const { struck, under, more }: Fault = FAULTS[name];
  const written = struck.write((action as unknown as Fields)[name], inWords);
  const others = writeKeys(more, action, inWords);
  if (under !== undefined) return { [name]: { [under]: written, ...others } };
  return { [name]: more.length === 0 ? written : { ...(written as object), ...others } };
}
