/**
 * Finds the events that acknowledge a write. Most Redis commands have no `completed` event, so the
 * end of a round of consensus counts too.
 */

import {
  covers,
  isSameVersion,
  laterVersion,
  NO_VERSION,
  storedExpiry,
} from '../../hash-table/data/record';
import { counterOf, joinVectors } from '../../hash-table/data/version-vector';
import { requestKey, type RequestKey } from '../../history/request-key';
import type { Address } from '../../host/base/address';
import type { EventData, EventView } from '../../host/base/events';
import type { Version } from '../../host/stored-record';

export interface Write {
  readonly version: Version;
  /** False for a delete. */
  readonly isValue: boolean;
  /** The tick at which the value expires, assuming correct clocks; Infinity if it has no TTL. */
  readonly expiresAt: number;
}

/** Bounds memory use. A response follows its round within one message delay. */
const IDLE_BALLOTS_MAX = 64;

export class AcknowledgedWrites {
  /** TTLs of in-flight writes, by coordinator and request. */
  private readonly ttls = new Map<Address, Map<RequestKey, number>>();
  /** For each key, the ballots that carry a write and may still be chosen. */
  private readonly proposals = new Map<string, { ballot: Version; write: Write }[]>();

  /** For each key, the latest ballots that changed nothing, and the version whose record they kept. */
  private readonly idle = new Map<string, { ballot: Version; origin: Version }[]>();

  /** Returns the write that an event acknowledges, if any. */
  acknowledgedBy(
    event: EventView<'invoked' | 'completed' | 'proposed' | 'roundEnded'>,
  ): Write | undefined {
    const { kind, node, data } = event;
    if (kind === 'completed') return this.onCompleted(node, data);
    if (kind === 'roundEnded') return data.reason === '' ? this.onChosen(data) : undefined;
    if (kind === 'proposed') this.onProposed(data);
    else if (data.options !== undefined && data.options.ttlTicks > 0) {
      const ttls = this.ttls.getOrInsertComputed(node, () => new Map());
      ttls.set(requestKey(data), data.options.ttlTicks);
    }
    return undefined;
  }

  onDown(node: Address): void {
    this.ttls.delete(node);
  }

  private onCompleted(node: Address, data: EventData['completed']): Write | undefined {
    const { key, operation, outcome } = data;
    const ttlTicks = this.ttls.get(node)?.get(requestKey(data)) ?? Infinity;
    this.ttls.get(node)?.delete(requestKey(data));
    if (operation === 'read' || outcome !== 'ok') return undefined;
    // A retry can be answered by a later round, whose record is that of another write.
    const version = this.originOf(key, data.version);
    if (version !== data.version && operation !== 'put') return undefined;
    return { version, isValue: operation !== 'delete', expiresAt: version.timestamp + ttlTicks };
  }

  /** A round without changes of its own can complete the write of a round that failed. */
  private onProposed(data: EventData['proposed']): void {
    const { key, ballot, base } = data;
    if (data.changes === 0) {
      const earlier = this.idle.get(key)?.slice(1 - IDLE_BALLOTS_MAX) ?? [];
      this.idle.set(key, [...earlier, { ballot, origin: this.originOf(key, base) }]);
    }
    const open = this.proposals.get(key) ?? [];
    const write =
      proposedWrite(data) ?? open.find((each) => isSameVersion(each.ballot, base))?.write;
    if (write !== undefined) this.proposals.set(key, [...open, { ballot, write }]);
  }

  private originOf(key: string, version: Version): Version {
    return (
      this.idle.get(key)?.findLast(({ ballot }) => isSameVersion(ballot, version))?.origin ??
      version
    );
  }

  private onChosen({ key, ballot }: EventData['roundEnded']): Write | undefined {
    const open = this.proposals.get(key) ?? [];
    this.proposals.set(
      key,
      open.filter((each) => !covers(ballot, each.ballot)),
    );
    return open.find((each) => isSameVersion(each.ballot, ballot))?.write;
  }
}

/** Returns what the commands of a round leave of its key, or undefined if they change nothing. */
export function proposedWrite({ ballot, effects }: EventData['proposed']): Write | undefined {
  const last = effects.findLast(({ isApplied }) => isApplied);
  const expiresAt = storedExpiry(last?.expiresAt) ?? Infinity;
  return last && { version: ballot, isValue: last.after !== undefined, expiresAt };
}

/** Returns the version that a record covers only if it covers both. */
export function joinVersions(a: Version, b: Version): Version {
  if (covers(b, a)) return b;
  const { vector: other = [] } = b;
  const unseen = (a.vector ?? []).filter(({ actor, counter }) => counter > counterOf(other, actor));
  return { ...laterVersion(a, b), vector: joinVectors(other, unseen) };
}

/** Splits a version with a vector into its writes, which different replicas may hold. */
export function splitVersion(version: Version): Version[] {
  const { vector = [] } = version;
  return vector.length === 0
    ? [version]
    : vector.map((entry) => ({ ...NO_VERSION, vector: [entry] }));
}
