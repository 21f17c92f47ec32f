/** Argument validation and formatting shared by the matchers. */

import type { ViewedRun } from '../api/view-run';
import type { Pattern } from '../history/event-pattern';
import { type Address, nodeName, parseAddress } from '../host/base/address';
import { formatTime, formatDuration } from '../common/time-format';
import { ticksOf, type TicksOrDuration } from '../scenario/values/ticks';

/** The simulation run that a matcher inspects. It may be finished or still in progress. */
export interface ObservedRun extends ViewedRun {
  /** See `Run.generated`. */
  readonly generated?: readonly string[];
}

/**
 * Validates the value passed to `expect`.
 * @throws TypeError if it is not a run or if its history is truncated
 */
export function requireRun(received: unknown, matcher: string): ObservedRun {
  // `instanceof` would fail after `jest.resetModules`, which loads a second copy of the library.
  const run = received as Partial<ObservedRun> | null | undefined;
  if (typeof run?.events?.replayInto !== 'function') {
    throw new TypeError(
      `expect(...).${matcher} requires a Simulation, or the Run that finish() returns`,
    );
  }
  if (run.events.leftOut > 0) {
    const why = `the history is missing ${run.events.leftOut} events`;
    throw new TypeError(
      `${matcher} cannot be evaluated: ${why}; record fewer event kinds or shorten the run`,
    );
  }
  return run as ObservedRun;
}

/** Returns the address of the named node. Throws a TypeError if the run has no such node. */
export function addressOf(name: unknown, run: ObservedRun): Address {
  const address = typeof name === 'string' ? parseAddress(name) : undefined;
  const { nodes, recorded } = run.scenario.cluster;
  if (address !== undefined && (recorded?.all.includes(address) ?? address <= nodes))
    return address;
  const all = recorded === undefined ? `n1 to n${nodes}` : names(recorded.all);
  throw new TypeError(`unknown node ${JSON.stringify(name)}; the cluster has ${all}`);
}

/** Returns the type of value that an asymmetric matcher compares, such as `string`. */
export function expectedTypeOf(matcher: object): string {
  return (matcher as { getExpectedType?: () => string }).getExpectedType?.() ?? 'any';
}

/**
 * Returns a copy of an `expect.objectContaining` that compares the resolved fields instead. Any other
 * asymmetric matcher is opaque, and stays as it is.
 * @throws TypeError if the matcher is not for objects, because its result would then be fixed
 */
export function resolveContained<M extends object>(
  matcher: M,
  resolve: (fields: Pattern) => object,
): M {
  const type = expectedTypeOf(matcher);
  if (['string', 'number', 'boolean', 'array'].includes(type))
    throw new TypeError(
      `a matcher of ${type}s cannot match a whole event or operation; use it for one field`,
    );
  if (!/^Object(Not)?Containing$/.test((matcher as { toString(): string }).toString()))
    return matcher;
  const copy = Object.create(Reflect.getPrototypeOf(matcher)) as M;
  return Object.assign(copy, matcher, {
    sample: resolve(Reflect.get(matcher, 'sample') as Pattern),
  });
}

/** Throws a TypeError unless `value` is undefined or an integer of at least `min`. */
export function requireNumber(value: number | undefined, name: string, min: number): void {
  if (value === undefined || (Number.isSafeInteger(value) && value >= min)) return;
  // JSON.stringify would print NaN and Infinity as null.
  const actual = typeof value === 'number' ? value : JSON.stringify(value);
  throw new TypeError(`${name} must be an integer of at least ${min}, but got ${actual}`);
}

/** Validates a matcher's `within` option, and returns it in ticks. */
export function ticksWithin(
  within: TicksOrDuration | undefined,
  { scenario }: ObservedRun,
): number | undefined {
  const ticks = ticksOf('within', within, scenario.tickMicros);
  requireNumber(ticks, 'within', 0);
  return ticks;
}

/** Identifies a run by name, seed and current time: `read, seed 7, tick 700`. */
export function describeRun({ scenario, seed, now }: ObservedRun): string {
  const origin = scenario.cluster.recorded === undefined ? `seed ${seed}` : 'recorded';
  return `${scenario.name}, ${origin}, ${formatTime(now, scenario.tickMicros)}`;
}

/** Formats a point in time in the run's unit: `10.072 s` or `tick 150`. */
export function formatRunTime(tick: number, { scenario }: ObservedRun): string {
  return formatTime(tick, scenario.tickMicros);
}

/** Formats a duration in the run's unit: `250 ms` or `20 ticks`. */
export function formatRunDuration(ticks: number, { scenario }: ObservedRun): string {
  return formatDuration(ticks, scenario.tickMicros);
}

/**
 * Formats a list of nodes in address order. Only the first five are named; the others are counted.
 */
export function names(nodes: Iterable<Address>): string {
  const all = [...nodes].sort((a, b) => a - b);
  const first = all.slice(0, 5).map(nodeName).join(', ');
  return all.length > 5 ? `${first} and ${all.length - 5} more` : first;
}
