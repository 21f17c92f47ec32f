/** Stand-ins for APIs that cannot be simulated. Importing one is harmless; using it stops the run. */

import { PACKAGE_MARKER, PROGRAM_URL } from '../realm';
import { program } from './current-realm';
import { unsupported } from './execution';

/** The exports of Node.js 20 by module, as listed by `scripts/node-api.js`. */
const NODE_API = require('./node-api.json') as Record<
  string,
  { members: string; constants: object }
>;

/** Properties that module loaders and promises read from any value. */
const PROBED = new Set(['then', 'toJSON', '__esModule']);

/** A library that could catch the failure of these would retry, or skip the code under test. */
const REACHES_OUTSIDE =
  /^(fetch|WebSocket|EventSource|dgram|dns)\b|^(http[s2]?|net|tls)\..*(request|\bget$|connect|server)/i;

/** Whether the top-level code of a package is running. Such code tries out optional features. */
export const loading = { isPackage: false };

/** Errors that a loading package may catch, with the message that stops the run if it does not. */
const failedProbes = new Map<unknown, string>();

export function stopIfFailedProbe(error: unknown): void {
  if (failedProbes.has(error)) unsupported(failedProbes.get(error)!);
}

/** Stack traces differ between engines, so the result must never reach the program. */
function callingPackages(): string[] {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 100;
  const frames = String(new Error().stack).split(`${PROGRAM_URL}:`).slice(1);
  Error.stackTraceLimit = limit;
  const lines = program.code.split('\n');
  // `new Function` adds two lines, and a marker ends the line before the code that it describes.
  const names = frames.flatMap((frame) => {
    const marked = lines
      .slice(0, parseInt(frame) - 3)
      .findLast((line) => line.includes(PACKAGE_MARKER));
    return marked?.split(PACKAGE_MARKER)[1] ?? [];
  });
  // The user's files have an empty name. A package that calls them back is not the cause.
  return [...new Set(names.slice(0, [...names, ''].indexOf('')))];
}

function withAdvice(problem: string): string {
  const packages = callingPackages().join(', called by ');
  const cause = packages && ` The call came from the package ${packages}.`;
  return `${problem}.${cause} To use a file of your own instead of a module, list it under \`replace\` in the app.`;
}

/** Stops the run, and names the package that caused the problem. */
export function refuse(problem: string): never {
  unsupported(withAdvice(problem));
}

/** Like `refuse`, except that a package can catch the error while it loads. */
export function refuseFeature(problem: string): never {
  if (!loading.isPackage) refuse(problem);
  const error = new Error(problem);
  failedProbes.set(error, withAdvice(problem));
  throw error;
}

export function rejectApi(name: string): never {
  const reject = REACHES_OUTSIDE.test(name) ? refuse : refuseFeature;
  return reject(`${name} is not available in the simulation`);
}

/** Returns a function that stops the run, as do all of its properties. */
export function unsupportedApi(name: string): unknown {
  // Not an arrow function, so that it also works with `new` and `extends`.
  function reject(this: object): object {
    // Packages create objects, such as an `http.Agent`, that the program may never use.
    const isNew = (new.target as unknown) !== undefined;
    if (!isNew || !loading.isPackage || REACHES_OUTSIDE.test(name)) rejectApi(name);
    return withStandIns(name, this);
  }
  return withStandIns(name, reject);
}

/** Returns `members`, with a stand-in for any other name. */
export function withStandIns<T extends object>(name: string, members: T): T {
  return new Proxy(members, {
    get(target, key): unknown {
      if (key === Symbol.toPrimitive) return () => rejectApi(name);
      const isReal = key in target || typeof key === 'symbol' || PROBED.has(key);
      return isReal ? Reflect.get(target, key) : unsupportedApi(`${name}.${key}`);
    },
  });
}

/** Adds the constants of a module of Node.js 20, and stand-ins for the members that `api` lacks. */
export function partialApi<T extends object>(name: string, api: T): T {
  const { members = '', constants = {} } = NODE_API[name] ?? {};
  for (const key of members.match(/\S+/g) ?? [])
    if (!(key in api)) Reflect.set(api, key, unsupportedApi(`${name}.${key}`));
  return Object.assign(api, constants);
}
