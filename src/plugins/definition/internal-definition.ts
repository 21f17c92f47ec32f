/** The one form to which every released form of a definition is converted, and the steps of that. */

import { siteSuffix } from '../../common/failure-site';
import { InputError } from '../../common/input-error';
import { whole } from '../../common/validators';
import { allNodes } from '../../host/base/address';
import { ANY_FIELDS } from '../../host/base/message';
import type { AdaptedPlugin } from '../running/adapted-plugin';
import { describe, fields } from '../running/field-types';
import { inTicks, TIME_EXPECTED } from '../running/plugin-time';
import { type Members, rejecter, requireKnownKeys, tableOf } from './plugin-definition';

export interface InternalDefinition {
  /** The members that ringsim reads. Each declaration has its wire number. */
  readonly members: Members;
  readonly times: Pick<AdaptedPlugin, 'settleTicks' | 'noticeTicks' | 'bounds' | 'infersBounds'>;
  readonly usesPluginHost: boolean;
}

const TABLES = ['messages', 'events', 'records'];
export const SHARED_KEYS = [
  ...['name', ...TABLES, 'parameters', 'async', 'ownsNode', 'tolerates', 'links', 'invariants'],
  ...['eventually', 'sometimes', 'assumptions', 'create', 'problem', 'memory', 'ringPlace'],
];
/** The members that are times in ticks, each with its name in `protocol`, where it may have a unit. */
export const TIME_NAMES = {
  settleTicks: 'settleTime',
  noticeTicks: 'noticeTime',
  maxClockStepTicks: 'maxClockStep',
  maxDiskDelayTicks: 'maxDiskDelay',
} as const;
/** What `{}` declares. */
const OPEN = { fields: {}, [ANY_FIELDS]: fields.json() };
const NOTICE_TICKS = 1000;
/** A day of milliseconds. Runs are lengthened by multiples of a bound, which must fit in a time. */
const BOUND_TICKS_MAX = 86_400_000;

/**
 * Returns the members of a definition, including those that it inherits.
 * @throws InputError if it has a key that is not in `keys`
 */
export function membersOf(given: Members, keys: readonly string[], origin: string): Members {
  const reject = rejecter(origin);
  for (const key of ['requests', 'datagrams'])
    if (key in given) reject(key, 'needs `async: true` in the definition');
  requireKnownKeys(given, keys, '', reject);
  return Object.fromEntries(keys.map((key) => [key, given[key]]));
}

/** @param first the first wire number of each table, on which fingerprints depend */
export function withWireNumbers(members: Members, first: number, origin: string) {
  const numbered = { ...members };
  for (const key of TABLES.filter((each) => members[each] !== undefined)) {
    const declared = Object.entries(tableOf(members[key] ?? {}, key, rejecter(origin)));
    for (const [kind, each] of declared)
      if ('fields' in Object(each))
        requireKnownKeys(each, ['fields'], `${key}.${kind}`, rejecter(origin));
    numbered[key] = Object.fromEntries(
      declared.map(([kind, each], i) => [
        kind,
        { ...(isEmptyObject(each) ? OPEN : (each as object)), number: first + i },
      ]),
    );
  }
  return { members: numbered, usesPluginHost: true };
}

function isEmptyObject(value: unknown): boolean {
  return describe(value) === 'an object' && Object.keys(value as object).length === 0;
}

export function timesInTicks(given: Members, members: Members, origin: string) {
  const times = timesOf(members, Object.keys(TIME_NAMES), origin, (key) => {
    if (key.startsWith('max')) return () => members[key] as number;
    if (typeof members[key] !== 'function') rejecter(origin)(key, 'must be a function');
    return ticksOf(given, origin, key);
  });
  return { ...times, infersBounds: false };
}

export function timesWithUnits(given: Members, origin: string) {
  const read = (key: string) => timeOf(given, origin, key);
  return { ...timesOf(given, Object.values(TIME_NAMES), origin, read), infersBounds: true };
}

type Time = AdaptedPlugin['settleTicks'];

/** @param keys in the order of `TIME_NAMES` */
function timesOf(members: Members, keys: string[], origin: string, read: (key: string) => Time) {
  const times = keys.map((key) => (members[key] === undefined ? undefined : read(key)));
  const [settle, notice] = times;
  if (members['eventually'] !== undefined && settle === undefined)
    rejecter(origin)(keys[0]!, 'is required with `eventually`, as the time that recovery may take');
  const bounds = (tickMicros?: number) => {
    const [clockStepTicks, diskDelayTicks] = [2, 3].map((i) => {
      const ticks = times[i]?.({}, 0, tickMicros);
      if (ticks !== undefined) whole(1, BOUND_TICKS_MAX)(ticks, `${origin}: ${keys[i]!}`);
      return ticks;
    });
    return { clockStepTicks, diskDelayTicks };
  };
  // Reports an invalid bound now, instead of in the first search.
  bounds();
  const noticeTicks = notice ?? settle ?? (() => NOTICE_TICKS);
  return { settleTicks: settle ?? (() => 0), noticeTicks, bounds };
}

/** Wraps a member that computes a time, which is 0 if the definition lacks that member. */
export function ticksOf(given: unknown, origin: string, key: string) {
  return (options: object, nodes: number): number => {
    const ticks: unknown = callMember(given, origin, key, options, nodes) ?? 0;
    if (Number.isSafeInteger(ticks) && Number(ticks) >= 0) return Number(ticks);
    const allowed = 'expected a non-negative integer number of ticks';
    throw new InputError(`${origin}: ${key}`, `returned ${String(ticks)}: ${allowed}`);
  };
}

/** Wraps a member of `protocol` that is a time, or a function that computes one. */
function timeOf(given: unknown, origin: string, key: string): Time {
  const member = (given as Members)[key];
  const isComputed = typeof member === 'function';
  const resolve: Time = (options, nodes, tickMicros) => {
    const time = isComputed ? callMember(given, origin, key, options, nodes) : member;
    const ticks = inTicks(time, tickMicros);
    if (Number.isSafeInteger(ticks) && Number(ticks) >= 0) return Number(ticks);
    throw new InputError(`${origin}: ${key}`, `expected ${TIME_EXPECTED}, not ${describe(time)}`);
  };
  if (!isComputed) resolve({}, 0);
  return resolve;
}

/** Calls a function of a definition during setup, and converts an exception to an `InputError`. */
export function callMember(
  given: unknown,
  origin: string,
  key: string,
  options: object,
  nodes: number,
) {
  const functions = given as Readonly<Record<string, (options: object, nodes: number) => unknown>>;
  try {
    return functions[key]?.({ nodes: allNodes(nodes), ...options }, nodes);
  } catch (error) {
    throw new InputError(`${origin}: ${key}`, `threw ${String(error)}${siteSuffix(error)}`);
  }
}
