/** Defines and validates user-supplied key-value stores. */

import type { FaultKindName } from '../../common/fault-kinds';
import { nearestWord } from '../../common/nearest-word';
import type { AdaptedStore } from '../../node/custom-store/attached-store';
import type { Catalog } from '../../node/base/message';
import { Declarations, type DeclarationTable } from '../../node/custom-store/declarations';
import { PluginMessages } from '../../node/custom-store/plugin-messages';
import type {
  CustomStoreOptions,
  Invariant,
  StoreHost,
  StoreNode,
} from '../../node/custom-store/store-api';
import { requireSynchronous } from '../../node/membership/checked-membership';
import { nodeMessages } from '../../node/node';
import {
  type MessageDeclarations,
  type MessageOf,
  type Reject,
  callSiteOf,
  noteCallSite,
  rejecter,
  requireDeclarations,
  requireDefinition,
  tableOf,
  toleratedBy,
  unknownKeys,
  unknownKeysIn,
} from './plugin-definition';

/**
 * A custom key-value store. `create` returns one instance per node. The instance must do all I/O
 * through the host that it is given, finish its work before each handler returns, and use no global
 * state.
 */
export interface CustomStore<
  Messages extends MessageDeclarations = MessageDeclarations,
  Events extends MessageDeclarations = MessageDeclarations,
  Records extends MessageDeclarations = MessageDeclarations,
  State = unknown,
> {
  /** Up to 31 letters, digits and dashes, starting with a letter. */
  readonly name: string;
  /** The fields of each message kind, for at most 32 kinds. */
  readonly messages: Messages;
  /** The fields of each kind of event that the store passes to `host.record`. */
  readonly events?: Events;
  /** The fields of each kind of record that the store appends to `host.disk`. */
  readonly records?: Records;
  /**
   * Whether the store implements `setIfAbsent`, `compareAndSet` and `increment`. The `linearizable`
   * check then also verifies the conditions of `create`, `update` and `delete`. Default: false.
   */
  readonly atomic?: boolean;
  /** The faults that `search --faults` injects. Default: `loss`, `delay` and `crash`. */
  readonly tolerates?: readonly FaultKindName[];
  /** Conditions by name that must always hold. The `invariants` check reports violations. */
  readonly invariants?: Readonly<Record<string, Invariant<State>>>;
  /** Creates a node's store instance. Called on every boot, after the records have been recovered. */
  create(
    host: StoreHost<MessageOf<Messages>, MessageOf<Events>, MessageOf<Records>>,
    options: CustomStoreOptions,
  ): StoreNode<MessageOf<Messages>, State>;
}

/** The first wire number for a store's messages. Fingerprints depend on it. */
const FIRST_NUMBER = 96;
const KINDS_MAX = 32;
const OPTIONAL_HANDLER = 'onMembershipChange';
const TABLES = ['messages', 'events', 'records'] as const;
const KEYS: readonly (keyof CustomStore)[] = [
  'name',
  ...TABLES,
  'atomic',
  'tolerates',
  'invariants',
  'create',
];

/**
 * Validates a custom store and infers its message types from their declarations. Pass the result to
 * `loadScenario` or `cluster` as `store`, or export it from a module for `--store`.
 *
 * @throws InputError if a required member is missing or invalid
 */
export function keyValueStore<
  Messages extends MessageDeclarations,
  Events extends MessageDeclarations = MessageDeclarations,
  Records extends MessageDeclarations = MessageDeclarations,
  State = unknown,
>(
  store: CustomStore<Messages, Events, Records, State>,
): CustomStore<Messages, Events, Records, State> {
  adaptStore(store);
  noteCallSite(store);
  return store;
}

/**
 * Validates a custom store and adapts it to the internal interface.
 * @param path the module that the store was loaded from, if any
 * @param protocols the messages of the custom protocols that the store may run with
 * @throws InputError if a required member is missing or invalid
 */
export function adaptStore(
  given: unknown,
  path?: string,
  protocols: readonly Catalog[] = [],
): AdaptedStore {
  const reject: Reject = rejecter(path ?? 'store');
  const { name, messages, create, noticeTicks } = requireDefinition(given, 'store', reject);
  if (noticeTicks !== undefined) reject('', 'is a membership protocol, not a store');
  if (typeof create !== 'function') reject('create', 'must be a function');
  const {
    events = {},
    records,
    atomic = false,
    invariants = {},
  } = given as Record<string, unknown>;
  if (typeof atomic !== 'boolean') reject('atomic', 'must be true or false');
  const conditions = requireInvariants(invariants, reject);
  const others = [nodeMessages, ...protocols];
  const store: AdaptedStore = {
    name,
    path,
    definedAt: callSiteOf(given),
    messages: new PluginMessages('store', numbered('messages', messages, reject), others),
    events: new Declarations('event', numbered('events', events, reject)),
    records:
      records === undefined
        ? undefined
        : new Declarations('record', numbered('records', records, reject)),
    isAtomic: atomic,
    tolerates: toleratedBy(given, path ?? 'store'),
    invariants: conditions,
    create: (host, options) => {
      const node = (given as CustomStore).create(host, options);
      requireHandlers(node, conditions !== undefined);
      const typo = misspelledHandlerOf(node);
      if (typo !== undefined)
        store.messages.warnOnce(typo, `is never called, did you mean ${OPTIONAL_HANDLER}?`);
      return node;
    },
  };
  store.messages.warnings.push(
    ...unknownKeys(given, KEYS),
    ...TABLES.flatMap((member) => unknownKeysIn(given, member, ['fields'])),
  );
  return store;
}

function numbered(member: string, table: unknown, reject: Reject): DeclarationTable {
  const declared = Object.entries(tableOf(table, member, reject));
  if (declared.length > KINDS_MAX) reject(member, `can have at most ${KINDS_MAX} kinds`);
  const entries = declared.map(
    ([kind, each], i) => [kind, { ...(each as object), number: FIRST_NUMBER + i }] as const,
  );
  return requireDeclarations(member, Object.fromEntries(entries), reject);
}

function requireInvariants(given: unknown, reject: Reject): AdaptedStore['invariants'] {
  const entries = Object.entries(tableOf(given, 'invariants', reject));
  for (const [name, each] of entries)
    if (typeof each !== 'function') reject(`invariants.${name}`, 'must be a function');
  return entries.length === 0 ? undefined : (given as AdaptedStore['invariants']);
}

function requireHandlers(store: Partial<StoreNode> | undefined, needsState: boolean): void {
  requireSynchronous('create', store);
  if (typeof store?.onOperation !== 'function' || typeof store.onMessage !== 'function')
    throw new TypeError('create must return an object with onOperation and onMessage methods');
  if (needsState && typeof store.inspect !== 'function')
    throw new TypeError('a store that declares invariants needs an inspect method');
}

/** Returns the name of a method that looks like a misspelling of the missing optional handler. */
function misspelledHandlerOf(node: object): string | undefined {
  if (OPTIONAL_HANDLER in node) return undefined;
  return [node, Object.getPrototypeOf(node) ?? {}]
    .flatMap((each) => Object.getOwnPropertyNames(each))
    .find((name) => nearestWord(name, [OPTIONAL_HANDLER]) !== undefined);
}
