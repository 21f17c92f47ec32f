/** The registry of membership protocols that scenarios can select. */

import type { Address } from '../host/base/address';
import { heartbeat } from './heartbeat/heartbeat-protocol';
import type { HeartbeatOptions } from './heartbeat/heartbeat';
import type { MembershipProtocol } from './core/membership-protocol';
import type { MembershipOptions } from './core/parameters';
import { phi } from './phi/phi-protocol';
import type { PhiOptions } from './phi/phi';
import { lifeguard, swim } from './swim/swim-protocol';
import type { SwimOptions } from './swim/swim-options';

/**
 * Any membership protocol, regardless of its options type. Scenario validation ensures that a
 * protocol receives options of the right type.
 */
export type AnyProtocol = MembershipProtocol<MembershipOptions>;
export type Protocols = ReadonlyMap<string, AnyProtocol>;

/** Complete options of a built-in protocol. */
export type BuiltInMembershipOptions =
  | ({ readonly protocol: 'heartbeat' } & HeartbeatOptions)
  | ({ readonly protocol: 'swim' | 'lifeguard' } & SwimOptions)
  | ({ readonly protocol: 'phi' } & PhiOptions);

/** The name of a user-defined protocol, as returned by `membershipProtocol`. */
export type CustomProtocolName = string & { readonly ofProtocol: 'user' };

/**
 * Selects a user-defined protocol and overrides some of its parameters. Durations are in whole
 * ticks.
 */
export interface CustomMembershipOptions {
  readonly protocol: CustomProtocolName;
  readonly introducers?: readonly Address[];
  readonly [parameter: string]: unknown;
}

/** Selects a protocol (`heartbeat` by default) and overrides some of its parameters. */
export type MembershipInput =
  | ({ readonly protocol?: 'heartbeat' } & Partial<HeartbeatOptions>)
  | ({ readonly protocol: 'swim' | 'lifeguard' } & Partial<SwimOptions>)
  | ({ readonly protocol: 'phi' } & Partial<PhiOptions>)
  | CustomMembershipOptions;

/** The built-in protocols. */
export const PROTOCOLS: Protocols = new Map(
  Object.entries({ heartbeat, swim, lifeguard, phi }) as unknown as [string, AnyProtocol][],
);

/**
 * Key under which options carry a user-defined protocol. A symbol keeps the protocol's code out of
 * JSON and parameter listings, but still survives object spread. It is a registered symbol, because
 * `jest.resetModules` loads a second copy of the library.
 */
const CUSTOM_PROTOCOL = Symbol.for('ringsim.customProtocol');

/** Returns the user-defined protocol attached to the options, or undefined for a built-in one. */
export function customProtocolOf(options: object): AnyProtocol | undefined {
  return (options as { readonly [CUSTOM_PROTOCOL]?: AnyProtocol })[CUSTOM_PROTOCOL];
}

/**
 * Returns the options, with the protocol's definition attached if they select a user-defined
 * protocol.
 */
export function withProtocol<T extends { readonly protocol: string }>(
  options: T,
  protocols: Protocols,
): T {
  const protocol = protocols.get(options.protocol);
  if (protocol === undefined || PROTOCOLS.get(options.protocol) === protocol) return options;
  return { ...options, [CUSTOM_PROTOCOL]: protocol };
}

export function protocolOf(options: MembershipOptions): AnyProtocol {
  const protocol = customProtocolOf(options) ?? PROTOCOLS.get(options.protocol);
  if (protocol === undefined)
    throw new RangeError(`unknown membership protocol ${options.protocol}`);
  return protocol;
}

/** Returns the options if they select the heartbeat protocol, and undefined otherwise. */
export function asHeartbeat(options: MembershipOptions): HeartbeatOptions | undefined {
  return options.protocol === 'heartbeat'
    ? (options as BuiltInMembershipOptions & HeartbeatOptions)
    : undefined;
}
