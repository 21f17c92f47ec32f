/** `AssertionError`, and the messages that it generates. */

import { givenMessages } from '../failed-assertions';
import { invalidType } from '../node-errors';
import { lineDiff } from './line-diff';
import { showValue } from './show-value';

export interface Failure {
  readonly actual?: unknown;
  readonly expected?: unknown;
  readonly operator?: string;
  readonly message?: string | null | undefined;
}

/** The operators whose messages show a difference, even after a message of the program. */
const HEADINGS: Record<string, string | undefined> = {
  strictEqual: 'Expected values to be strictly equal:',
  deepStrictEqual: 'Expected values to be strictly deep-equal:',
  partialDeepStrictEqual: 'Expected values to be partially and strictly deep-equal:',
};
/** Two values fit on one line if they have at most this many characters, without their quotes. */
const SHORT_PAIR = 12;
const LINE_WIDTH = 80;
const VALUE_LENGTH_MAX = 512;

const isRecord = (value: unknown) => typeof value === 'object' && value !== null;

function difference({ actual, expected, operator = '', message }: Failure): string {
  const a = showValue(actual);
  const b = showValue(expected);
  const areObjects = isRecord(actual) && isRecord(expected);
  const areFunctions = typeof actual === 'function' && typeof expected === 'function';
  let heading = HEADINGS[operator]!;
  if (operator === 'strictEqual' && (areObjects || areFunctions))
    heading = 'Expected "actual" to be reference-equal to "expected":';
  const titled = (title: string, text: string) =>
    `${message === '' ? title : (message ?? title)}\n${text}`;
  if (areObjects || `${a}${b}`.includes('\n'))
    return a === b
      ? titled('Values have same structure but are not reference-equal:', `\n${a}\n`)
      : titled(heading, `+ actual - expected\n${lineDiff(a, b)}`);
  const quotes = 2 * [actual, expected].filter((each) => typeof each === 'string').length;
  if (a.length + b.length - quotes <= SHORT_PAIR && !(actual === 0 && expected === 0))
    return titled(heading, `\n${a} !== ${b}\n`);
  const column = a.split('').findIndex((character, index) => character !== b[index]);
  const hasPointer = column > 2 && a.length + b.length <= LINE_WIDTH;
  const pointer = hasPointer ? `  ${' '.repeat(column)}^\n` : '';
  return titled(heading, `+ actual - expected\n\n+ ${a}\n- ${b}\n${pointer}`);
}

function unwantedEquality({ actual, operator }: Failure): string {
  const text = showValue(actual);
  let claim = 'not to be strictly deep-equal to:';
  if (operator === 'notStrictEqual')
    claim =
      Object(actual) === actual
        ? 'not to be reference-equal to "expected":'
        : 'to be strictly unequal to:';
  const value = text.includes('\n')
    ? `\n\n${text}\n`
    : text.length > 5
      ? `\n\n${text}`
      : ` ${text}`;
  return `Expected "actual" ${claim}${value}`;
}

function messageOf(failure: Failure): string {
  const { actual, expected, operator = 'undefined', message } = failure;
  if (HEADINGS[operator]) return difference(failure);
  if (message !== undefined && message !== null) return message;
  if (/^not(Deep)?StrictEqual$/.test(operator)) return unwantedEquality(failure);
  const [a, b] = [actual, expected]
    .map((each) => showValue(each))
    .map((text) =>
      text.length > VALUE_LENGTH_MAX ? `${text.slice(0, VALUE_LENGTH_MAX - 3)}...` : text,
    );
  if (operator === 'deepEqual')
    return `Expected values to be loosely deep-equal:\n\n${a}\n\nshould loosely deep-equal\n\n${b}`;
  if (operator !== 'notDeepEqual') return `${a} ${operator} ${b}`;
  return a === b
    ? `Expected "actual" not to be loosely deep-equal to:\n\n${a}`
    : `Expected values not to be loosely deep-equal:\n\n${a}\n\nshould not loosely deep-equal\n\n${b}`;
}

export class AssertionError extends Error {
  declare readonly code: string;

  constructor(failure: Failure) {
    if (!isRecord(failure)) throw invalidType('options', 'object');
    super(messageOf(failure));
    const { actual, expected, operator, message } = failure;
    const fields = { code: 'ERR_ASSERTION', actual, expected, operator, diff: 'simple' };
    if (message) givenMessages.set(this, message);
    // Only the stack has the code after the name.
    const name = 'AssertionError [ERR_ASSERTION]';
    Object.defineProperty(this, 'name', { value: name, writable: true, configurable: true });
    Error.captureStackTrace(this, AssertionError);
    Reflect.get(this, 'stack');
    Object.assign(this, { name: 'AssertionError', generatedMessage: !message }, fields);
  }

  override toString(): string {
    return `${this.name} [${this.code}]: ${this.message}`;
  }
}
