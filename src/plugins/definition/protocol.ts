/** The plain way to define a protocol, which owns its node and may use `await`. */

import type { Parameter } from '../../membership/core/parameters';
import type { CustomProtocolName } from '../../membership/protocols';
import type { RequestDeclarations } from '../running/async-api';
import { noteOrigin, withWireMessages } from './async-definition';
import { adaptProtocol } from './custom-protocol';
import type { ProtocolDefinition, ProtocolInput } from './custom-protocol';
import {
  type Members,
  type MessageDeclarations,
  noteCallSite,
  rejecter,
} from './plugin-definition';

/** The members of `membershipProtocol` that `protocol` implies or has no use for. */
type Omitted = 'async' | 'ownsNode' | 'mergeTicks' | 'pauseToleranceTicks' | 'lossTolerance';

/** Adds what `protocol` implies, and validates nothing else. */
export function plainDefinition(given: object): object {
  const definition: Members = { async: true, ownsNode: true, ...given };
  for (const key of ['async', 'ownsNode'].filter((each) => definition[each] !== true))
    rejecter('protocol')(
      key,
      'is always true in `protocol`; remove it, or use `membershipProtocol`',
    );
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
  >,
): ProtocolDefinition<Messages, Events, Records, State, Declared, Memory> & {
  readonly name: CustomProtocolName;
};
export function protocol(given: object): object {
  const definition = plainDefinition(given);
  adaptProtocol(withWireMessages(definition));
  noteCallSite(definition);
  noteOrigin(definition, protocol);
  return definition;
}
