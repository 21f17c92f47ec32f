/** Defines and validates user-supplied key-value stores. */

import type { AdaptedStore } from '../running/attached-store';
import type { Catalog } from '../../host/base/message';
import type {
  CustomStoreOptions,
  Invariant,
  OperationResult,
  StoreHost,
  StoreNode,
  TransparentNode,
} from '../running/store-api';
import {
  type Members,
  type MessageDeclarations,
  type MessageOf,
  type Reject,
  type OptionsOf,
  type PluginDefinition,
  markStore,
  noteCallSite,
  rejecter,
  requireDefinition,
  statesNoticeTime,
} from './plugin-definition';
import type {
  AsyncDefinition,
  AsyncHost,
  Created,
  RequestDeclarations,
} from '../running/async-api';
import { noteOrigin, withWireMessages } from './async-definition';
import { adaptPlugin } from './adapt-plugin';
import { membersOf, SHARED_KEYS, withWireNumbers } from './definition-members';
import { list, oneOf, optional } from '../../common/validators';
import { ATOMIC_OPERATIONS, type OperationName } from '../../hash-table/messages/store-messages';
import type { Parameter } from '../../membership/core/parameters';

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
  Declared = unknown,
  Memory = unknown,
> extends PluginDefinition<
  Messages,
  Events,
  Records,
  State,
  Declared,
  Memory,
  CustomStoreOptions & OptionsOf<Declared>
> {
  /**
   * Whether the store implements `setIfAbsent`, `compareAndSet` and `increment`. The `linearizable`
   * check then also verifies the conditions of `create`, `update` and `delete`. Default: false.
   */
  readonly atomic?: boolean;
  /**
   * Whether the nodes have the members of {@link TransparentNode}, through which ringsim checks
   * stabilization. It must be set, to either value, if the nodes have `stored`. Default: false.
   */
  readonly transparent?: boolean;
  /** The only operations that clients may send to the store. Default: all. */
  readonly operations?: readonly OperationName[];
  /** Creates a node's store instance. Called on every boot, after the records have been recovered. */
  create(
    host: StoreHost<MessageOf<Messages>, MessageOf<Events>, MessageOf<Records>>,
    options: CustomStoreOptions & OptionsOf<Declared>,
  ): StoreNode<MessageOf<Messages>, State>;
}

/** The argument of `keyValueStore`, whose host and handlers depend on `async`. */
export interface StoreInput<
  Messages extends MessageDeclarations,
  Events extends MessageDeclarations,
  Records extends MessageDeclarations,
  State,
  Declared,
  Memory,
  Async,
  Requests,
  Transparent = boolean,
>
  extends
    Omit<
      CustomStore<Messages, Events, Records, State, Declared, Memory>,
      'create' | 'messages' | 'transparent'
    >,
    AsyncDefinition<Async, Requests> {
  /** If true, the nodes must have the members of {@link TransparentNode}. Default: false. */
  readonly transparent?: Transparent;
  /** The fields of each message kind. Only an async plug-in may omit this. */
  readonly messages?: Messages;
  /** Starts a node. Called on every boot, after the records have been recovered. */
  create(
    host: StoreHost<MessageOf<Messages>, MessageOf<Events>, MessageOf<Records>> &
      ([Async] extends [true] ? AsyncHost<Requests> : unknown),
    options: CustomStoreOptions & OptionsOf<Declared>,
  ): Created<
    StoreNode<MessageOf<Messages>, State, OperationResult>,
    State,
    Async,
    Requests,
    [Transparent] extends [true] ? TransparentNode : unknown
  >;
}

const KEYS = [...SHARED_KEYS, 'atomic', 'transparent', 'operations'];
const FIRST_NUMBER = 96;
const OPERATIONS = ['create', 'read', 'update', 'put', 'delete', ...ATOMIC_OPERATIONS];

/**
 * Validates a custom store and infers its message types from their declarations. Pass the result to
 * `loadScenario` or `cluster` as `store`, or export it from a module for `--store`.
 *
 * @throws InputError if a required member is missing or invalid
 */
export function keyValueStore<
  Messages extends MessageDeclarations = MessageDeclarations,
  Events extends MessageDeclarations = MessageDeclarations,
  Records extends MessageDeclarations = MessageDeclarations,
  State = unknown,
  const Declared extends { readonly [K in keyof Declared]: Parameter } = object,
  Memory = unknown,
  Async extends boolean = false,
  Requests extends RequestDeclarations = RequestDeclarations,
  Transparent extends boolean = false,
>(
  store: StoreInput<
    Messages,
    Events,
    Records,
    State,
    Declared,
    Memory,
    Async,
    Requests,
    Transparent
  >,
): Omit<CustomStore<Messages, Events, Records, State, Declared, Memory>, 'invariants'> & {
  /** A test may call an invariant that needs only the nodes. */
  readonly invariants?: Readonly<Record<string, Invariant<State>>>;
};
export function keyValueStore(store: object): object {
  adaptStore(withWireMessages(store));
  markStore(store);
  noteCallSite(store);
  noteOrigin(store, keyValueStore);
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
  const origin = path ?? 'store';
  const reject: Reject = rejecter(origin);
  const { ownsNode, atomic = false } = requireDefinition(given, 'store', reject);
  if (statesNoticeTime(given) && ownsNode !== true)
    reject('', 'is a membership protocol, not a store');
  if (typeof atomic !== 'boolean') reject('atomic', 'must be true or false');
  const members = withWireNumbers(membersOf(given as Members, KEYS, origin), FIRST_NUMBER, origin);
  const { operations, transparent = false } = members;
  if (typeof transparent !== 'boolean') reject('transparent', 'must be true or false');
  optional(list(oneOf(...OPERATIONS)))(operations, `${origin}: operations`);
  const own = {
    isAtomic: atomic,
    isTransparent: transparent,
    operations: operations as AdaptedStore['operations'],
  };
  return { ...adaptPlugin('store', given, members, path, protocols), ...own };
}
