/** Tells from the error of a failed cas whether the register held another value. */

import { formatValue } from '../../analysis/linearizability/models/values';
import { isSameValue, valueKey } from '../../analysis/linearizability/value-key';
import { InputError } from '../../common/input-error';
import type { Call } from './calls';
import { isPair } from './file-models';

/** They match an error without its case and punctuation, so `:timed-out` is `timedout`. */
const CAUSES = {
  mismatch:
    /mismatch|(condition(al)?(check)?|compare|comparison|cas)fail|failedprecondition|not(match|equal)|(unexpected|wrong|bad)(value|version)/,
  missing: /notfound|notexist|nosuchkey|nonode|missingkey/,
  outage:
    /timeout|timedout|deadline|unavailable|connect|refused|leader|primary|quorum|overload|abort|crash/,
};

export function isFailedCas({ completion }: Call): boolean {
  return completion?.type === 'fail' && completion.f === 'cas';
}

/**
 * Whether a failed cas shows that the register did not hold the expected value.
 * @throws InputError if its error is unclear
 */
export function isMismatch({ invocation, completion, argument }: Call, initial: unknown): boolean {
  const { error, value } = completion!.fields;
  const own = isPair(value) && !isSameValue(value, invocation.fields['value']) ? value[1] : value;
  const reason = error ?? (typeof own === 'string' ? own : undefined);
  if (reason === undefined) return true;
  const text = (valueKey(reason) ?? '').toLowerCase().replace(/[^a-z]/g, '');
  const [cause, other] = Object.entries(CAUSES).flatMap(([name, words]) =>
    words.test(text) ? name : [],
  );
  if (cause === undefined || other !== undefined)
    throw new InputError(
      completion!.place,
      `the error ${formatValue(reason)} does not say whether the comparison failed; replace it with "mismatch" if it did, and otherwise with "unavailable"`,
    );
  // A missing key stands for the initial value.
  if (cause === 'missing') return !isPair(argument) || !isSameValue(argument[0], initial);
  return cause === 'mismatch';
}
