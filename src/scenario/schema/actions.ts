/** Converts the action of a fault step between its file form and its `Scenario` form. */

import { formatChoices } from '../../common/join-with-and';
import type { Action } from '../model/fault-plan';
import { FAULT_NAMES, kindOf } from '../model/fault-traits';
import type { FaultSyntax } from './keys/fault-syntax';
import { FAULTS } from './keys/faults';
import type { TickFormatter } from './core/value-kind';
import { buildKeys, isShorthand, writeKeys } from './core/container-kinds';
import type { Path } from './core/tree';
import type { BuildContext } from './core/build-context';

type Fields = Readonly<Record<string, unknown>>;

/**
 * Converts the action of a parsed fault step to its `Scenario` form.
 * @param path the path of the step, not of the action
 */
export function buildAction(step: object, path: Path, setting: BuildContext): Action {
  const name = FAULT_NAMES.find((key) => key in step)!;
  const found = (step as Fields)[name] as object;
  const place = [...path, name];
  const { values } = setting;
  const { subject, subjectKey, options, changes, at }: FaultSyntax = FAULTS[name];
  const fields = isShorthand(found) ? {} : (found as Fields);
  if (at !== undefined && !('at' in step)) values.report(place, `needs \`at\`, ${at}`);
  if (changes?.some((key) => fields[key] !== undefined) === false) {
    values.warn(
      place,
      `has no effect without ${formatChoices(changes.map((key) => `\`${key}\``))}`,
    );
  }
  const isUnder = subjectKey !== undefined && !isShorthand(found);
  const built = isUnder
    ? subject.build(fields[subjectKey], setting, [...place, subjectKey])
    : subject.build(found, setting, place);
  return { [name]: built, ...buildKeys(options, fields, setting, place) } as unknown as Action;
}

export function writeAction(action: Action, inWords: TickFormatter): object {
  const name = kindOf(action);
  const { subject, subjectKey, options }: FaultSyntax = FAULTS[name];
  const written = subject.write((action as unknown as Fields)[name], inWords);
  const others = writeKeys(options, action, inWords);
  if (subjectKey !== undefined) return { [name]: { [subjectKey]: written, ...others } };
  return { [name]: options.length === 0 ? written : { ...(written as object), ...others } };
}
