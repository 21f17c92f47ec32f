/** The services of a node that its request path depends on. */

import type { Address } from '../base/address';
import type { VersionClock } from '../clock/hybrid-clock';
import type { Host } from '../host/host';
import type { Replica } from '../replica/replica';
import type { Store } from '../store/store';
import type { StoreOptions } from '../store/store-options';
import type { ClusterView, QuorumCalls } from './quorum-call';
import type { WriteBack } from './write-back';

export interface RequestContext extends ClusterView {
  readonly host: Host;
  readonly options: StoreOptions;
  readonly store: Store;
  readonly replica: Replica;
  readonly clock: VersionClock;
  readonly calls: QuorumCalls;
  readonly writeBack: WriteBack;
  /** Whether a node is believed to be up and connected. */
  isReachable(node: Address): boolean;
}
