/** Adapts protocols in the form of release 0.5, which number their messages and keep their own view. */

import type { Address } from '../../host/base/address';
import type { Host } from '../../host/host';
import { CheckedMembership } from '../../membership/checked-membership';
import type { Membership, MembershipListener } from '../../membership/core/membership';
import type { Guarantees, ParameterProblem } from '../../membership/core/membership-protocol';
import type { Parameter, ParameterValue } from '../../membership/core/parameters';
import { type AnyProtocol, type CustomProtocolName } from '../../membership/protocols';
import type { Message } from '../../host/base/message';
import type { PluginMessages } from '../running/plugin-messages';
import {
  type CustomMessage,
  type CustomMessages,
  type MessageOf,
  type Members,
  type Reject,
  rejecter,
  requireKnownKeys,
} from './plugin-definition';
import { type InternalDefinition, membersOf, timesInTicks } from './internal-definition';

/**
 * The options that a custom protocol receives: its parameters, with times in ticks, and the
 * introducers (seed nodes).
 */
export type CustomProtocolOptions = Readonly<Record<string, ParameterValue>> & {
  readonly introducers: readonly Address[];
};

/**
 * The form of a protocol in release 0.5, which `ProtocolDefinition` replaces.
 * `create` returns one instance per node, and ringsim calls the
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

const KEYS = ['name', 'messages', 'parameters', 'create', 'problem', 'tolerates', 'noticeTicks'];
const NUMBER_MIN = 224;
const NUMBER_MAX = 255;

/** Without messages to tell by, a definition is in this form if it was valid in release 0.5. */
export function isLegacy({ messages, parameters, ownsNode, async }: Members): boolean {
  if (async === true) return false;
  const declared = Object.values(messages as Members);
  if (declared.length === 0) return parameters !== undefined && ownsNode === undefined;
  return declared.some((each) => 'number' in Object(each));
}

/** @param guarantees the keys that it shares with later membership protocols */
export function convertLegacy(
  given: Members,
  guarantees: string[],
  origin: string,
): InternalDefinition {
  requireNumbers(given['messages'] as Members, rejecter(origin));
  const members = membersOf(given, [...KEYS, ...guarantees], origin);
  return { members, times: timesInTicks(given, members, origin), usesPluginHost: false };
}

export function legacyFactory(given: unknown, messages: PluginMessages): AnyProtocol['create'] {
  return (host, options, listener) =>
    new CheckedMembership(
      (given as CustomProtocol<unknown>).create(hostFor(host, messages), options, listener),
      (message) => messages.fromWire(message),
    );
}

/** Returns a host that checks and qualifies the messages that a custom protocol sends. */
function hostFor(host: Host, messages: PluginMessages): Host {
  const { self, boot, storageId, maxMessageBytes, random } = host;
  return {
    self,
    boot,
    storageId,
    maxMessageBytes,
    random,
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
    requireKnownKeys(declared, ['number', 'fields'], `messages.${kind}`, reject);
  }
}
