/** State and callbacks shared by the components of one SWIM node. */

import type { Address } from '../../host/base/address';
import type { Host } from '../../host/host';
import type { MembershipListener } from '../core/membership';
import type { MembershipEvent } from '../core/membership-events';
import { sampleMembers, type Members } from './table/members';
import type { SwimMessage } from './swim-messages';
import type { SwimOptions } from './swim-options';

export interface SwimNode {
  readonly host: Host;
  readonly options: SwimOptions;
  readonly listener: MembershipListener;
  /** Every member that the node has ever known, including itself. */
  readonly members: Members;
  /** This node's own index in `members`. A node always lists itself as ALIVE. */
  readonly selfIndex: number;
  send(to: Address, message: SwimMessage): void;
  record(event: MembershipEvent): void;
  /** Called when a member enters the view. */
  onJoined(): void;
  /** Called when a member is declared dead or leaves. */
  onRemoved(): void;
  /** Called when this node refutes an update about itself. */
  onRefuted(): void;
  /** Called when a node outside the view turns out to be alive. */
  onNonMemberSeen(from: Address): void;
}

/** Returns the indices of up to `count` random members that pass a filter, excluding this node. */
export function sampleOthers(
  { host, members, selfIndex }: SwimNode,
  count: number,
  isAcceptable: (state: number, index: number) => boolean,
): number[] {
  return sampleMembers(
    members,
    host.random,
    count,
    (index) => index !== selfIndex && isAcceptable(members.stateAt(index), index),
  );
}
