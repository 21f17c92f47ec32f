/** Computes, in the worker, which version of each key every replica holds at a point of the run. */

import { ReplicaTracker, type KeyReplication } from '../../analysis/state/replica-tracker';
import { groups } from 'd3-array';
import { quoteValue } from '../../common/quote-value';
import { WriteVersions } from '../../analysis/state/write-versions';
import type { OutcomeEvent } from '../../history/event';
import type { History } from '../../history/history';
import type { Address } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import { compareVersions, NO_VERSION } from '../../hash-table/data/record';
import type { Version } from '../../host/stored-record';
import type { Scenario } from '../../scenario/model/scenario';
import { type PlacementRule, placementRuleOf } from './key-placement';

/** One version of a key and the nodes that hold it. */
export interface Holding {
  /** The quoted value, `deleted`, `expired`, or words for a replica that lacks the key. */
  readonly text: string;
  readonly nodes: readonly Address[];
  /** False for the replicas that lack the key. */
  readonly isStored: boolean;
  /**
   * The CSS class that colors this version: `pass` if it is at least as new as the last
   * acknowledged write, `unordered` if it may be older or newer, `unknown` if it is stale, `fail` if
   * the nodes lack the key, and `muted` if the key has expired or has no acknowledged value, or if
   * no client wrote this one.
   */
  readonly state: 'pass' | 'unordered' | 'unknown' | 'fail' | 'muted';
}

export interface KeyRow {
  readonly key: string;
  /** The versions of the key that nodes hold, newest first as far as their order is known. */
  readonly holdings: readonly Holding[];
  /** The answer of the store's own `replicasOf`, which is first asked when a node stores the key. */
  readonly ownReplicas: readonly Address[] | undefined;
}

/** The most recently changed keys. `count` is the total number of keys that match the filter. */
export interface KeysResponse {
  readonly place: number;
  readonly rows: readonly KeyRow[];
  readonly count: number;
  /** The key that the ring shows, if any. */
  readonly selected: KeyRow | undefined;
}

const ROWS_MAX = 8;

export class KeyHoldings {
  private readonly writes = new WriteVersions();
  private readonly rule: PlacementRule | undefined;
  private copies: ReplicaTracker;
  /** For each key of a transparent store, the value that each node showed last. */
  private readonly shown = new Map<string, Map<Address, string | undefined>>();
  /** Number of events replayed so far to reconstruct the contents of the replicas. */
  private place = 0;

  constructor(
    private readonly history: Pick<History, 'at' | 'replayInto'>,
    private readonly scenario: Scenario,
  ) {
    this.rule = placementRuleOf(history, scenario);
    this.copies = ReplicaTracker.of(scenario);
    const on = ({ id, data }: EventView<'served' | 'completed'>) => {
      this.writes.on(id, data);
    };
    history.replayInto({ kinds: ['served', 'completed'], on });
  }

  /**
   * Returns the keys whose names contain `text`, with the value on each replica just before the
   * event at index `place`.
   * @param selected a key that is wanted even if it is not among them
   */
  at(place: number, text: string, selected = ''): KeysResponse {
    if (place < this.place) {
      this.copies = ReplicaTracker.of(this.scenario);
      this.shown.clear();
      this.place = 0;
    }
    this.history.replayInto(this.copies, this.place, place);
    this.history.replayInto({ kinds: ['looked'], on: this.onLook.bind(this) }, this.place, place);
    this.place = place;
    const found = [...this.copies.keys].filter(([key]) => key.includes(text));
    const latest = found.sort(([, a], [, b]) => b.changedAt - a.changedAt).slice(0, ROWS_MAX);
    const now = this.history.at(place - 1)?.time ?? 0;
    const rowOf = (key: string): KeyRow => {
      const copies = this.copies.keys.get(key);
      const holdings = copies ? this.holdings(copies, copies.expiresAt <= now) : [];
      return { key, holdings, ownReplicas: this.ownReplicasOf(key) };
    };
    const rows = latest.map(([key]) => rowOf(key));
    return {
      place,
      rows,
      count: found.length,
      selected: selected === '' ? undefined : rowOf(selected),
    };
  }

