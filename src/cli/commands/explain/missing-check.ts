import { InputError } from '../../../common/input-error';
import { suggestName } from '../../../common/nearest-word';
import { CHECK_TRAITS } from '../../../scenario/model/check-traits';

/** The error for a `--check` that is not among the names of a run's checks. */
export function missingCheckError(name: string, names: readonly string[]): InputError {
  const quoted = JSON.stringify(name);
  return new InputError(
    '--check',
    Object.hasOwn(CHECK_TRAITS, name)
      ? `this run does not have the check ${quoted}; list it under expect in the scenario`
      : `unknown check ${quoted}, ${suggestName(name, names)}`,
  );
}
