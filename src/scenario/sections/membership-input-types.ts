/** Input types for membership, derived from each protocol's options. */

import type { HeartbeatOptions } from '../../membership/heartbeat/heartbeat';
import type { PhiOptions } from '../../membership/phi/phi';
import type { CustomProtocolName } from '../../membership/protocols';
import type { SwimOptions } from '../../membership/swim/swim-options';
import type { Count, Duration, NodeSpec } from '../values/value-input-types';

/**
 * Input type of a protocol's parameters. Times have units, and their names drop the `Ticks` suffix.
 */
export type ParameterSpec<Options> = {
  readonly [
    K in Exclude<keyof Options, 'introducers'> & string as K extends `${infer Word}Ticks` ? Word : K
  ]?: K extends `${string}Ticks` ? Duration : Options[K] extends number ? Count : Options[K];
};

/** Input type for the seed nodes of a protocol. */
export interface IntroducerSpec {
  /** Seed nodes that other nodes join through. Default: n1. */
  readonly introducers?: readonly NodeSpec[];
}

/** The parameters of each built-in protocol. The scenario reference lists their defaults. */
export interface MembershipSpecOf {
  readonly heartbeat: ParameterSpec<HeartbeatOptions>;
  readonly swim: ParameterSpec<SwimOptions>;
  readonly lifeguard: ParameterSpec<SwimOptions> & {
    /** The Serf or memberlist profile that supplies the parameter defaults. Default: `serf`. */
    readonly preset?:
      | 'serf'
      | 'serf-wan'
      | 'serf-local'
      | 'memberlist'
      | 'memberlist-wan'
      | 'memberlist-local'
      /** Aliases for the Serf profiles. */
      | 'lan'
      | 'wan'
      | 'local';
  };
  readonly phi: ParameterSpec<PhiOptions>;
}

/**
 * Selects a custom protocol, by the `name` that `membershipProtocol` returns, and sets its
 * parameters.
 */
export interface CustomMembershipSpec extends IntroducerSpec {
  readonly protocol: CustomProtocolName;
  readonly [parameter: string]: unknown;
}

/** A membership protocol (`heartbeat` by default) and its parameters. */
export type MembershipSpec =
  | CustomMembershipSpec
  | (MembershipSpecOf['heartbeat'] & IntroducerSpec & { readonly protocol?: 'heartbeat' })
  | {
      [P in keyof MembershipSpecOf]: MembershipSpecOf[P] &
        IntroducerSpec & { readonly protocol: P };
    }[keyof MembershipSpecOf];
