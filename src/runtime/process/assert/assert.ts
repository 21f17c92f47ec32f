/**
 * The module `assert`.
 *
 * Unlike in Node.js, the message that `ok` generates shows the value, and not the source code.
 */

import { partialApi } from '../complete-api';
import { failure, invalidType } from '../node-errors';
import { format } from '../utilities/util';
import { AssertionError, type Failure } from './assertion-error';
import { isDeepEqual, type Mode } from '../utilities/deep-equal';
import { errorAssertions, mismatchOf } from './expected-errors';
import { showValue } from './show-value';

type Test = (actual: unknown, expected: unknown) => boolean;

/** Reads the last arguments of an assertion: a format and its values, a function, or an error. */
function messageOf(
  [given, ...values]: unknown[],
  { actual, expected }: Failure,
): string | undefined {
  if (typeof given === 'string') return format(given, ...values);
  if (typeof given !== 'function' && !(given instanceof Error))
    throw invalidType('message', 'string or function');
  if (values.length > 0) {
    const message = 'The "message" argument is ambiguous. Its trailing arguments would be ignored.';
    throw failure('ERR_AMBIGUOUS_ARGUMENT', message, TypeError);
  }
  if (given instanceof Error) throw given;
  try {
    const text = (given as (...args: unknown[]) => unknown)(actual, expected);
    return typeof text === 'string' ? text : undefined;
  } catch {
    return undefined;
  }
}

/** @param details a message in these is a generated one */
function fail(details: Failure, args: unknown[]): never {
  const message = args.length > 0 ? messageOf(args, details) : details.message;
  const error = new AssertionError({ ...details, message });
  throw args.length > 0 ? error : Object.assign(error, { generatedMessage: true });
}

function ok(...args: unknown[]): void {
  const [actual, ...rest] = args;
  if (actual) return;
  const message = args.length === 0 ? 'No value argument passed to `assert.ok()`' : undefined;
  const isGiven = rest[0] !== undefined && rest[0] !== null;
  fail({ actual, expected: true, operator: '==', message }, isGiven ? rest : []);
}

const comparing =
  (operator: string, holds: Test, wanted = true) =>
  (...args: unknown[]): void => {
    const [actual, expected, ...rest] = args;
    const message = 'The "actual" and "expected" arguments must be specified';
    if (args.length < 2) throw failure('ERR_MISSING_ARGS', message, TypeError);
    if (holds(actual, expected) !== wanted) fail({ actual, expected, operator }, rest);
  };

const matching =
  (operator: string, wanted: boolean) =>
  (actual: unknown, expected: unknown, ...rest: unknown[]): void => {
    if (!(expected instanceof RegExp)) throw invalidType('regexp', 'RegExp');
    if (typeof actual === 'string' && expected.test(actual) === wanted) return;
    let message = `The "string" argument must be of type string. Received type ${typeof actual} (${showValue(actual)})`;
    if (typeof actual === 'string')
      message = mismatchOf(actual, expected).replace(
        'did not',
        wanted ? '$&' : 'was expected to not',
      );
    fail({ actual, expected, operator, message }, rest[0] ? rest : []);
  };

const isLooselyEqual: Test = (a, b) => a == b || Object.is(a, b);
const deeply =
  (mode: Mode): Test =>
  (a, b) =>
    isDeepEqual(a, b, mode);

const members = {
  AssertionError,
  ok,
  fail(message?: Error | string): never {
    if (message instanceof Error) throw message;
    const error = new AssertionError({ operator: 'fail', message: message ?? 'Failed' });
    throw Object.assign(error, { generatedMessage: !message });
  },
  equal: comparing('==', isLooselyEqual),
  notEqual: comparing('!=', isLooselyEqual, false),
  strictEqual: comparing('strictEqual', Object.is),
  notStrictEqual: comparing('notStrictEqual', Object.is, false),
  deepEqual: comparing('deepEqual', deeply('loose')),
  notDeepEqual: comparing('notDeepEqual', deeply('loose'), false),
  deepStrictEqual: comparing('deepStrictEqual', deeply('strict')),
  notDeepStrictEqual: comparing('notDeepStrictEqual', deeply('strict'), false),
  partialDeepStrictEqual: comparing('partialDeepStrictEqual', deeply('partial')),
  match: matching('match', true),
  doesNotMatch: matching('doesNotMatch', false),
  ...errorAssertions,
};

const strict = Object.assign(ok.bind(undefined), members, {
  equal: members.strictEqual,
  notEqual: members.notStrictEqual,
  deepEqual: members.deepStrictEqual,
  notDeepEqual: members.notDeepStrictEqual,
});

export const assert = partialApi('assert', Object.assign(ok.bind(undefined), members, { strict }));
partialApi('assert/strict', Object.assign(strict, { strict }));