  private onLook({ data }: EventView<'looked'>): void {
    for (const { node, key, value } of data.changes) {
      if (!this.shown.has(key)) this.shown.set(key, new Map());
      this.shown.get(key)!.set(node, value);
    }
  }

  private ownReplicasOf(key: string): readonly Address[] | undefined {
    const { placement } = this.copies;
    return placement.isOwn && placement.knows(key) ? placement.replicasOf(key) : undefined;
  }

  /**
   * Groups the running nodes that store a key by what they hold, and adds the replicas that lack it.
   * @param isExpired whether the last acknowledged write has expired
   */
  private holdings(replication: KeyReplication, isExpired: boolean): Holding[] {
    const { copies } = this;
    const { key, held, isWritten } = replication;
    const storing = copies.nodesStoring(key);
    const stored =
      copies.order === undefined
        ? this.byVersion(storing, replication, isExpired)
        : this.byValue(storing, replication, isExpired);
    const isPlaced = this.rule === 'ring' || this.ownReplicasOf(key) !== undefined;
    const nodes = isPlaced ? copies.liveReplicas(key).filter((node) => !held.has(node)) : [];
    if (nodes.length === 0) return stored;
    // Where nodes derive the ring from their views, a replica's turn comes only after a timeout.
    const isDue = this.scenario.cluster.ring.policy === 'auto' && this.rule === 'ring';
    const state = isWritten && !isExpired ? 'fail' : 'muted';
    return [...stored, { text: isDue ? 'not yet on' : 'missing', nodes, state, isStored: false }];
  }

  private byVersion(
    storing: readonly Address[],
    { acknowledged, held }: KeyReplication,
    isExpired: boolean,
  ): Holding[] {
    const newestFirst = storing.toSorted((a, b) => compareVersions(held.get(b)!, held.get(a)!));
    const holdings: (Holding & { readonly nodes: Address[] })[] = [];
    let last: Version | undefined;
    for (const node of newestFirst) {
      const version = held.get(node)!;
      if (last === undefined || compareVersions(version, last) !== 0) {
        const newer = compareVersions(version, acknowledged);
        const state = isExpired && newer <= 0 ? 'muted' : newer < 0 ? 'unknown' : 'pass';
        const text = isExpired && newer === 0 ? 'expired' : this.textOf(version);
        holdings.push({ text, nodes: [], state, isStored: true });
      }
      holdings.at(-1)!.nodes.push(node);
      last = version;
    }
    return holdings;
  }

  /**
   * A transparent store shows no versions, so a value is stale only if its write cannot outrank the
   * last acknowledged one. The store may ignore TTLs, so an expired value keeps its text.
   */
  private byValue(
    storing: readonly Address[],
    { key, acknowledged, held, writtenBy }: KeyReplication,
    isExpired: boolean,
  ): Holding[] {
    const values = this.shown.get(key);
    const write = this.history.at(writtenBy - 1) as OutcomeEvent | undefined;
    const latest = write?.operation === 'delete' ? undefined : write?.value;
    const stateOf = (value: string | undefined, version: Version): Holding['state'] => {
      if (isExpired || version === NO_VERSION) return 'muted';
      if (write === undefined || value === latest) return 'pass';
      return this.copies.covers(version, acknowledged) ? 'unordered' : 'unknown';
    };
    const holdings = groups(storing, (node) => values!.get(node)).map(([value, nodes]) => {
      const state = stateOf(value, held.get(nodes[0]!)!);
      const content = value === undefined ? 'deleted' : quoteValue(value);
      const text = state === 'unordered' ? `${content} (order unknown)` : content;
      return { text, nodes, state, isStored: true };
    });
    return holdings.sort((a, b) => Number(b.state === 'pass') - Number(a.state === 'pass'));
  }

  private textOf(version: Version): string {
    const payload = this.writes.of(version)?.result;
    if (payload === undefined) return 'unknown value';
    return payload.operation === 'delete' ? 'deleted' : quoteValue(payload.value);
  }
}
