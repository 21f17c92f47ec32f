/** Validates what the definitions of protocols and stores have in common. */

import { siteSuffix } from '../../common/failure-site';
import { requireFaultKinds } from '../../common/fault-kinds';
import { InputError } from '../../common/input-error';
import { nearestWord } from '../../common/nearest-word';
import { whole } from '../../common/validators';
import { ANY_FIELDS, type Catalog } from '../../host/base/message';
import type { AdaptedPlugin } from '../running/adapted-plugin';
import { Declarations, type DeclarationTable } from '../running/declarations';
import { describe, fields } from '../running/field-types';
import { PluginMessages } from '../running/plugin-messages';
import { inTicks, TIME_EXPECTED } from '../running/plugin-time';
import { requireSynchronous } from '../../membership/checked-membership';
import type { ParameterProblem } from '../../membership/core/membership-protocol';
import type { Parameter } from '../../membership/core/parameters';
import { nodeMessages } from '../../node/node';
import { allNodes } from '../../host/base/address';
import { SEGMENT_KIND } from '../../host/base/segment';
import { parameterDefault, requireParameter } from '../../membership/core/parameter-values';
import { isAsync } from './async-definition';
import {
  callSiteOf,
  type Members,
  type ParameterDeclarations,
  type Reject,
  rejecter,
  requireDeclarations,
  requireDefinition,
  tableOf,
  unknownKeys,
  unknownKeysIn,
} from './plugin-definition';

/** What differs between the kinds of plug-in. */
export interface PluginForm {
  readonly kind: AdaptedPlugin['kind'];
  /** The members of the definition that are read. */
  readonly keys: readonly string[];
  /** Those of `keys` under which this definition keeps its own helpers. */
  readonly ignored?: readonly string[];
  /** The first wire number, on which fingerprints depend; undefined if messages have their own. */
  readonly firstNumber: number | undefined;
  /** Whether `protocol` made the definition, whose times have the `PLAIN_NAMES`. */
  readonly isPlain?: boolean;
  readonly handlers: readonly string[];
  readonly optionalHandlers: readonly string[];
}

const TABLES = ['messages', 'events', 'records'];
const FUNCTIONS = ['create', 'problem', 'memory', 'settleTicks', 'noticeTicks', 'ringPlace'];
export const SHARED_KEYS = [
  ...['name', ...TABLES, 'parameters', 'async', 'ownsNode', 'tolerates', 'links'],
  ...['invariants', 'eventually', 'sometimes', 'assumptions', ...FUNCTIONS],
  ...['maxClockStepTicks', 'maxDiskDelayTicks'],
];
/** The names in `protocol` of the members that are times, which may have a unit there. */
export const PLAIN_NAMES = {
  settleTicks: 'settleTime',
  noticeTicks: 'noticeTime',
  maxClockStepTicks: 'maxClockStep',
  maxDiskDelayTicks: 'maxDiskDelay',
} as const;
const PARAMETER_KEYS = ['kind', 'what', 'default', 'min', 'max', 'words', 'inCourse', 'before'];
/** What `{}` declares. */
const OPEN = { fields: {}, [ANY_FIELDS]: fields.json() };
const KINDS_MAX = 32;
const NOTICE_TICKS = 1000;
/** A day of milliseconds. Runs are lengthened by multiples of a bound, which must fit in a time. */
const BOUND_TICKS_MAX = 86_400_000;

/**
 * @param path the module that the plug-in was loaded from, if any
 * @param others the messages of the plug-ins that it may run with
 * @throws InputError if a required member is missing or invalid
 */
