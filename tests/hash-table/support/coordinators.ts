/** Creates standalone coordinators whose ring and peers the test controls. */

import type { Host } from '../../../src/host/host';
import type { RingVersion } from '../../../src/hash-table/ring/ring-version';
import { conflictResolutionOf } from '../../../src/hash-table/conflicts/make-resolution';
import { Coordinator } from '../../../src/hash-table/requests/eventual/coordinator';
import {
  type CallRules,
  type ClusterView,
  QuorumCalls,
} from '../../../src/hash-table/requests/quorum-call';
import { type Hint, WriteBack } from '../../../src/hash-table/requests/write-back';
import { IDEAL_PEERS } from '../../../src/hash-table/ring/peers';
import type { CoordinatorOptions } from '../../../src/hash-table/store/store-options';
import { VersionClock } from '../../../src/hash-table/clock/hybrid-clock';
import { FastPath } from '../../../src/hash-table/requests/linearizable/fast-path';
import { RetryMemory } from '../../../src/hash-table/replica/retry-memory';

/** A coordinator's rules and dependencies. The defaults are the course's. */
export interface CoordinatorSetting extends Partial<CallRules>, Partial<ClusterView> {
  readonly hint?: Hint | undefined;
  readonly respond?: ConstructorParameters<typeof Coordinator>[2];
  readonly clock?: 'wall' | 'hybrid';
}

export function coordinatorOn(
  host: Host,
  options: CoordinatorOptions,
  ring: () => RingVersion,
  setting: CoordinatorSetting = {},
) {
  const { pending = 'none', countHints = false, epochCheck = false, clock = 'wall' } = setting;
  const { isUp = () => true, hint } = setting;
  const { onRingMismatch = () => undefined, respond = () => undefined } = setting;
  const rules = { pending, countHints, epochCheck };
  const versions = new VersionClock(host, { clock });
  const calls = new QuorumCalls(host, options, rules, versions, {
    ring,
    isUp,
    onRingMismatch,
    peers: IDEAL_PEERS,
  });
  const writeBack = new WriteBack(host, options, conflictResolutionOf(options), hint);
  const context = { host, options, clock: versions, calls, writeBack };
  const coordinator = new Coordinator(context, new RetryMemory(options), respond);
  return {
    fastPath: new FastPath({ ...context, after: jest.fn() }, () => false),
    onOperation: coordinator.onOperation.bind(coordinator),
    onHeld: coordinator.repairs.onHeld.bind(coordinator.repairs),
    onReply: calls.onReply.bind(calls),
    onConnectionChanged: calls.onConnectionChanged.bind(calls),
    inspect: calls.inspect.bind(calls),
  };
}
