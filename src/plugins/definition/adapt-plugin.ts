/** Validates what the definitions of protocols and stores have in common. */

import { requireFaultKinds } from '../../common/fault-kinds';
import { InputError } from '../../common/input-error';
import { nearestWord } from '../../common/nearest-word';
import type { Catalog } from '../../host/base/message';
import type { AdaptedPlugin } from '../running/adapted-plugin';
import { Declarations, type DeclarationTable } from '../running/declarations';
import { PluginMessages } from '../running/plugin-messages';
import { requireSynchronous } from '../running/require-synchronous';
import type { ParameterProblem } from '../../membership/core/membership-protocol';
import type { Parameter } from '../../membership/core/parameters';
import { nodeMessages } from '../../node/node';
import { SEGMENT_KIND } from '../../host/base/segment';
import { parameterDefault, requireParameter } from '../../membership/core/parameter-values';
import { UnsupportedError } from '../../simulation/execution-context';
import { isAsync } from './async-definition';
import { timesOf } from './definition-times';
import {
  callMember,
  callSiteOf,
  type Members,
  type ParameterDeclarations,
  type Reject,
  rejecter,
  requireDeclarations,
  requireKnownKeys,
  tableOf,
} from './plugin-definition';

const HANDLERS = {
  protocol: { required: ['onMessage'], optional: ['onLeave'] },
  store: { required: ['onOperation', 'onMessage'], optional: ['onMembershipChange', 'onLeave'] },
};
const FUNCTIONS = ['create', 'problem', 'memory', 'ringPlace'];
const KINDS_MAX = 32;
const UNDECLARED_STORED =
  'its nodes have stored(), which no check would call; add `transparent: true` to the definition, or `transparent: false` if stored() is not meant for ringsim';

/** The compiler adds these facts to the `create` of an async plug-in. */
type Create = AdaptedPlugin['create'] & {
  readonly sources?: AdaptedPlugin['sources'];
  readonly project?: AdaptedPlugin['project'];
  readonly sourceBytes?: number;
  readonly libraryBytes?: number;
  readonly fileUse?: AdaptedPlugin['fileUse'];
  readonly importsTcp?: boolean;
  readonly importsDgram?: boolean;
};

/**
 * @param given the user's object, on which its functions are called
 * @param members those that ringsim reads, with a wire number in each declaration
 * @param path the module that the plug-in was loaded from, if any
 * @param others the messages of the plug-ins that it may run with
 * @throws InputError if a required member is missing or invalid
 */
