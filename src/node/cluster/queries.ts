/**
 * What a host may read from an active node. Queries are not recorded, so they must have no side
 * effects. Anything that changes the node is a command (`commands.ts`).
 */

import type { Address } from '../../host/base/address';
import type { ReaderStatus } from './client-service/reader-table';
import type { NodeStatus } from '../node';
import type { RingFacts } from '../../hash-table/ring/diagnosis';
import type { StopFacts } from '../../hash-table/ring/may-stop';
import type { ActiveNode } from './active-node';
import type { Identity } from './identity';

/** Identifies one boot of a cluster member. */
export interface BootIdentity extends Pick<
  Identity,
  'cluster' | 'founders' | 'founderZones' | 'number' | 'boot' | 'storageId'
> {
  readonly session: number;
}

/** Failures that leave a node running and connected. */
export interface GrayFailures {
  readonly isDiskStalled: boolean;
  readonly isDiskFull: boolean;
  /** How long the oldest unfinished file operation has waited. */
  readonly diskWaitTicks: number;
  readonly blockedKeys: number;
  readonly isRingChangeStalled: boolean;
}

export interface NodeQueries {
  readonly self: Address;
  bootIdentity(): BootIdentity;
  status(): NodeStatus;
  ringFacts(): RingFacts;
  stopFacts(): StopFacts;
  grayFailures(): GrayFailures;
  /** Maps the ID of this node and of every peer that has not left to its address. */
  ids(): ReadonlyMap<string, Address>;
  idOf(node: Address): string | undefined;
  /** Whether the failure detector considers a node up. */
  isUp(node: Address): boolean;
  /** Whether this session of a peer has passed the startup checks. */
  isAdmitted(peer: Address, session: number): boolean;
  /** The `--join` addresses at which a member of another cluster is running. */
  foreignNodes(): string[];
  /** Whether the cluster has enabled atomic operations. */
  isAtomic(): boolean;
  /** See `SaturationMonitor.isCongested`. */
  isCongested(): boolean;
  /** The number of request IDs that were forgotten early to limit memory use. */
  evictedRequestIds(): number;
  /** The state of the table of clients that cache this node's keys. */
  cacheReaders(): ReaderStatus;
  /** What the file `watermark` would contain if it were written now. */
  watermark(): Uint8Array | undefined;
}

export function queriesOf(active: ActiveNode, session: number): NodeQueries {
  const { host, node, store, identityStore } = active;
  const { peers } = identityStore;
  const acceptor = store.linearizable?.coordinator.acceptor;
  return {
    self: host.self,
    bootIdentity: () => {
      const { cluster, founders, founderZones, number, boot, storageId } = identityStore.identity;
      return {
        cluster,
        founders,
        ...(founderZones && { founderZones }),
        number,
        boot,
        storageId,
        session,
      };
    },
    status: () => active.status(),
    ringFacts: () => active.ringFacts(),
    stopFacts: () => active.stopFacts(),
    grayFailures: () => ({
      isDiskStalled: active.disk.isStalled,
      isDiskFull: active.disk.isFull,
      diskWaitTicks: active.disk.waitTicks,
      blockedKeys: active.blockedKeys.count,
      isRingChangeStalled: active.ringMonitor.isStalled,
    }),
    ids: () => {
      // When the failure detector removes an unreachable peer, it seems to have left until it greets again.
      const known = peers.all.filter(
        ({ number, hasLeft }) => hasLeft !== true || peers.isUnreachable(number),
      );
      return new Map([identityStore.identity, ...known].map(({ id, number }) => [id, number]));
    },
    idOf: (number) => (number === host.self ? identityStore.identity : peers.get(number))?.id,
    isUp: (number) => node.isUp(number),
    isAdmitted: (peer, given) => peers.admitted(peer)?.session === given,
    foreignNodes: () => active.foreignNodes(),
    isAtomic: () => identityStore.isAtomic,
    isCongested: () => active.saturation.isCongested,
    evictedRequestIds: () =>
      store.eventual.planned.deduplicator.votes.evictions +
      (acceptor === undefined ? 0 : acceptor.requests.evictions + acceptor.histories.evictions),
    cacheReaders: () => active.readers.status(),
    watermark: () => store.store.storage.watermark?.content(),
  };
}
