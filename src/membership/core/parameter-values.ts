/** The file key, default and valid values of a declared parameter. */

import type { ErrorLocation } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { parseTime, TICKS_MAX } from '../../common/quantities';
import { requireInteger } from '../../common/validators';
import type { Parameter, ParameterValue } from './parameters';

/** Returns a parameter's key in scenario files, which drops the `Ticks` suffix. */
export function fileKeyOf(parameter: string): string {
  return parameter.replace(/Ticks$/, '');
}

/**
 * Returns the default value of a protocol parameter. Durations are returned in ticks: `inCourse` if
 * the parameter declares it, and otherwise `default` converted at 1 ms per tick.
 */
export function parameterDefault(parameter: Parameter): ParameterValue {
  if (parameter.kind !== 'time') return parameter.default;
  if (parameter.inCourse !== undefined) return parameter.inCourse;
  const time = parseTime(parameter.default);
  if (time === undefined) return NaN;
  return 'ticks' in time ? time.ticks : Math.ceil(time.micros / 1000);
}

/** @throws InputError if the value does not match the parameter's declaration */
export function requireParameter(place: ErrorLocation, value: unknown, declared: Parameter): void {
  switch (declared.kind) {
    case 'time':
      requireInteger(place, value as number, declared.min, TICKS_MAX);
      return;
    case 'count':
      requireInteger(place, value as number, declared.min, declared.max);
      return;
    case 'number': {
      const { min, max } = declared;
      if (Number.isFinite(value) && Number(value) >= min && Number(value) <= max) return;
      throw new InputError(
        place,
        `cannot be ${String(value)}: expected a number from ${min} to ${max}`,
      );
    }
    case 'flag':
      if (typeof value === 'boolean') return;
      throw new InputError(place, `cannot be ${String(value)}: expected true or false`);
    case 'word': {
      const { words, countMax } = declared;
      if (words.includes(value as string)) return;
      if (countMax !== undefined && typeof value === 'number') {
        requireInteger(place, value, 1, countMax);
        return;
      }
      const allowed = countMax === undefined ? words : [...words, 'an integer'];
      throw new InputError(place, `cannot be ${String(value)}: expected ${allowed.join(' or ')}`);
    }
  }
}
