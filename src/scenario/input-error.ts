import { type ErrorLocation, type FieldLocation, toFieldLocation } from './field-location';

/** What moves a cursor, breaks a line or turns its direction, spelled out. */
export function onOneLine(text: string): string {
  // Nearly all text is plain, which is told in a fraction of the time.
  if (/^[ -~]*$/.test(text)) return text;
  return text.replace(
    /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** What is wrong with something a person gave us: one line, no stack. */
export class InputError extends Error {
  override readonly name = 'InputError';

  /** Where the error is: a flag, a field, a file, or `file:line:column` (both 1-based). */
  readonly place: string;
  /** The message without its location. */
  readonly problem: string;
  /** @internal The structured form of `place`. */
  readonly location: FieldLocation;

  /** Creates an error with the message `place: problem`. */
  constructor(place: string, problem: string);
  /** @internal */
  // eslint-disable-next-line @typescript-eslint/unified-signatures -- only the first overload is public
  constructor(place: ErrorLocation, problem: string);
  constructor(place: ErrorLocation, problem: string) {
    const location = toFieldLocation(place);
    super(onOneLine(`${location.text}: ${problem}`));
    this.place = location.text;
    this.problem = problem;
    this.location = location;
  }
}

/** Characters of a person's word that a message shows. */
const SHOWN_MAX = 40;

export function shortened(word: string): string {
  return word.length > SHOWN_MAX ? `${word.slice(0, SHOWN_MAX)}...` : word;
}

/** Several things that are wrong with what a person gave us: a line each. */
export class InputErrors extends InputError {
  /** @param lines in the form of an InputError: `file:line:column: what is wrong` */
  constructor(lines: readonly string[]) {
    super('', '');
    this.message = lines.map(onOneLine).join('\n');
  }
}

/** A word from a file as it is shown in a message: short. */
export function shown(word: string): string {
  return JSON.stringify(shortened(word));
}

/** `a, b or c` */
export function choiceOf(words: readonly unknown[]): string {
  const last = words.slice(-1).join('');
  return words.length < 2 ? last : `${words.slice(0, -1).join(', ')} or ${last}`;
}