export function adaptPlugin(
  given: unknown,
  form: PluginForm,
  path?: string,
  others: readonly Catalog[] = [],
): AdaptedPlugin {
  const { kind, ignored = [], firstNumber, isPlain = false } = form;
  const keys = form.keys.filter((key) => !ignored.includes(key));
  const origin = path ?? kind;
  const reject: Reject = rejecter(origin);
  const { name } = requireDefinition(given, kind, reject);
  const members = Object.fromEntries(keys.map((key) => [key, (given as Members)[key]]));
  const { ownsNode = false, tolerates, records, parameters = {} } = members;
  for (const key of FUNCTIONS.filter((each) => each === 'create' || members[each] !== undefined))
    if (typeof members[key] !== 'function') reject(key, 'must be a function');
  if (typeof ownsNode !== 'boolean') reject('ownsNode', 'must be true or false');
  const table = (key: string) => numbered(key, members[key] ?? {}, firstNumber, reject);
  const functions = <T>(key: string) => {
    const isComputed = typeof members[key] === 'function';
    const resolve = (options: object) => {
      const all = isComputed ? callMember(given, origin, key, options, 0) : (members[key] ?? {});
      return functionsIn(key, all, reject) as Map<string, T>;
    };
    if (!isComputed) resolve({});
    return resolve;
  };
  const keyOf = (time: keyof typeof PLAIN_NAMES) => (isPlain ? PLAIN_NAMES[time] : time);
  const bound = (key: string, tickMicros: number | undefined) => {
    if (members[key] === undefined) return undefined;
    const ticks = isPlain ? timeOf(given, origin, key)({}, 0, tickMicros) : members[key];
    whole(1, BOUND_TICKS_MAX)(ticks, `${origin}: ${key}`);
    return ticks as number;
  };
  const time = (key: string) =>
    members[key] === undefined ? undefined : (isPlain ? timeOf : ticksOf)(given, origin, key);
  const settleTicks = time(keyOf('settleTicks'));
  const code = given as Pick<AdaptedPlugin, 'create'> & Partial<AdaptedPlugin>;
  let isFirstBoot = true;
  const plugin: AdaptedPlugin = {
    ...{ kind, name, path, ownsNode, isPlain },
    bootBytes: (code.create as { readonly sourceBytes?: number }).sourceBytes ?? 0,
    libraryBytes: (code.create as { readonly libraryBytes?: number }).libraryBytes ?? 0,
    isAsync: isAsync(members),
    usesDisk:
      records !== undefined || (code.create as { readonly fileUse?: string }).fileUse === 'writes',
    isLegacy: firstNumber === undefined,
    definedAt: callSiteOf(given),
    messages: new PluginMessages(kind, table('messages'), [nodeMessages, ...others]),
    events: new Declarations('event', table('events')),
    records: records === undefined ? undefined : new Declarations('record', table('records')),
    parameters: requireParameters(parameters, origin),
    tolerates:
      tolerates === undefined ? undefined : requireFaultKinds(`${origin}: tolerates`, tolerates),
    bounds: (tickMicros) => ({
      clockStepTicks: bound(keyOf('maxClockStepTicks'), tickMicros),
      diskDelayTicks: bound(keyOf('maxDiskDelayTicks'), tickMicros),
    }),
    links: requireLinks(members['links'] ?? {}, reject),
    invariants: functions('invariants'),
    eventually: functions('eventually'),
    sometimes: functions('sometimes'),
    assumptions: functions('assumptions'),
    actions: functionsIn('actions', members['actions'] ?? {}, reject) as AdaptedPlugin['actions'],
    memory: () => (keys.includes('memory') ? code.memory?.() : undefined) ?? {},
    problem: (options, nodes) =>
      keys.includes('problem')
        ? (callMember(given, origin, 'problem', options, nodes) as ParameterProblem | undefined)
        : undefined,
    noticeTicks: time(keyOf('noticeTicks')) ?? settleTicks ?? (() => NOTICE_TICKS),
    settleTicks: settleTicks ?? (() => 0),
    ringPlace: members['ringPlace'] as AdaptedPlugin['ringPlace'],
    create: (host, options) => {
      const node = code.create(host, options);
      requireHandlers(node, form);
      if (isFirstBoot)
        warnOfMisspelledHandlers(
          plugin.isAsync ? Reflect.get(node, 'wrapped') : node,
          plugin,
          form,
        );
      isFirstBoot = false;
      return node;
    },
  };
  // Reports an invalid bound now, instead of in the first search.
  plugin.bounds(undefined);
  if (members['eventually'] !== undefined && settleTicks === undefined)
    reject(
      keyOf('settleTicks'),
      'is required with `eventually`, as the time that recovery may take',
    );
  const unknown = unknownKeys(given, form.keys);
  // A misspelled key disables its checks. Only the forms that release 0.5 accepted may have one.
  const isStrict = kind === 'protocol' ? firstNumber !== undefined : ownsNode;
  for (const key of isStrict ? ['requests', 'datagrams'] : [])
    if (key in (given as Members)) reject(key, 'needs `async: true` in the definition');
  for (const [former, key] of isPlain ? Object.entries(PLAIN_NAMES) : [])
    if (former in (given as Members)) reject(former, `is named ${key} in \`protocol\``);
  if (isStrict && unknown[0]) reject('', unknown[0].message);
  const declarationKeys = firstNumber === undefined ? ['number', 'fields'] : ['fields'];
  plugin.messages.warnings.push(
    ...unknown,
    ...ignored.map(
      (key) =>
        new TypeError(
          `${key} is ignored, because it does not have the form given in docs/reference/plugins.md`,
        ),
    ),
    ...TABLES.flatMap((key) => unknownKeysIn(members, key, declarationKeys)),
    ...unknownKeysIn(members, 'parameters', PARAMETER_KEYS),
  );
  return plugin;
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
function timeOf(given: unknown, origin: string, key: string): AdaptedPlugin['settleTicks'] {
  const member = (given as Members)[key];
  const isComputed = typeof member === 'function';
  const resolve: AdaptedPlugin['settleTicks'] = (options, nodes, tickMicros) => {
    const time = isComputed ? callMember(given, origin, key, options, nodes) : member;
    const ticks = inTicks(time, tickMicros);
    if (Number.isSafeInteger(ticks) && Number(ticks) >= 0) return Number(ticks);
    throw new InputError(`${origin}: ${key}`, `expected ${TIME_EXPECTED}, not ${describe(time)}`);
  };
  if (!isComputed) resolve({}, 0);
  return resolve;
}

/** Calls a function of a definition during setup, and converts an exception to an `InputError`. */
function callMember(given: unknown, origin: string, key: string, options: object, nodes: number) {
  const functions = given as Readonly<Record<string, (options: object, nodes: number) => unknown>>;
  try {
    return functions[key]?.({ nodes: allNodes(nodes), ...options }, nodes);
  } catch (error) {
    throw new InputError(`${origin}: ${key}`, `threw ${String(error)}${siteSuffix(error)}`);
  }
}

function numbered(
  member: string,
  table: unknown,
  first: number | undefined,
  reject: Reject,
): DeclarationTable {
  const declared = Object.entries(tableOf(table, member, reject));
  if (declared.filter(([kind]) => kind !== SEGMENT_KIND).length > KINDS_MAX)
    reject(member, `can have at most ${KINDS_MAX} kinds`);
  const entries = declared.map(([kind, each], i) => {
    if (first === undefined) return [kind, { ...(each as object) }] as const;
    return [
      kind,
      { ...(isEmptyObject(each) ? OPEN : (each as object)), number: first + i },
    ] as const;
  });
  return requireDeclarations(member, Object.fromEntries(entries), reject);
}

function isEmptyObject(value: unknown): boolean {
  return describe(value) === 'an object' && Object.keys(value as object).length === 0;
}

function functionsIn(member: string, table: unknown, reject: Reject): Map<string, unknown> {
  const entries = Object.entries(tableOf(table, member, reject));
  for (const [name, each] of entries)
    if (typeof each !== 'function') reject(`${member}.${name}`, 'must be a function');
  return new Map(entries);
}

function requireLinks(given: unknown, reject: Reject): AdaptedPlugin['links'] {
  if (Object.values(Object(given) as object).some((each) => typeof each !== 'boolean'))
    reject('links', 'must be an object such as { fifo: true, reliable: true }');
  for (const { message } of unknownKeys(given, ['fifo', 'reliable'])) reject('links', message);
  return tableOf(given, 'links', reject);
}

function requireHandlers(node: unknown, form: PluginForm): void {
  requireSynchronous('create', node);
  const lacks = (handler: string) => typeof (node as Members | undefined)?.[handler] !== 'function';
  if (form.handlers.some(lacks))
    throw new TypeError(`create must return an object with ${form.handlers.join(' and ')}`);
}

function warnOfMisspelledHandlers(node: unknown, plugin: AdaptedPlugin, form: PluginForm): void {
  const missing = form.optionalHandlers.filter(
    (name) => typeof (node as Members)[name] !== 'function',
  );
  const names = [node, Object.getPrototypeOf(node) ?? {}].flatMap(Object.getOwnPropertyNames);
  for (const name of names) {
    const meant = nearestWord(name, missing);
    if (meant !== undefined)
      plugin.messages.warnOnce(name, `is never called, did you mean ${meant}?`);
  }
}

function requireParameters(given: unknown, origin: string): ParameterDeclarations {
  for (const [name, declared] of Object.entries(tableOf(given, 'parameters', rejecter(origin)))) {
    const place = `${origin}: parameters.${name}`;
    if (['protocol', 'introducers', 'preset'].includes(name))
      throw new InputError(place, 'this name is reserved');
    requireDeclared(place, declared as Parameter);
  }
  return given as ParameterDeclarations;
}

const KINDS: readonly string[] = ['time', 'count', 'number', 'flag', 'word'];

/** Validates a parameter declaration, including its default. */
function requireDeclared(place: string, declared: Parameter): void {
  const { kind, what } = (declared as Partial<Parameter> | undefined) ?? {};
  if (kind === undefined || !KINDS.includes(kind)) {
    throw new InputError(`${place}.kind`, `must be one of ${KINDS.join(', ')}`);
  }
  if (typeof what !== 'string')
    throw new InputError(`${place}.what`, 'must be a string that describes the parameter');
  if (declared.kind === 'word' && !Array.isArray(declared.words)) {
    throw new InputError(`${place}.words`, 'must be a list of the allowed values');
  }
  for (const limit of limitsOf(declared)) {
    if (!Number.isFinite(limit)) throw new InputError(place, 'min and max must be numbers');
  }
  requireParameter(`${place}.default`, parameterDefault(declared), declared);
}

function limitsOf(declared: Parameter): readonly unknown[] {
  if (declared.kind === 'time') return [declared.min];
  return 'min' in declared ? [declared.min, declared.max] : [];
}
