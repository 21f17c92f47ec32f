/** Defines and validates user-supplied key-value stores. */

import type { AdaptedStore } from '../../node/custom-store/attached-store';
import type { CustomStoreOptions, StoreHost, StoreNode } from '../../node/custom-store/store-api';
import {
  catalogOf,
  type MessageDeclarations,
  type MessageOf,
  type Reject,
  rejecter,
  requireDefinition,
} from './plugin-definition';

/**
 * A custom key-value store. `create` returns one instance per node. The instance must do all I/O
 * through the host that it is given, finish its work before each handler returns, and use no global
 * state.
 */
export interface CustomStore<Messages extends MessageDeclarations = MessageDeclarations> {
  /** Up to 31 letters, digits and dashes, starting with a letter. */
  readonly name: string;
  /** The fields of each message kind, for at most 32 kinds. */
  readonly messages: Messages;
  /** Creates a node's store instance. Called on every boot. */
  create(
    host: StoreHost<MessageOf<Messages>>,
    options: CustomStoreOptions,
  ): StoreNode<MessageOf<Messages>>;
}

/** The wire numbers for a store's messages. No built-in message or custom protocol uses them. */
const FIRST_NUMBER = 96;
const KINDS_MAX = 32;

/**
 * Validates a custom store and infers its message types from their declarations. Pass the result to
 * `loadScenario` or `cluster` as `store`, or export it from a module for `--store`.
 *
 * @throws InputError if a required member is missing or invalid
 */
export function keyValueStore<Messages extends MessageDeclarations>(
  store: CustomStore<Messages>,
): CustomStore<Messages> {
  adaptStore(store);
  return store;
}

/**
 * Validates a custom store and adapts it to the internal interface.
 * @param path the module that the store was loaded from, if any
 * @throws InputError if a required member is missing or invalid
 */
export function adaptStore(given: unknown, path?: string): AdaptedStore {
  const reject: Reject = rejecter(path ?? 'store');
  const { name, messages, create, noticeTicks } = requireDefinition(given, 'store', reject);
  if (noticeTicks !== undefined) reject('', 'is a membership protocol, not a store');
  if (typeof create !== 'function') reject('create', 'must be a function');
  const declared = Object.entries(messages);
  if (declared.length > KINDS_MAX) reject('messages', `can have at most ${KINDS_MAX} kinds`);
  const numbered = declared.map(
    ([kind, each], i) => [kind, { ...(each as object), number: FIRST_NUMBER + i }] as const,
  );
  return {
    name,
    path,
    messages: catalogOf(Object.fromEntries(numbered), reject),
    create: (host, options) => requireHandlers((given as CustomStore).create(host, options)),
  };
}

function requireHandlers(store: Partial<StoreNode> | undefined): StoreNode {
  if (typeof store?.onOperation === 'function' && typeof store.onMessage === 'function')
    return store as StoreNode;
  throw new TypeError('create must return an object with onOperation and onMessage methods');
}
