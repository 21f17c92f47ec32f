/**
 * Checks that every possible read quorum holds the latest acknowledged write of each key, whether
 * or not a client reads it. In other words, fewer than R replicas may lack the write. If that write
 * is a purged delete, no replica may still hold the deleted value.
 *
 * During a ring change, the replicas are those of the old ring, which some coordinators may still
 * use alone. A replica that lost its storage is excused until it is rebuilt or serves the key.
 * Other quorums, such as those with substitutes, are known to be possible once a read has used them.
 *
 * One ring version can both take a key from a node and start to give it back. The node then deletes
 * its copy and stops serving it, possibly before any node has adopted that version. If a quorum lacks
 * a write only because of drops during a ring change, the next version therefore decides the verdict.
 */

import { type Address, nodeName } from '../../../host/base/address';
import {
  type EventSink,
  type EventView,
  type EventName,
  eventKey,
  hasKind,
} from '../../../host/base/events';
import { isAnswered } from '../../../history/operation-span';
import { requestKey } from '../../../history/request-key';
import type { RingChangedEvent } from '../../../hash-table/ring/consensus/ring-events';
import type { RawVerdict } from '../../../history/verdict';
import { compareVersions, covers, NO_VERSION } from '../../../hash-table/data/record';
import type { Version } from '../../../host/stored-record';
import type { ReplicaTracker, KeyReplication } from '../../state/replica-tracker';
import { splitVersion } from '../../state/acknowledged-writes';
import { Violations } from '../violations';
import type { PurgeTracker } from '../../trackers/purge-tracker';
import { formatNodeList } from '../format-nodes';
import { formatTime } from '../../../common/time-format';

const CHECK = 'quorumsKeepAcknowledged';
const MAY_BE_PURGED = 'that may be purged';

interface Finding {
  readonly code: string;
  readonly problem: string;
  /** Present if the verdict depends on the key's pending replicas in the next ring version. */
  readonly isExcused?: (pending: readonly Address[]) => boolean;
}

export class QuorumsKeepAcknowledged implements EventSink {
  readonly kinds: readonly EventName[];
  private readonly violations = new Violations();
  /** Keys that changed since they were last checked. */
  private readonly changed = new Set<string>();
  /** A fault affects many keys at once, which are then checked oldest first. */
  private hasFault = false;
  /** Keys already reported. A violation persists for a while, so each key is reported once. */
  private readonly reported = new Set<string>();
  /** For each key, the version of the last acknowledged value that was written without a TTL. */
  private readonly values = new Map<string, Version>();
  /** Nodes that lost their storage and have not been rebuilt, with the keys that they serve. */
  private readonly lost = new Map<Address, Set<string>>();
  /** For each read in progress at a coordinator, the state of its key when it began. */
  private readonly reads = new Map<string, Pick<KeyReplication, 'acknowledged' | 'writtenBy'>>();
  /** For each node, the number of keys that its latest recovery has yet to report. */
  private readonly unreported = new Map<Address, number>();
  /** Nodes that went down before they had reported every key. What their disks hold is unknown. */
  private readonly interrupted = new Set<Address>();
  /** For each node, the tombstones and expiring values whose removal has begun and is not yet reported. */
  private readonly removals = new Map<Address, Map<string, Version>>();
  /** For each key, the nodes that dropped it during this ring change, and have not served it since. */
  private readonly dropped = new Map<string, Set<Address>>();
  /** The findings that wait for the next ring version. */
  private readonly doubts: { key: string; finding: Finding; write: number; time: number }[] = [];
  private time = 0;

  /**
   * `copies` and `purges` must not be shared with other checks. This check forwards events to them
   * itself, so that it can inspect their state at the end of each tick.
   */
  constructor(
    private readonly readQuorum: number,
    private readonly copies: ReplicaTracker,
    private readonly purges: PurgeTracker,
    private readonly tickMicros?: number,
    private readonly startsSmall = false,
    private readonly hasOtherQuorums = false,
  ) {
    this.kinds = [...copies.kinds, 'storageDamaged', 'rebuilt', 'removing'];
  }

