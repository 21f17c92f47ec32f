/** Argument validation and formatting shared by the matchers. */

import type { Observation } from '../experiment/run';
import { type Address, nodeName, parseAddress } from '../node/address';
import type { Scenario } from '../scenario/model/scenario';
import { formatTime, formatDuration } from '../common/time-format';

/** The simulation run that a matcher inspects. It may be finished or still in progress. */
export interface ObservedRun extends Observation {
  readonly scenario: Scenario;
  readonly seed: string;
}

/**
 * Validates the value passed to `expect`.
 * @throws TypeError if it is not a run or if its history is truncated
 */
export function requireRun(received: unknown, matcher: string): ObservedRun {
  // Check the object's shape, because `instanceof` does not work across the separate bundles of the
  // library and the matchers.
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
  const { nodes } = run.scenario.cluster;
  if (address !== undefined && address <= nodes) return address;
  throw new TypeError(`unknown node ${JSON.stringify(name)}; the cluster has n1 to n${nodes}`);
}

/** Throws a TypeError unless the options are an object whose keys are all in `names`. */
export function requireOptions(given: unknown, names: readonly string[]): void {
  const isObject = typeof given === 'object' && given !== null;
  const invalid = isObject ? Object.keys(given).find((name) => !names.includes(name)) : given;
  if (isObject && invalid === undefined) return;
  const valid =
    names.length === 0
      ? 'this matcher takes no options'
      : `expected an object with any of: ${names.join(', ')}`;
  throw new TypeError(`invalid option ${JSON.stringify(invalid)}; ${valid}`);
}

/** Throws a TypeError unless `value` is undefined or an integer of at least `min`. */
export function requireNumber(value: number | undefined, name: string, min: number): void {
  if (value === undefined || (Number.isSafeInteger(value) && value >= min)) return;
  // JSON.stringify would print NaN and Infinity as null.
  const actual = typeof value === 'number' ? value : JSON.stringify(value);
  throw new TypeError(`${name} must be an integer of at least ${min}, but got ${actual}`);
}

/** Identifies a run by name, seed and current time: `read, seed 7, tick 700`. */
export function describeRun({ scenario, seed, now }: ObservedRun): string {
  return `${scenario.name}, seed ${seed}, ${formatTime(now, scenario.tickMicros)}`;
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
