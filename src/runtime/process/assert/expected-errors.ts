/** The assertions about what a function throws, or why a promise is rejected. */

import { isObject } from '../execution';
import { failure, invalidType } from '../node-errors';
import { AssertionError, type Failure } from './assertion-error';
import { isDeepEqual } from '../utilities/deep-equal';
import { showValue } from './show-value';

/** What the code under test has thrown, if anything. */
type Outcome = [error?: unknown];
type Validator = ((error: unknown) => unknown) & { prototype?: object };

const ACCEPTED = 'function or an instance of Error, RegExp, or Object';

function outcomeOf(work: unknown): Outcome {
  if (typeof work !== 'function') throw invalidType('fn', 'function');
  try {
    (work as () => void)();
    return [];
  } catch (error) {
    return [error];
  }
}

async function laterOutcomeOf(work: unknown): Promise<Outcome> {
  const result = (
    typeof work === 'function' ? (work as () => unknown)() : work
  ) as Promise<unknown>;
  const { then, catch: onError } = Object(result) as Record<string, unknown>;
  if (typeof then !== 'function' || typeof onError !== 'function') {
    if (result === work) throw invalidType('promiseFn', 'function or an instance of Promise');
    const message = 'Expected instance of Promise to be returned from the "promiseFn" function';
    throw failure('ERR_INVALID_RETURN_VALUE', message, TypeError);
  }
  try {
    await result;
    return [];
  } catch (error) {
    return [error];
  }
}

export const mismatchOf = (text: string, pattern: RegExp) =>
  `The input did not match the regular expression ${String(pattern)}. Input:\n\n${showValue(text)}\n`;

function objectionOfValidator(error: unknown, validate: Validator): string | undefined {
  if (validate.prototype !== undefined && error instanceof validate) return undefined;
  const { name } = validate;
  if (Object.prototype.isPrototypeOf.call(Error, validate)) {
    const start = `The error is expected to be an instance of "${name}". Received `;
    if (!(error instanceof Error)) return `${start}"${showValue(error)}"`;
    const type = error.constructor.name;
    const found =
      type === name ? 'an error with identical name but a different prototype.' : `"${type}"`;
    return start + found + (error.message && `\n\nError message:\n\n${error.message}`);
  }
  const result = validate.call({}, error);
  if (result === true) return undefined;
  const caught = error instanceof Error ? `\n\nCaught error:\n\n${String(error)}` : '';
  return `The ${name && `"${name}" `}validation function is expected to return "true". Received ${showValue(result)}${caught}`;
}

/** The message names this class. */
// eslint-disable-next-line @typescript-eslint/no-extraneous-class
const Fields = Object.defineProperty(class {}, 'name', { value: 'Comparison' });

function objectionOfFields(error: unknown, fields: object): string | undefined {
  const differenceOf = (actual: unknown, expected: unknown) =>
    new AssertionError({ actual, expected, operator: 'deepStrictEqual' }).message;
  if (!isObject(error)) return differenceOf(error, fields);
  const keys = [...Object.keys(fields), ...(fields instanceof Error ? ['name', 'message'] : [])];
  if (keys.length === 0) {
    const message = "The argument 'error' may not be an empty object. Received {}";
    throw failure('ERR_INVALID_ARG_VALUE', message, TypeError);
  }
  const actual = new Fields();
  const expected = new Fields();
  for (const key of keys) {
    const found: unknown = Reflect.get(error, key);
    const wanted: unknown = Reflect.get(fields, key);
    const isMatch = typeof found === 'string' && wanted instanceof RegExp && wanted.test(found);
    if (key in error) Reflect.set(actual, key, found);
    Reflect.set(expected, key, isMatch ? found : wanted);
  }
  return isDeepEqual(actual, expected, 'strict') ? undefined : differenceOf(actual, expected);
}

/** Returns why an error is not the expected one, unless it is. */
function objectionTo(error: unknown, expected: object): string | undefined {
  if (typeof expected === 'function') return objectionOfValidator(error, expected as Validator);
  if (!(expected instanceof RegExp)) return objectionOfFields(error, expected);
  return expected.test(String(error)) ? undefined : mismatchOf(String(error), expected);
}

/** Reads the optional arguments `error` and `message`. */
function expectationOf(
  args: unknown[],
): [expected: object | undefined, message: Failure['message']] {
  const [expected, message] = typeof args[0] === 'string' ? [undefined, args[0]] : args;
  const isAbsent = expected === undefined || expected === null;
  if (!isAbsent && !isObject(expected)) throw invalidType('error', ACCEPTED);
  return [expected ?? undefined, message as string | undefined];
}

const nounOf = (operator: string) => (/reject/i.test(operator) ? 'rejection' : 'exception');

function requireError(operator: string, outcome: Outcome, args: unknown[]): void {
  const [expected, given] = expectationOf(args);
  const [actual] = outcome;
  if (typeof args[0] === 'string' && args.length > 1) throw invalidType('error', ACCEPTED);
  if (outcome.length === 0) {
    const { name = '' } = Object(expected) as { name?: string };
    const message = `Missing expected ${nounOf(operator)}${name && ` (${name})`}${given ? `: ${given}` : '.'}`;
    throw new AssertionError({ expected, operator, message });
  }
  if (
    typeof args[0] === 'string' &&
    given === (isObject(actual) ? (actual as Error).message : actual)
  ) {
    const message = `The "error/message" argument is ambiguous. The error message "${args[0]}" is identical to the message.`;
    throw failure('ERR_AMBIGUOUS_ARGUMENT', message, TypeError);
  }
  const objection = expected && objectionTo(actual, expected);
  if (objection === undefined) return;
  const error = new AssertionError({ actual, expected, operator, message: given ?? objection });
  throw Object.assign(error, { generatedMessage: !given });
}

function requireNoError(operator: string, outcome: Outcome, args: unknown[]): void {
  if (outcome.length === 0) return;
  const [expected, given] = expectationOf(args);
  const [actual] = outcome;
  if (expected && objectionTo(actual, expected) !== undefined) throw actual;
  const text = String((Object(actual) as Partial<Error>).message);
  const message = `Got unwanted ${nounOf(operator)}${given ? `: ${given}` : '.'}\nActual message: "${text}"`;
  throw new AssertionError({ actual, expected, operator, message });
}

export const errorAssertions = {
  throws(work: unknown, ...args: unknown[]): void {
    requireError('throws', outcomeOf(work), args);
  },
  doesNotThrow(work: unknown, ...args: unknown[]): void {
    requireNoError('doesNotThrow', outcomeOf(work), args);
  },
  async rejects(work: unknown, ...args: unknown[]): Promise<void> {
    requireError('rejects', await laterOutcomeOf(work), args);
  },
  async doesNotReject(work: unknown, ...args: unknown[]): Promise<void> {
    requireNoError('doesNotReject', await laterOutcomeOf(work), args);
  },
  ifError(actual: unknown): void {
    if (actual === null || actual === undefined) return;
    const { message: text, constructor } = Object(actual) as Error;
    const shown = typeof text === 'string' ? text || constructor.name : showValue(actual);
    const message = `ifError got unwanted exception: ${shown}`;
    throw new AssertionError({ actual, expected: null, operator: 'ifError', message });
  },
};
