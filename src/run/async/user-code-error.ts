/** Reports an exception from a plug-in with its locations in the user's files. */

import { escapeControlCharacters, InputError } from '../../common/input-error';
import { mapStack } from '../../common/source-maps';
import { OWN_DIRECTORY } from '../../common/bundle';
import { LeakError } from '../../simulation/leak-guard';
import { TimeLimitError } from '../../simulation/time-limit';

/** Captures the file name and position of a stack frame. The name may contain spaces. */
const FRAME_PLACE = /^at (?:.*[/\\]|.*? \()?(.+:\d+:\d+)\)?$/;

/** An error in a plug-in. If the user's code made nested calls, a stack trace follows the message. */
export class UserCodeError extends InputError {
  /** The innermost stack frame in the user's files; undefined if the user's code did not throw. */
  readonly frame: string | undefined;

  /** @param thrown what the user's code threw */
  constructor(
    origin: string,
    problem: string,
    thrown: unknown,
    readonly isTimeout = false,
  ) {
    super(origin, problem);
    this.cause = thrown;
    const frames = thrown instanceof Error ? userFrames(thrown) : [];
    this.frame = frames[0];
    if (frames.length < 2) return;
    this.message += frames.map((frame) => `\n    ${escapeControlCharacters(frame)}`).join('');
  }
}

/**
 * Formats a thrown value with its source location: `TypeError: x is not a function (mine.js:12:5)`.
 */
export function formatThrown(thrown: unknown): string {
  if (!(thrown instanceof Error)) return `threw ${String(thrown)}`;
  const { name, message } = thrown;
  // These messages are complete without an error name or a location.
  const saysAll = thrown instanceof LeakError || thrown instanceof TimeLimitError;
  return withoutLoadNumber(saysAll ? message : `${name}: ${message}${findSourceLocation(thrown)}`);
}

export function findSourceLocation(error: Error): string {
  const [, place] = FRAME_PLACE.exec(userFrames(error)[0] ?? '') ?? [];
  return place === undefined ? '' : ` (${place})`;
}

/**
 * Returns the stack frames that are in neither ringsim nor Node.js. Frames in npm packages are
 * omitted too, unless the plug-in itself is in one.
 */
function userFrames({ stack = '' }: Error): string[] {
  const frames = mapStack(stack)
    .split('\n')
    .filter((line) => /^\s+at .*:\d+:\d+\)?$/.test(line));
  const isOwn = (frame: string) =>
    frame.includes(OWN_DIRECTORY) || /node:|evalmachine|ringsim-program:/.test(frame);
  const others = frames.filter((frame) => !isOwn(frame));
  const local = others.filter((frame) => !frame.includes('node_modules'));
  return (local.length > 0 ? local : others).map((frame) => withoutLoadNumber(frame.trim()));
}

/** Removes the URL fragment that `importModule` adds to ES modules. */
function withoutLoadNumber(text: string): string {
  return text.replace(/#load\d+(?=:\d)/, '');
}