  on(event: EventView): void {
    if (event.kind === 'removing') {
      this.onRemoving(event.node, event.data.key);
      return;
    }
    // Check keys only when the tick advances. During WAL replay, a node reports its keys one at a
    // time within a tick, so they would briefly appear to be missing.
    if (event.time !== this.time) this.checkChangedKeys();
    this.time = event.time;
    const { kind, node } = event;
    if (kind === 'storageDamaged') this.lost.set(node, new Set());
    else if (kind === 'rebuilt') this.lost.delete(node);
    else if (kind === 'handedOff') this.onDrop(node, event.data.key);
    else if (kind === 'ringChanged') this.onRingChanged(event.data);
    else if (kind === 'served' && event.data.operation === 'read' && isAnswered(event.data)) {
      this.lost.get(node)?.add(event.data.key);
      this.dropped.get(event.data.key)?.delete(node);
    } else if (this.hasOtherQuorums && (kind === 'invoked' || kind === 'completed'))
      this.onOperation(event);
    this.followRecovery(event);
    this.followRemovals(event);
    const key = eventKey(event);
    if (key !== undefined) this.changed.add(key);
    const { copies } = this;
    const affected = kind === 'rebuilt' ? copies.keysOf(node) : copies.keysAffectedBy(event);
    for (const each of affected ?? []) this.changed.add(each.key);
    this.hasFault ||= key === undefined;
    if (hasKind(event, this.copies.kinds)) this.copies.on(event);
    if (kind === 'started' && this.copies.hosts.diskAtStart(node)) this.lost.set(node, new Set());
    if (hasKind(event, this.purges.kinds)) this.purges.on(event);
  }

  verdict(): RawVerdict {
    this.checkChangedKeys();
    this.settleDoubts(() => []);
    const passed = 'every quorum had the latest acknowledged write of each key';
    return this.violations.verdict(CHECK, passed, 'acknowledged writes to check');
  }

  private onDrop(node: Address, key: string): void {
    if (!this.copies.placement.ring.isMoving) return;
    this.dropped.getOrInsertComputed(key, () => new Set()).add(node);
  }

  private onRingChanged(version: RingChangedEvent): void {
    const { placement } = this.copies;
    if (!placement.ring.isNew(version)) return;
    this.dropped.clear();
    if (this.doubts.length > 0) this.settleDoubts(placement.pendingIn(version));
  }

  private settleDoubts(pendingOf: (key: string) => readonly Address[]): void {
    for (const { key, finding, write, time } of this.doubts.splice(0)) {
      if (finding.isExcused!(pendingOf(key))) this.violations.excuse('about to be streamed again');
      else if (!this.reported.has(key)) this.report(key, finding, write, time);
    }
  }

  private followRecovery({ kind, node, data }: EventView): void {
    const { unreported, interrupted } = this;
    if (kind === 'recovered') {
      unreported.set(node, data.records);
      if (interrupted.delete(node))
        for (const { key } of this.copies.keysOf(node)) this.changed.add(key);
    } else if (kind === 'recalled') unreported.set(node, (unreported.get(node) ?? 0) - 1);
    else if ((kind === 'crashed' || kind === 'stopped') && (unreported.get(node) ?? 0) > 0)
      interrupted.add(node);
  }

  private onRemoving(node: Address, key: string): void {
    const state = this.copies.keys.get(key);
    if (state === undefined || (state.isWritten && state.expiresAt === Infinity)) return;
    if (isSame(state.held.get(node), state.acknowledged))
      this.removals.set(
        node,
        (this.removals.get(node) ?? new Map<string, Version>()).set(key, state.acknowledged),
      );
  }

  /**
   * A purge can reach the disk just before a crash, and is then never reported. If the clocks were
   * ahead, nothing else shows that it was due.
   */
  private followRemovals({ kind, node, data }: EventView): void {
    if (kind === 'purged' || kind === 'handedOff') this.removals.get(node)?.delete(data.key);
    else if (kind === 'crashed') {
      for (const [key, version] of this.removals.get(node) ?? []) {
        if (!this.copies.replicasOf(key).includes(node)) continue;
        // During a ring change, the removal may have been a hand-off, which proves no purge.
        if (this.copies.placement.ring.isMoving) this.purges.allowPurge(key, version, 0);
        else this.purges.onPurged({ key, version });
      }
      this.removals.delete(node);
    }
  }

