/** Input types for membership, derived from each protocol's options. */

import type { HeartbeatOptions } from '../../node/membership/heartbeat/heartbeat';
import type { PhiOptions } from '../../node/membership/phi/phi';
import type { CustomProtocolName } from '../../node/membership/protocols';
import type { SwimOptions } from '../../node/membership/swim/swim-options';
import type { Count, Duration, NodeWord } from './value-input-types';

/**
 * Input type of a protocol's parameters. Times have units, and their names drop the `Ticks` suffix.
 */
export type ParameterWords<Options> = {
  readonly [
    K in Exclude<keyof Options, 'introducers'> & string as K extends `${infer Word}Ticks` ? Word : K
  ]?: K extends `${string}Ticks` ? Duration : Options[K] extends number ? Count : Options[K];
};

/** Input type for the seed nodes of a protocol. */
export interface IntroducerWords {
  /** Seed nodes that other nodes join through. Default: n1. */
  readonly introducers?: readonly NodeWord[];
}

/** The parameters of each built-in protocol. The scenario reference lists their defaults. */
export interface MembershipWordsOf {
  readonly heartbeat: ParameterWords<HeartbeatOptions>;
  readonly swim: ParameterWords<SwimOptions>;
  readonly lifeguard: ParameterWords<SwimOptions> & {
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
  readonly phi: ParameterWords<PhiOptions>;
}

/**
 * Selects a custom protocol, by the `name` that `membershipProtocol` returns, and sets its
 * parameters.
 */
export interface UsersMembershipWords extends IntroducerWords {
  readonly protocol: CustomProtocolName;
  readonly [parameter: string]: unknown;
}

/** A membership protocol (`heartbeat` by default) and its parameters. */
export type MembershipWords =
  | UsersMembershipWords
  | (MembershipWordsOf['heartbeat'] & IntroducerWords & { readonly protocol?: 'heartbeat' })
  | {
      [P in keyof MembershipWordsOf]: MembershipWordsOf[P] &
        IntroducerWords & { readonly protocol: P };
    }[keyof MembershipWordsOf];
