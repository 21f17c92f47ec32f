/** Defines and validates user-supplied membership protocols. */

import type { Address } from '../../node/base/address';
import type { Host } from '../../node/host/host';
import { siteSuffix } from '../../common/failure-site';
import { CheckedMembership } from '../../node/membership/checked-membership';
import type { Membership, MembershipListener } from '../../node/membership/core/membership';
import type { Guarantees, ParameterProblem } from '../../node/membership/core/membership-protocol';
import type { Parameter, ParameterValue } from '../../node/membership/core/parameters';
import {
  type AnyProtocol,
  PROTOCOLS,
  type CustomProtocolName,
} from '../../node/membership/protocols';
import type { Message } from '../../node/base/message';
import type { DeclarationTable } from '../../node/custom-store/declarations';
import { PluginMessages } from '../../node/custom-store/plugin-messages';
import { nodeMessages } from '../../node/node';
import { InputError } from '../../common/input-error';
import { fileKeyOf, requireParameter, parameterDefault } from './membership';
import {
  type CustomMessage,
  type CustomMessages,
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
 * The options that a custom protocol receives: its parameters, with times in ticks, and the
 * introducers (seed nodes).
 */
export type CustomProtocolOptions = Readonly<Record<string, ParameterValue>> & {
  readonly introducers: readonly Address[];
};

/**
 * A custom membership protocol. `create` returns one instance per node, and ringsim calls the
 * instance's handlers for each event. The instance must do all I/O through the `Host` that it is
 * given, finish its work before each handler returns, and use no global state.
 */
export interface CustomProtocol<
  Options = CustomProtocolOptions,
  Messages extends CustomMessages = CustomMessages,
> extends Guarantees<Options> {
  /** The name that scenarios use: up to 31 letters, digits and dashes, starting with a letter. */
  readonly name: string;
  /** Message kinds by name. */
  readonly messages: Messages;
  /**
   * The protocol's parameters by name. Scenario files write each name without its `Ticks` suffix.
   */
  readonly parameters: Readonly<Record<string, Parameter>>;
  /**
   * Checks the options for conflicts between parameters. Returns the conflict, or undefined if
   * there is none.
   */
  problem?(options: Options, nodes: number): ParameterProblem | undefined;
  /** Ticks that a member can be paused without being removed. If omitted, nothing is guaranteed. */
  pauseToleranceTicks?(options: Options, nodes: number): number;
  /** The highest message loss rate, from 0 to 1, at which no live member is removed. Default: 0. */
  readonly lossTolerance?: number;
  /** The smallest message size limit, in bytes, that the protocol can run with. Default: 1. */
  readonly minMessageBytes?: number;
  /** Former name of `minMessageBytes`, kept as an alias. */
  readonly leastMessageBytes?: number;
  /** Creates a node's membership instance. Called on every boot. */
  create(
    host: Host<MessageOf<Messages>>,
    options: Options,
    listener: MembershipListener,
  ): Membership<MessageOf<Messages>>;
}

/** A custom protocol that has passed validation. */
export interface ValidatedProtocol<
  Options = CustomProtocolOptions,
  Messages extends CustomMessages = CustomMessages,
> extends CustomProtocol<Options, Messages> {
  readonly name: CustomProtocolName;
}

const NUMBER_MIN = 224;
const NUMBER_MAX = 255;
const PLACE = 'protocol';
const FORMER_NAMES = {
  pauseToleranceTicks: 'patienceTicks',
  lossTolerance: 'lossStood',
  minMessageBytes: 'leastMessageBytes',
};
const KEYS = [
  'name',
  'messages',
  'parameters',
  'create',
  'problem',
  'tolerates',
  'noticeTicks',
  'mergeTicks',
  ...Object.entries(FORMER_NAMES).flat(),
];
const PARAMETER_KEYS = ['kind', 'what', 'default', 'min', 'max', 'words', 'inCourse', 'before'];

/**
 * Validates a custom protocol and infers its message types from their declarations. Pass the result
 * to `loadScenario` or `cluster` as `protocol`, or export it from a module for `--protocol`.
 *
 * @throws InputError if a required member is missing or invalid
 */
export function membershipProtocol<
  Options = CustomProtocolOptions,
  Messages extends CustomMessages = CustomMessages,
>(protocol: CustomProtocol<Options, Messages>): ValidatedProtocol<Options, Messages> {
  requireProtocol(protocol, PLACE);
  toleratedBy(protocol, PLACE);
  noteCallSite(protocol);
  return protocol as ValidatedProtocol<Options, Messages>;
}

/**
 * Validates a custom protocol and adapts it to the internal interface.
 * @param path the module that the protocol was loaded from, if any
 * @throws InputError if a required member is missing or invalid
 */
export function adaptProtocol(given: unknown, path?: string): [string, AnyProtocol] {
  const origin = path ?? PLACE;
  const messages = new PluginMessages('protocol', requireProtocol(given, origin), [nodeMessages]);
  const protocol = given as CustomProtocol<unknown>;
  const { name, parameters } = protocol;
  messages.warnings.push(
    ...unknownKeys(given, KEYS),
    ...unknownKeysIn(given, 'messages', ['number', 'fields']),
    ...unknownKeysIn(given, 'parameters', PARAMETER_KEYS),
  );
  /**
   * Calls a function of the custom protocol during setup, and converts any exception to an
   * `InputError`.
   */
  const callUserCode = <T>(part: string, ask: () => T): T => {
    try {
      return ask();
    } catch (error) {
      throw new InputError(`${origin}: ${part}`, `threw ${String(error)}${siteSuffix(error)}`);
    }
  };
  const ticksOf = (
    part: 'noticeTicks' | 'pauseToleranceTicks' | 'patienceTicks' | 'mergeTicks',
    options: unknown,
    nodes: number,
  ): number => {
    const ticks: unknown = callUserCode(part, () => protocol[part]?.(options, nodes) ?? 0);
    if (Number.isSafeInteger(ticks) && Number(ticks) >= 0) return Number(ticks);
    const allowed = 'expected a non-negative integer number of ticks';
    throw new InputError(`${origin}: ${part}`, `returned ${String(ticks)}: ${allowed}`);
  };
  const pauseTolerance = 'patienceTicks' in protocol ? 'patienceTicks' : 'pauseToleranceTicks';
  const known = {
    messages: messages.catalog,
    warnings: messages.warnings,
    parameters,
    path,
    definedAt: callSiteOf(given),
    problem: (options: unknown, nodes: number) =>
      callUserCode('problem', () => protocol.problem?.(options, nodes)),
    noticeTicks: (options: unknown, nodes: number) => ticksOf('noticeTicks', options, nodes),
    patienceTicks: (options: unknown, nodes: number) => ticksOf(pauseTolerance, options, nodes),
    mergeTicks: (options: unknown, nodes: number) => ticksOf('mergeTicks', options, nodes),
    tolerates: toleratedBy(given, origin),
    lossStood: protocol.lossTolerance ?? protocol.lossStood ?? 0,
    leastMessageBytes: protocol.minMessageBytes ?? protocol.leastMessageBytes,
    create: (host: Host, options: unknown, listener: MembershipListener) =>
      new CheckedMembership(
        protocol.create(hostFor(host, messages), options, listener),
        (message) => messages.fromWire(message),
      ),
  };
  // The cast is safe because options are validated against `parameters` before the protocol sees
  // them.
  return [name, known as unknown as AnyProtocol];
}

/** Returns a host that checks and qualifies the messages that a custom protocol sends. */
function hostFor(host: Host, messages: PluginMessages): Host {
  const { self, boot, storageId, maxMessageBytes, random } = host;
  return {
    ...{ self, boot, storageId, maxMessageBytes, random },
    get disk() {
      return host.disk;
    },
    monotonicNow: () => host.monotonicNow(),
    wallNow: () => host.wallNow(),
    send: (to: Address, message: Message) => {
      host.send(to, messages.toWire(to, message));
    },
    setTimer: (delay, kind, data) => host.setTimer(delay, kind, data),
    cancel: (timer) => {
      host.cancel(timer);
    },
    abort: () => host.abort(),
    reboot: () => host.reboot!(),
    record: (event) => {
      host.record(event);
    },
  };
}

/** Validates a custom protocol and returns its message declarations. */
function requireProtocol(given: unknown, origin: string): DeclarationTable {
  const reject: Reject = rejecter(origin);
  const { name, messages, parameters, ...rest } = requireDefinition(given, 'protocol', reject);
  if (PROTOCOLS.has(name)) reject('name', `a protocol named ${name} already exists`);
  if (rest['noticeTicks'] === undefined)
    reject('noticeTicks', 'is required in a membership protocol; if this is a store, use --store');
  for (const method of ['noticeTicks', 'create']) {
    if (typeof rest[method] !== 'function') reject(method, 'must be a function');
  }
  for (const [current, former] of Object.entries(FORMER_NAMES)) {
    if (current in rest && former in rest)
      reject(former, `is the former name of ${current}; remove it`);
  }
  for (const [parameter, declared] of Object.entries(tableOf(parameters, 'parameters', reject))) {
    if (['protocol', 'introducers', 'preset'].includes(parameter)) {
      reject(`parameters.${parameter}`, 'this name is reserved');
    }
    const place = `${origin}: parameters.${parameter}`;
    requireDeclared(place, declared as Parameter);
    requireCompatibleKind(place, parameter, declared as Parameter);
  }
  requireNumbers(messages, reject);
  return requireDeclarations('messages', messages, reject);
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

function limitsOf(declared: Parameter): readonly unknown[] {
  if (declared.kind === 'time') return [declared.min];
  return 'min' in declared ? [declared.min, declared.max] : [];
}

function requireNumbers(messages: Readonly<Record<string, unknown>>, reject: Reject): void {
  const numbers = new Set<unknown>();
  for (const [kind, declared] of Object.entries(messages)) {
    const { number } = (declared as Partial<CustomMessage> | null) ?? {};
    const isInRange = Number.isInteger(number) && number! >= NUMBER_MIN && number! <= NUMBER_MAX;
    if (!isInRange || numbers.has(number)) {
      const allowed = `expected a unique integer from ${NUMBER_MIN} to ${NUMBER_MAX}`;
      reject(`messages.${kind}.number`, `cannot be ${String(number)}: ${allowed}`);
    }
    numbers.add(number);
  }
}
