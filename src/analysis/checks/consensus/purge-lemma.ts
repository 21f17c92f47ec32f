/**
 * Checks the Purge lemma of docs/internals/store.md: from the moment at which a replica forgets a
 * tombstone, no current or pending replica has a value that the tombstone supersedes.
 */

import { type Address, nodeName } from '../../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import { covers, isSameVersion } from '../../../hash-table/data/record';
import type { Version } from '../../../host/stored-record';
import {
  ownersOf,
  ringOfOwners,
  stateAfterMovement,
} from '../../../hash-table/ring/consensus/ring-state';
import type { RingPlan } from '../../../hash-table/ring/observed-ring';
import { ringOf } from '../../../hash-table/ring/placement/initial-ring';
import type { TokenRing } from '../../../hash-table/ring/placement/token-ring';

interface Held {
  readonly version: Version;
  readonly isValue: boolean;
  readonly event: number;
  /** The epoch of the node's own ring at that event. */
  readonly epoch: number;
}

export class PurgeLemma implements EventSink {
  readonly kinds = [
    'served',
    'copied',
    'recalled',
    'tombstoned',
    'purged',
    'handedOff',
    'recovered',
    'ringChanged',
  ] as const;
  private readonly initial: TokenRing;
  /** The current and the next ring of each epoch. */
  private readonly rings = new Map<number, TokenRing[]>();
  private readonly epochs = new Map<Address, number>();
  private readonly held = new Map<string, Map<Address, Held>>();
  /** The keys that each node has stored since it last recovered. */
  private readonly storedBy = new Map<Address, Set<string>>();
  private readonly purges = new Map<string, Pick<Held, 'version' | 'event'>>();

  /** @param beganAt returns the first event of a write */
  constructor(
    private readonly replicas: number,
    { space, owners = [] }: RingPlan,
    private readonly beganAt: (version: Version) => number,
    private readonly report: (at: EventView, key: string, problem: string, cause: number) => void,
  ) {
    this.initial = ringOf(space, owners);
    this.rings.set(1, [this.initial]);
  }

  on(event: ViewFor<PurgeLemma>): void {
    const { node, data } = event;
    if (data.kind === 'ringChanged') {
      const state = { ...data, since: data.epoch, ...ownersOf(this.initial, data) };
      const states = [state, stateAfterMovement(state)];
      this.epochs.set(node, data.epoch);
      if (!this.rings.has(data.epoch))
        this.rings.set(
          data.epoch,
          states.map((each) => ringOfOwners(this.initial, each)),
        );
    } else if (data.kind === 'recovered') {
      for (const key of this.storedBy.get(node) ?? []) this.held.get(key)!.delete(node);
      this.storedBy.delete(node);
    } else if (data.kind === 'handedOff') this.held.get(data.key)?.delete(node);
    else if (data.kind === 'purged') this.onPurged(event, data.key, data.version);
    else if (data.kind !== 'served' || (data.operation !== 'read' && data.outcome === 'ok')) {
      const isTombstone =
        data.kind === 'tombstoned' || (data.kind === 'recalled' && data.deleted === true);
      this.onStored(event, data.key, data.version, !isTombstone);
    }
  }

  private onPurged(event: EventView, key: string, version: Version): void {
    this.held.get(key)?.delete(event.node);
    if (covers(version, this.purges.get(key)?.version ?? version))
      this.purges.set(key, { version, event: event.id });
    for (const [node, held] of this.held.get(key) ?? [])
      if (held.isValue && covers(version, held.version) && this.keeps(node, key, held))
        this.report(
          event,
          key,
          `purged a tombstone while ${nodeName(node)} still had the value`,
          held.event,
        );
  }

  private onStored(event: EventView, key: string, version: Version, isValue: boolean): void {
    const nodes = this.held.getOrInsertComputed(key, () => new Map());
    const before = nodes.get(event.node);
    // `tombstoned` precedes the other events of the same write.
    if (isValue && before !== undefined && isSameVersion(before.version, version)) return;
    const held = { version, isValue, event: event.id, epoch: this.epochs.get(event.node) ?? 1 };
    nodes.set(event.node, held);
    this.storedBy.getOrInsertComputed(event.node, () => new Set()).add(key);
    const purge = this.purges.get(key);
    if (!isValue || purge === undefined || !covers(purge.version, version)) return;
    // A node that has started from a backup may still discard it. After the clocks have gone back, a
    // new write can have a low version.
    const isOldWrite = event.kind !== 'recalled' && this.beganAt(version) < purge.event;
    if (isOldWrite && this.keeps(event.node, key, held))
      this.report(event, key, 'stored a value after its tombstone was purged', purge.event);
  }

  /** A node that was no replica in some epoch discards the key before it serves it again. */
  private keeps(node: Address, key: string, { epoch: since }: Held): boolean {
    const hasNode = (ring: TokenRing) =>
      ring.preferenceList(key, this.replicas).some(({ address }) => address === node);
    return [...this.rings].every(([epoch, rings]) => epoch < since || rings.some(hasNode));
  }
}
