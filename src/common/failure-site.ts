/** Source locations that identify a failure on any machine and in any working directory. */

import { mapStack } from './source-maps';

/** Callers distinguish the assertions that share a helper. More would split a bug into many. */
const FRAMES_MAX = 3;
const STACK_DEPTH = 16;
const V8_FRAME = /^ +at (?:.*? \((.+:\d+:\d+)\)|(.+:\d+:\d+))$/gm;
const FIREFOX_FRAME = /^.*?@(.+:\d+:\d+)$/gm;

/** Formats locations, innermost first, as in `assert.js:3 < audit.js:12`. */
export function siteOf(locations: readonly string[]): string {
  const innermost = locations.slice(0, FRAMES_MAX);
  return innermost.map((location) => location.replace(/.*[/\\]/, '')).join(' < ');
}

/**
 * Returns the site in the user's files at which an error was thrown. If the stack has none, the
 * site is in ringsim or a package, and has columns because that code may be minified.
 */
export function siteOfStack(stack: string): string {
  const { frames, users } = framesOf(stack);
  return siteOf(users.length > 0 ? users.map((frame) => frame.replace(/:\d+$/, '')) : frames);
}

/** Returns the innermost line of the user's files in the stack of an error. */
export function sourceOfError(thrown: unknown) {
  return sourceOf(framesOf((Object(thrown) as Error).stack ?? '').users[0]);
}

/** Returns the innermost line of the user's files that is running now. */
export function sourceOfCaller() {
  return sourceOf(usersOf(locationsIn(new Error().stack ?? ''))[0]);
}

/** Returns the lines of the user's files that led to the running call, back to the handler that ringsim called. */
export function stackOfCaller() {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = STACK_DEPTH;
  const frames = locationsIn(new Error().stack ?? '');
  Error.stackTraceLimit = stackTraceLimit;
  const users = usersOf(frames);
  const first = frames.indexOf(users[0] ?? '');
  return users
    .filter((frame, i) => frames[first + i] === frame)
    .flatMap((frame) => sourceOf(frame) ?? []);
}

/** Returns the site in the user's files of a call, which may still be running. Empty if it has none. */
export function siteOfTrace({ stack = '' }: Error): string {
  const users = usersOf(locationsIn(stack), locationsIn(new Error().stack ?? '')[0]);
  return siteOf(users.map((frame) => frame.replace(/:\d+$/, '')));
}

function sourceOf(frame = ''): { file: string; line: number } | undefined {
  const [, file, line] = /^(.+):(\d+):\d+$/.exec(frame) ?? [];
  return file === undefined ? undefined : { file, line: Number(line) };
}

function framesOf(stack: string) {
  // The frames that are still active belong to whatever started the run.
  const active = locationsIn(new Error().stack ?? '');
  const frames = locationsIn(stack).filter((frame) => !active.includes(frame));
  return { frames, users: usersOf(frames, active[0]) };
}

/** @param ownFrame a frame in this file */
function usersOf(frames: readonly string[], ownFrame = frames[0]): string[] {
  const ownDirectory = ownFrame?.replace(/(common[/\\])?[^/\\]*$/, '') ?? '';
  return frames.filter(
    (frame) => !frame.startsWith(ownDirectory) && !frame.includes('node_modules'),
  );
}

/** Formats where a value was thrown, as in ` (mine.js:12)`. Empty if it has no stack trace. */
export function siteSuffix(thrown: unknown): string {
  const site = siteOfStack((Object(thrown) as Error).stack ?? '');
  return site && ` (${site})`;
}

/** Returns the `file:line:column` of each frame outside Node.js. */
function locationsIn(stack: string): string[] {
  const frames = mapStack(stack).matchAll(/^ +at /m.test(stack) ? V8_FRAME : FIREFOX_FRAME);
  const locations = Array.from(frames, ([, named, anonymous]) => named ?? anonymous!);
  return locations.filter((location) => !/^(node:|evalmachine)/.test(location));
}
