/**
 * Finds replicas of a transparent store that have executed the same two writes, and kept different
 * ones. The store's order of those writes then depends on their arrival, so no copy can repair them.
 */

import { quoteValue } from '../../common/quote-value';
import type { PendingProblem } from '../../history/verdict';
import { type Address, nodeName } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { RecordChange } from '../../host/base/look';
import type { Version } from '../../host/stored-record';
import type { ReplicaTracker } from '../state/replica-tracker';

/** The latest writes of a key that are remembered. Conflicts are between writes that are close. */
const WRITES_MAX = 16;

interface ExecutedWrite {
  readonly value: string;
  readonly version: Version;
  /** A retry can have another version in the store, so only a write with one attempt has one rank. */
  attempts: number;
  /** Undefined or 0 unless the operation has a quorum of its own. */
  readonly quorum: number | undefined;
  /** The nodes that have executed it and have not lost the result, and the events that say so. */
  readonly executions: Map<Address, { readonly event: number; readonly time: number }>;
}

export interface Disagreement extends Omit<PendingProblem, 'decidedAt'> {
  readonly key: string;
  /** When the last of the four executions happened. */
  readonly since: number;
  /** The IDs of their events. */
  readonly executions: readonly number[];
}

export class ConflictOutcomes {
  private readonly keys = new Map<string, ExecutedWrite[]>();
  /** The latest record that each node has shown of each key, and the boot in which it did. */
  private readonly shown = new Map<string, { value: string | undefined; boot: number }>();
  /** When each node last executed a delete of each key. */
  private readonly deletes = new Map<string, number>();
  private readonly boots = new Map<Address, number>();

  /**
   * @param copies must see each event first
   * @param applyTicks the time within which a node applies a write that it has reported as executed
   */
  constructor(
    private readonly copies: ReplicaTracker,
    private readonly applyTicks: number,
  ) {}

  on(event: EventView): void {
    const { order } = this.copies;
    if (order === undefined) return;
    const { kind, node, time, id, data } = event;
    if (kind === 'started') this.boots.set(node, event.boot);
    else if (kind === 'looked') for (const change of data.changes) this.onChange(change, time);
    else if (kind === 'crashed' || kind === 'stopped')
      for (const { executions } of [...this.keys.values()].flat())
        if (time - (executions.get(node)?.time ?? 0) < this.applyTicks) executions.delete(node);
    if (kind !== 'invoked' && kind !== 'served' && kind !== 'completed') return;
    if (kind === 'served' && data.operation === 'delete')
      this.deletes.set(`${node} ${data.key}`, time);
    if (data.operation !== 'put') return;
    const { key, value } = data;
    const writes = this.keys.get(key) ?? [];
    const known = writes.find((write) => write.value === value);
    if (kind === 'served') {
      if (data.outcome === 'ok') known?.executions.set(node, { event: id, time });
    } else if (kind === 'completed') {
      // A store need not report every execution, but a quorum of all replicas shows them.
      const replicas = this.copies.replicasOf(key);
      if (data.outcome !== 'ok' || known?.quorum !== replicas.length || this.copies.hasDiverged)
        return;
      for (const replica of replicas) known.executions.getOrInsert(replica, { event: id, time });
    } else if (known !== undefined) known.attempts++;
    else {
      const version = order.valueVersion(key, value)!;
      const write = {
        value,
        version,
        attempts: 1,
        quorum: data.options?.quorum,
        executions: new Map(),
      };
      this.keys.set(key, [...writes.slice(1 - WRITES_MAX), write]);
    }
  }

  /**
   * A node's choice among writes still counts after a restart, if it comes back with the same record.
   * It may forget them in a handoff, an expiry or a purge, but a delete is just one more write.
   */
  private onChange({ node, key, isStored, value }: RecordChange, time: number): void {
    const id = `${node} ${key}`;
    const boot = this.boots.get(node)!;
    const before = this.shown.get(id);
    this.shown.set(id, { value, boot });
    const isLost = boot > 1 && before?.boot !== boot && before?.value !== value;
    const deletedAt = this.deletes.get(id) ?? -Infinity;
    const isDelete = before?.value !== undefined && time - deletedAt < this.applyTicks;
    if (isLost || (!isStored && !isDelete))
      for (const { executions } of this.keys.get(key) ?? []) executions.delete(node);
  }

  /** Returns at most one disagreement for each key. */
  disagreements(tick: number): Disagreement[] {
    return [...this.keys].flatMap(([key, writes]) => {
      const { held } = this.copies.keys.get(key) ?? {};
      const kept = this.copies.liveReplicas(key).flatMap((node) => {
        const write = writes.find(({ version }) => version === held?.get(node));
        return write?.attempts === 1 && write.executions.has(node) ? { node, write } : [];
      });
      for (const a of kept)
        for (const b of kept) {
          const executions = [a, b].flatMap(({ write }) =>
            [a, b].flatMap(({ node }) => write.executions.get(node) ?? []),
          );
          if (a.write === b.write || executions.length < 4) continue;
          const { event, time: since } = executions.sort((x, y) => x.event - y.event).at(-1)!;
          const [first, second] = [a, b].map(
            ({ node, write }) => `${nodeName(node)} kept ${quoteValue(write.value)}`,
          );
          const description = `of the same two writes of ${quoteValue(key)}, ${first!}, but ${second!}`;
          const ids = executions.map((each) => each.event);
          return { code: 'diverged', key, description, event, tick, since, executions: ids };
        }
      return [];
    });
  }
}
