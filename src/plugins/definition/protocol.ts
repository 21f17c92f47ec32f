/** The plain way to define a protocol, which owns its node and may use `await`. */

import type { Parameter } from '../../membership/core/parameters';
import type { CustomProtocolName } from '../../membership/protocols';
import type { RequestDeclarations } from '../running/async-api';
import type { PluginTime } from '../running/plugin-time';
import type { TIME_NAMES } from './internal-definition';
import { noteOrigin, withWireMessages } from './async-definition';
import { adaptProtocol, IS_PLAIN } from './custom-protocol';
import type { ProtocolDefinition, ProtocolInput } from './custom-protocol';
import { type MessageDeclarations, noteCallSite, type OptionsOf } from './plugin-definition';

type ComputedTime<Options> = PluginTime | ((options: Options, nodes: number) => PluginTime);

/** The times that `protocol` takes. */
export interface ProtocolTimes<Options> {
  /** The longest time that the cluster needs to recover. Required with `eventually`. */
  readonly settleTime?: ComputedTime<Options>;
  /** Sets the length of generated faults. Default: `settleTime`, or else 1,000 ticks. */
  readonly noticeTime?: ComputedTime<Options>;
  /** The largest step that `clock` faults make. By default, it follows the protocol's timeouts. */
  readonly maxClockStep?: PluginTime;
  /** The longest time by which `slow-disk` faults delay a sync. It has the same default. */
  readonly maxDiskDelay?: PluginTime;
}

/** The members of `membershipProtocol` that `protocol` implies, renames or has no use for. */
type Omitted =
  | keyof typeof TIME_NAMES
  | 'async'
  | 'ownsNode'
  | 'mergeTicks'
  | 'pauseToleranceTicks'
  | 'lossTolerance';

/** Adds what `protocol` implies, without validation. */
export function plainDefinition(given: object): object {
  const definition = { async: true, ownsNode: true, ...given, [IS_PLAIN]: true };
  return Object.setPrototypeOf(
    definition,
    Reflect.getPrototypeOf(Object(given) as object),
  ) as object;
}

/**
 * Defines a protocol that is the only code on its nodes. It may use promises, timers and `dgram`.
 * Call this at the top level of a module, and export the result.
 *
 * @throws InputError if a required member is missing or invalid
 */
export function protocol<
  Messages extends MessageDeclarations = MessageDeclarations,
  Events extends MessageDeclarations = MessageDeclarations,
  Records extends MessageDeclarations = MessageDeclarations,
  State = unknown,
  const Declared extends { readonly [K in keyof Declared]: Parameter } = object,
  Memory = unknown,
  Requests extends RequestDeclarations = RequestDeclarations,
  Instance = unknown,
>(
  definition: Omit<
    ProtocolInput<Messages, Events, Records, State, Declared, Memory, true, Requests, Instance>,
    Omitted
  > &
    ProtocolTimes<OptionsOf<Declared>>,
): ProtocolDefinition<Messages, Events, Records, State, Declared, Memory> &
  ProtocolTimes<OptionsOf<Declared>> & { readonly name: CustomProtocolName };
export function protocol(given: object): object {
  const definition = plainDefinition(given);
  adaptProtocol(withWireMessages(definition));
  noteCallSite(definition);
  noteOrigin(definition, protocol);
  return definition;
}