  private onOperation({ kind, node, time, data }: EventView<'invoked' | 'completed'>): void {
    const { key, operation } = data;
    const state = this.copies.keys.get(key);
    if (operation !== 'read' || state === undefined) return;
    const name = `${node} ${requestKey(data)}`;
    if (kind === 'invoked') {
      const ownQuorum = data.options?.quorum ?? 0;
      if (ownQuorum === 0 || ownQuorum >= this.readQuorum) this.reads.set(name, { ...state });
      return;
    }
    const { acknowledged = NO_VERSION, writtenBy = 0 } = this.reads.get(name) ?? {};
    this.reads.delete(name);
    if (!isAnswered(data) || covers(data.version, acknowledged) || this.reported.has(key)) return;
    if (this.purges.mayBePurged(key, acknowledged, time)) this.violations.excuse(MAY_BE_PURGED);
    else {
      const problem = `the quorum of a read on ${nodeName(node)} lacked the latest acknowledged write of ${JSON.stringify(key)}`;
      this.report(key, { code: 'missedWrite', problem }, writtenBy, time);
    }
  }

  private report(key: string, { code, problem }: Finding, write: number, time: number): void {
    this.reported.add(key);
    const description = `${problem} at ${formatTime(time, this.tickMicros)}`;
    this.violations.add({ code, key, tick: time, description }, write);
  }

  private checkChangedKeys(): void {
    const orderOf = (key: string) => this.copies.keys.get(key)?.order ?? 0;
    const keys = [...this.changed];
    if (this.hasFault) keys.sort((a, b) => orderOf(a) - orderOf(b));
    for (const key of keys) this.checkKey(key);
    this.hasFault = false;
    this.changed.clear();
  }

  private checkKey(key: string): void {
    const state = this.copies.keys.get(key);
    if (state === undefined || state.writtenBy === 0 || this.reported.has(key)) return;
    if (state.isWritten && state.expiresAt === Infinity) this.values.set(key, state.acknowledged);
    const results = splitVersion(state.acknowledged).map((write) =>
      this.findViolation(key, state, write),
    );
    const found = results.find((each) => typeof each === 'object') ?? results.find(Boolean);
    if (typeof found === 'string') this.violations.excuse(found);
    else this.violations.examined++;
    if (typeof found !== 'object') return;
    if (found.isExcused === undefined) this.report(key, found, state.writtenBy, this.time);
    else this.doubts.push({ key, finding: found, write: state.writtenBy, time: this.time });
  }

  /** Returns a violation, or the excuse for one. */
  private findViolation(
    key: string,
    { held }: KeyReplication,
    write: Version,
  ): Finding | string | undefined {
    const lacking = this.copies
      .replicasLacking(key, write)
      .filter((node) => !this.interrupted.has(node));
    if (lacking.length === 0) return undefined;
    const without = lacking.filter((node) => this.lost.get(node)?.has(key) ?? true);
    const name = JSON.stringify(key);
    const value = this.values.get(key);
    // If the key's tombstone was purged, look for replicas that still hold the deleted value. Match
    // that exact version, because an older version could be a harmless tombstone.
    const isSuperseded =
      value !== undefined && compareVersions(value, this.purges.newestPurged(key)) < 0;
    const having = without.filter((node) => isSuperseded && isSame(held.get(node), value));
    if (having.length > 0)
      return {
        code: 'purgedEarly',
        problem: `although its tombstone had been purged, ${formatNodeList(having)} still held the deleted value of ${name}`,
      };
    const cap = this.startsSmall ? this.copies.replicasOf(key).length : Infinity;
    const quorum = Math.min(this.readQuorum, cap);
    if (lacking.length < quorum) return undefined;
    if (without.length < quorum) return 'during a rebuild';
    if (this.purges.mayBePurged(key, write, this.time)) return MAY_BE_PURGED;
    const dropped = without.filter((node) => this.dropped.get(key)?.has(node));
    const isExcused = (pending: readonly Address[]) =>
      without.length - dropped.filter((node) => pending.includes(node)).length < quorum;
    return {
      code: 'missedWrite',
      problem: `a read quorum (${formatNodeList(without)}) lacked the latest acknowledged write of ${name}`,
      ...(isExcused(dropped) && { isExcused }),
    };
  }
}

function isSame(version: Version | undefined, other: Version): boolean {
  return version !== undefined && compareVersions(version, other) === 0;
}
