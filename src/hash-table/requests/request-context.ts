/** The services of a node that its request path depends on. */

import type { Address } from '../../host/base/address';
import type { VersionClock } from '../clock/hybrid-clock';
import type { Host } from '../../host/host';
import type { Replica } from '../replica/replica';
import type { Store } from '../store/store';
import type { StoreOptions } from '../store/store-options';
import type { ClusterView, QuorumCalls } from './quorum-call';
import type { WriteBack } from './write-back';
import { laterVersion, NO_VERSION } from '../data/record';
import type { Version } from '../../host/stored-record';
import type { RequestId } from '../messages/store-messages';
import type { RoundTime } from './round-time';

export interface RequestContext extends ClusterView {
  readonly host: Host;
  readonly options: StoreOptions;
  readonly store: Pick<
    Store,
    'isAtomic' | 'guard' | 'recovery' | 'repairs' | 'promises' | 'purgeMark' | 'observer'
  >;
  readonly replica: Replica;
  readonly clock: VersionClock;
  readonly calls: QuorumCalls;
  readonly writeBack: WriteBack;
  /** Whether a node is believed to be up and connected. */
  isReachable(node: Address): boolean;
  /** See `RingPolicy.isOutdated`. */
  isRingOutdated(): boolean;
  readonly roundTime: RoundTime;
  /** See `RoundTrips.ticks`; 0 if clocks are not checked. */
  roundTripTicks(): number;
  /** Whether the node has yet to complete its first clock offset check against its peers. */
  isCheckingClock(): boolean;
  /** The interval at which timeouts are checked, which is cheaper than a timer for each request. */
  readonly sweepTicks: number;
  /** Returns an ID for a request whose client has none. */
  nextRequestId(): RequestId;
  after(ticks: number, action: () => void): void;
}

/**
 * Returns a new stamp for a write. If clock checks are enabled, it exceeds the key's locally stored
 * version, even if that one has a timestamp in the future.
 */
export function stampFor(
  { clock, replica, options }: RequestContext,
  key: string,
  above = NO_VERSION,
): Version {
  const stored = options.clockGuard === true ? replica.peek(key)?.version : undefined;
  return clock.stamp(laterVersion(above, stored));
}

const SWEEPS_PER_TIMEOUT = 20;

/** Returns the interval at which a node checks the deadlines of its commands and rounds. */
export function sweepTicksOf({ operationTimeoutTicks }: StoreOptions): number {
  return Math.ceil(operationTimeoutTicks / SWEEPS_PER_TIMEOUT);
}
