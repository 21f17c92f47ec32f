import { type ErrorLocation, type FieldLocation, toFieldLocation } from './field-location';

/**
 * Escapes control characters, line separators and bidirectional marks, so that text is safe to
 * print.
 */
export function escapeControlCharacters(text: string): string {
  // Fast path for printable ASCII.
  if (/^[ -~]*$/.test(text)) return text;
  return text.replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, escapeCodeUnit);
}

/** Writes one UTF-16 code unit as `\uXXXX`. */
export function escapeCodeUnit(unit: string): string {
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

/** An error in user input. It is reported as a single line, without a stack trace. */
export class InputError extends Error {
  override readonly name = 'InputError';

  /** Where the error is: a flag, a field, a file, or `file:line:column` (both 1-based). */
  readonly place: string;
  /** The message without its location. */
  readonly problem: string;
  /** @internal Where the error is, as a path of keys and list indexes in addition to the text. */
  readonly location: FieldLocation;

  /** Creates an error with the message `place: problem`. */
  constructor(place: string, problem: string);
  /** @internal */
  // eslint-disable-next-line @typescript-eslint/unified-signatures -- only the first overload is public
  constructor(place: ErrorLocation, problem: string);
  constructor(place: ErrorLocation, problem: string) {
    const location = toFieldLocation(place);
    super(escapeControlCharacters(`${location.text}: ${problem}`));
    this.place = location.text;
    this.problem = problem;
    this.location = location;
  }
}

/** Maximum number of characters of user input to quote in a message. */
const SHOWN_MAX = 40;

export function truncateInput(word: string): string {
  return word.length > SHOWN_MAX ? `${word.slice(0, SHOWN_MAX)}...` : word;
}

/** Several input errors, one per line of the message. */
export class InputErrors extends InputError {
  /** @param lines messages in the form `file:line:column: problem` */
  constructor(lines: readonly string[]) {
    super('', '');
    this.message = lines.map(escapeControlCharacters).join('\n');
  }
}

/** Truncates and quotes user input for an error message. */
export function quoteInput(word: string): string {
  return JSON.stringify(truncateInput(word));
}