export function adaptPlugin(
  kind: AdaptedPlugin['kind'],
  given: unknown,
  members: Members,
  path?: string,
  others: readonly Catalog[] = [],
): AdaptedPlugin {
  const origin = path ?? kind;
  const reject: Reject = rejecter(origin);
  const { name, ownsNode = false, tolerates, records, parameters = {} } = members;
  for (const key of FUNCTIONS.filter((each) => each === 'create' || members[each] !== undefined))
    if (typeof members[key] !== 'function') reject(key, 'must be a function');
  if (typeof ownsNode !== 'boolean') reject('ownsNode', 'must be true or false');
  const table = (key: string) => requireTable(key, (members[key] ?? {}) as Members, reject);
  const functions = <T>(key: string) => {
    const isComputed = typeof members[key] === 'function';
    const resolve = (options: object) => {
      const all = isComputed ? callMember(given, origin, key, options, 0) : (members[key] ?? {});
      return functionsIn(key, all, reject) as Map<string, T>;
    };
    if (!isComputed) resolve({});
    return resolve;
  };
  const code = given as { create: Create; memory(): unknown };
  let isFirstBoot = true;
  const { fileUse = 'none', importsTcp = false, importsDgram = false } = code.create;
  const plugin: AdaptedPlugin = {
    kind,
    name: name as string,
    path,
    ownsNode,
    ...timesOf(given as Members, origin),
    infersBounds: kind === 'protocol' && ownsNode && isAsync(members),
    sources: code.create.sources ?? {},
    project: code.create.project,
    bootBytes: code.create.sourceBytes ?? 0,
    libraryBytes: code.create.libraryBytes ?? 0,
    isAsync: isAsync(members),
    usesDisk: records !== undefined || fileUse === 'writes',
    fileUse,
    makesSystemCalls: fileUse !== 'none' || importsTcp || importsDgram,
    definedAt: callSiteOf(given),
    messages: new PluginMessages(kind, table('messages'), [nodeMessages, ...others]),
    events: new Declarations('event', table('events')),
    records: records === undefined ? undefined : new Declarations('record', table('records')),
    parameters: requireParameters(parameters, origin),
    tolerates:
      tolerates === undefined ? undefined : requireFaultKinds(`${origin}: tolerates`, tolerates),
    links: requireLinks(members['links'] ?? {}, reject),
    invariants: functions('invariants'),
    eventually: functions('eventually'),
    sometimes: functions('sometimes'),
    assumptions: functions('assumptions'),
    actions: functionsIn('actions', members['actions'] ?? {}, reject) as AdaptedPlugin['actions'],
    memory: () => (members['memory'] ? code.memory() : undefined) ?? {},
    problem: (options, nodes) =>
      members['problem']
        ? (callMember(given, origin, 'problem', options, nodes) as ParameterProblem | undefined)
        : undefined,
    ringPlace: members['ringPlace'] as AdaptedPlugin['ringPlace'],
    create: (host, options) => {
      const node = code.create(host, options);
      requireHandlers(node, HANDLERS[kind].required);
      if (members['transparent'] === true) requireHandlers(node, ['stored']);
      const own = (plugin.isAsync ? Reflect.get(node, 'wrapped') : node) as Members;
      const isUndeclared = kind === 'store' && members['transparent'] === undefined;
      if (isUndeclared && typeof own['stored'] === 'function')
        throw new UnsupportedError(origin, UNDECLARED_STORED);
      if (isFirstBoot) rejectMisspelledHandlers(own, plugin);
      isFirstBoot = false;
      return node;
    },
  };
  return plugin;
}

function requireTable(member: string, table: Members, reject: Reject): DeclarationTable {
  if (Object.keys(table).filter((kind) => kind !== SEGMENT_KIND).length > KINDS_MAX)
    reject(member, `can have at most ${KINDS_MAX} kinds`);
  return requireDeclarations(member, table, reject);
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
  requireKnownKeys(given, ['fifo', 'reliable'], 'links', reject);
  return tableOf(given, 'links', reject);
}

function requireHandlers(node: unknown, handlers: readonly string[]): void {
  requireSynchronous('create', node);
  const lacks = (handler: string) => typeof (node as Members | undefined)?.[handler] !== 'function';
  if (handlers.some(lacks))
    throw new TypeError(`create must return an object with ${handlers.join(' and ')}`);
}

function rejectMisspelledHandlers(node: unknown, plugin: AdaptedPlugin): void {
  const missing = HANDLERS[plugin.kind].optional.filter(
    (name) => typeof (node as Members)[name] !== 'function',
  );
  const names = [node, Object.getPrototypeOf(node) ?? {}].flatMap(Object.getOwnPropertyNames);
  for (const name of names) {
    const meant = nearestWord(name, missing);
    if (meant === undefined) continue;
    const problem = `is never called, did you mean ${meant}?`;
    // A node's own `onLease` or `onLeader` is as close to `onLeave` as a typo is.
    if (meant === 'onLeave' && !/^on_?leav/i.test(name)) plugin.messages.warnOnce(name, problem);
    else throw new TypeError(`${name} ${problem}`);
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

const KEYS_BY_KIND = {
  time: ['min', 'inCourse'],
  count: ['min', 'max'],
  number: ['min', 'max'],
  flag: [],
  word: ['words', 'countMax'],
};
const KINDS = Object.keys(KEYS_BY_KIND);

/** Validates a parameter declaration, including its default. */
function requireDeclared(place: string, declared: Parameter): void {
  const { kind, what } = (declared as Partial<Parameter> | undefined) ?? {};
  if (kind === undefined || !KINDS.includes(kind)) {
    throw new InputError(`${place}.kind`, `must be one of ${KINDS.join(', ')}`);
  }
  const keys = ['kind', 'what', 'default', 'before', ...KEYS_BY_KIND[kind]];
  requireKnownKeys(declared, keys, '', rejecter(place));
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
