/** Simulated nodes that run only SWIM. */

import type { Address } from '../../../src/host/base/address';
import { MemberColumns } from '../../../src/membership/swim/table/member-columns';
import { Swim } from '../../../src/membership/swim/swim';
import { swimMessages } from '../../../src/membership/swim/swim-messages';
import { LIFEGUARD_LAN, type SwimParameters } from '../../../src/membership/swim/swim-options';
import type { NetworkOptions } from '../../../src/simulation/network/emulnet';
import { range } from '../../support/course-logs';
import { MembershipCluster } from './membership-cluster';

export interface SwimClusterOptions {
  readonly seed: string;
  readonly nodes: number;
  /** Overrides of memberlist's LAN preset. */
  readonly parameters?: Partial<SwimParameters>;
  readonly introducers?: readonly Address[];
  readonly network?: Partial<NetworkOptions>;
  /** If true, nodes start with a complete view instead of joining. */
  readonly converged?: boolean;
}

interface Row {
  readonly member: Address;
  readonly state: string;
  readonly incarnation: number;
}

export class SwimCluster extends MembershipCluster {
  constructor({ parameters, introducers = [1], converged, ...options }: SwimClusterOptions) {
    const swim = { ...LIFEGUARD_LAN, ...parameters, introducers };
    const all = range(1, options.nodes);
    super({
      ...options,
      messages: swimMessages,
      create: (host, listener) => {
        const isConverged = converged === true && host.boot === 1;
        return new Swim(
          host,
          swim,
          listener,
          isConverged ? MemberColumns.converged(all) : undefined,
        );
      },
    });
  }

  rows(node: Address): readonly Row[] {
    return this.simulation.inspect(node) as Row[];
  }

  /** Returns a node's membership table entry for a member. */
  row(member: Address, seenBy: Address): Row | undefined {
    return this.rows(seenBy).find((row) => row.member === member);
  }

  /** How many messages of a kind were sent by all nodes. */
  sent(kind: string): number {
    const { number } = swimMessages.kinds().find(({ name }) => name === kind)!;
    return this.simulation.net.sentOf(number).sent;
  }
}
