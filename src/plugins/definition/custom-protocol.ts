/** Defines and validates user-supplied membership protocols. */

import type { Parameter } from '../../membership/core/parameters';
import { type AnyProtocol, PROTOCOLS, type CustomProtocolName } from '../../membership/protocols';
import { InputError } from '../../common/input-error';
import { optional, whole } from '../../common/validators';
import { fileKeyOf } from '../../membership/core/parameter-values';
import {
  type MessageOf,
  type Reject,
  type Members,
  type MessageDeclarations,
  type OptionsOf,
  type PluginDefinition,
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
import { ticksOf } from './definition-times';
import type { PluginHost, PluginNode } from '../running/plugin-api';
import { PluginMembership } from '../running/plugin-membership';
import { PluginView } from '../running/plugin-view';
import type { PropertyMonitor } from '../running/property-monitor';

/**
 * A protocol's client operations. Each receives the result of the node's `create`, and a number
 * that differs from that of every other action in the run, unless a scenario chooses it.
 */
type Actions<Instance> = Readonly<Record<string, (node: Instance, value: number) => unknown>>;

/**
 * A custom membership protocol. `create` returns one instance per node. The instance must do all I/O
 * through its host, finish its work before each handler returns, and use no global state.
 */
export interface ProtocolDefinition<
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
  OptionsOf<Declared>
> {
  /** The client operations, by name. */
  // eslint-disable-next-line @typescript-eslint/no-explicit-any -- a copy may have another `create`
  readonly actions?: Actions<any>;
  /** Extra ticks that checks allow for the sides of a healed partition to merge. Default: 0. */
  mergeTicks?(options: OptionsOf<Declared>, nodes: number): number;
  /** Ticks that a member can be paused without being removed. If omitted, nothing is guaranteed. */
  pauseToleranceTicks?(options: OptionsOf<Declared>, nodes: number): number;
  /** The highest message loss rate, from 0 to 1, at which no live member is removed. Default: 0. */
  readonly lossTolerance?: number;
  /**
   * The largest cluster that the protocol is built for, at least 2. No conformance case and no
   * generated fault makes the cluster larger. Default: no limit.
   */
  readonly maxNodes?: number;
  /** The smallest message size limit, in bytes, that the protocol can run with. Default: 1. */
  readonly minMessageBytes?: number;
  /** Starts the protocol on a node. Called on every boot, after the records have been recovered. */
  create(
    host: PluginHost<MessageOf<Messages>, MessageOf<Events>, MessageOf<Records>>,
    options: OptionsOf<Declared>,
  ): PluginNode<MessageOf<Messages>, State>;
}

/** The argument of `membershipProtocol`, whose host and handlers depend on `async`. */
export interface ProtocolInput<
  Messages extends MessageDeclarations,
  Events extends MessageDeclarations,
  Records extends MessageDeclarations,
  State,
  Declared,
  Memory,
  Async,
  Requests,
  Instance = unknown,
>
  extends
    Omit<
      ProtocolDefinition<Messages, Events, Records, State, Declared, Memory>,
      'create' | 'messages' | 'actions'
    >,
    AsyncDefinition<Async, Requests> {
  /** The fields of each message kind. Only an async plug-in may omit this. */
  readonly messages?: Messages;
  /** Starts a node. Called on every boot, after the records have been recovered. */
  create(
    host: PluginHost<MessageOf<Messages>, MessageOf<Events>, MessageOf<Records>> &
      ([Async] extends [true] ? AsyncHost<Requests> : unknown),
    options: OptionsOf<Declared>,
  ): Created<PluginNode<MessageOf<Messages>, State>, State, Async, Requests, Instance>;
  /** The client operations, by name. Searches run them, and scenarios do with `act`. */
  readonly actions?: Actions<Instance>;
}

const GUARANTEES = ['mergeTicks', 'maxNodes', 'pauseToleranceTicks', 'lossTolerance'];
const KEYS = [...SHARED_KEYS, ...GUARANTEES, 'minMessageBytes', 'actions'];
/** Unknown keys for which the nearest known key would be the wrong advice. */
const SYNONYMS = {
  patienceTicks: 'pauseToleranceTicks',
  lossStood: 'lossTolerance',
  leastMessageBytes: 'minMessageBytes',
};
const NUMBERED =
  'ringsim numbers the messages, so remove it; `create(host, options)` must also start the protocol, which reports members with host.updateView (see docs/guides/custom-membership.md)';
const FIRST_NUMBER = 224;

/**
 * Validates a custom protocol and infers its message types from their declarations. Pass the result
 * to `loadScenario` or `cluster` as `protocol`, or export it from a module for `--protocol`.
 *
 * @throws InputError if a required member is missing or invalid
 */
export function membershipProtocol<
  Messages extends MessageDeclarations = MessageDeclarations,
  Events extends MessageDeclarations = MessageDeclarations,
  Records extends MessageDeclarations = MessageDeclarations,
  State = unknown,
  const Declared extends { readonly [K in keyof Declared]: Parameter } = object,
  Memory = unknown,
  Async extends boolean = false,
  Requests extends RequestDeclarations = RequestDeclarations,
  Instance = unknown,
>(
  protocol: ProtocolInput<
    Messages,
    Events,
    Records,
    State,
    Declared,
    Memory,
    Async,
    Requests,
    Instance
  >,
): ProtocolDefinition<Messages, Events, Records, State, Declared, Memory> & {
  readonly name: CustomProtocolName;
};
export function membershipProtocol(protocol: object): object {
  adaptProtocol(withWireMessages(protocol));
  noteCallSite(protocol);
  noteOrigin(protocol, membershipProtocol);
  return protocol;
}

/**
 * Validates a custom protocol and adapts it to the internal interface.
 * @param path the module that the protocol was loaded from, if any
 * @throws InputError if a required member is missing or invalid
 */
export function adaptProtocol(given: unknown, path?: string): [string, AnyProtocol] {
  const origin = path ?? 'protocol';
  const plugin = adaptPlugin('protocol', given, protocolMembers(given, origin), path);
  const { name, messages, parameters, definedAt, problem, noticeTicks, tolerates } = plugin;
  for (const [parameter, declared] of Object.entries(parameters))
    requireCompatibleKind(`${origin}: parameters.${parameter}`, parameter, declared);
  const protocol = given as ProtocolDefinition;
  optional(whole(2))(protocol.maxNodes, `${origin}: maxNodes`);
  const known = {
    parameters,
    path,
    definedAt,
    problem,
    noticeTicks,
    tolerates,
    plugin,
    messages: messages.catalog,
    pauseToleranceTicks: ticksOf(given, origin, 'pauseToleranceTicks'),
    mergeTicks: ticksOf(given, origin, 'mergeTicks'),
    maxNodes: protocol.maxNodes,
    lossTolerance: protocol.lossTolerance ?? 0,
    minMessageBytes: protocol.minMessageBytes,
    create: createMembership,
  };
  // The cast is safe because options are validated against `parameters` before the protocol sees
  // them.
  return [name, known as unknown as AnyProtocol];
}

const createMembership: AnyProtocol['create'] = (nodeHost, _options, listener, views) => {
  const monitor = views as PropertyMonitor;
  const host = monitor.hostFor(nodeHost);
  return new PluginMembership(host, monitor, new PluginView(host, listener));
};

function protocolMembers(given: unknown, origin: string): Members {
  const reject: Reject = rejecter(origin);
  const definition = requireDefinition(given, 'protocol', reject);
  const { name, messages, ownsNode } = definition;
  if (PROTOCOLS.has(name)) reject('name', `a protocol named ${name} already exists`);
  if (!statesNoticeTime(given) && ownsNode !== true)
    reject('noticeTicks', 'is required in a membership protocol; if this is a store, use --store');
  for (const [kind, declared] of Object.entries(messages))
    if (typeof (declared as Members | null)?.['number'] === 'number')
      reject(`messages.${kind}.number`, NUMBERED);
  for (const [synonym, key] of Object.entries(SYNONYMS))
    if (synonym in definition) reject(synonym, `is an unknown key; rename it to ${key}`);
  return withWireNumbers(membersOf(given as Members, KEYS, origin), FIRST_NUMBER, origin);
}

/**
 * Throws if a custom protocol's parameter has the same name as a built-in protocol's parameter but
 * a different type. Scenario files use one schema for all protocols, so a name can have only one
 * type.
 */
function requireCompatibleKind(place: string, parameter: string, declared: Parameter): void {
  const word = fileKeyOf(parameter);
  for (const [protocol, { parameters }] of PROTOCOLS) {
    for (const [name, known] of Object.entries<Parameter>(parameters)) {
      if (fileKeyOf(name) !== word || isSameKind(known, declared)) continue;
      throw new InputError(
        place,
        `conflicts with the \`${word}\` parameter of ${protocol}, which has a different kind`,
      );
    }
  }
}

function isSameKind(known: Parameter, declared: Parameter): boolean {
  if (known.kind !== 'word' || declared.kind !== 'word') return known.kind === declared.kind;
  return known.words.join() === declared.words.join();
}
