/** Computes, in the worker, which version of each key every replica holds at a point of the run. */

import { ReplicaTracker, type KeyReplication } from '../../analysis/state/replica-tracker';
import { quoteValue } from '../../common/quote-value';
import { WriteVersions } from '../../analysis/state/write-versions';
import type { History } from '../../history/history';
import type { Address } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import { compareVersions, NO_VERSION } from '../../hash-table/data/record';
import type { Version } from '../../host/stored-record';
import { ringPlan, type Scenario } from '../../scenario/model/scenario';

/** One version of a key and the nodes that hold it. */
export interface Holding {
  /** The quoted value, `deleted`, `expired`, or words for a replica that lacks the key. */
  readonly text: string;
  readonly nodes: readonly Address[];
  /** False for the replicas that lack the key. */
  readonly isStored: boolean;
  /**
   * The CSS class that colors this version: `pass` if it is at least as new as the last
   * acknowledged write, `unknown` if it is stale, `fail` if the nodes lack the key, and `muted` if
   * the key has expired or has no acknowledged value.
   */
  readonly state: 'pass' | 'unknown' | 'fail' | 'muted';
}

export interface KeyRow {
  readonly key: string;
  /** The versions of the key that nodes hold, newest first. */
  readonly holdings: readonly Holding[];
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
  private copies: ReplicaTracker;
  /** Number of events replayed so far to reconstruct the contents of the replicas. */
  private place = 0;

  constructor(
    private readonly history: Pick<History, 'at' | 'replayInto'>,
    private readonly scenario: Scenario,
  ) {
    this.copies = this.emptyCopies();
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
      this.copies = this.emptyCopies();
      this.place = 0;
    }
    this.history.replayInto(this.copies, this.place, place);
    this.place = place;
    const found = [...this.copies.keys].filter(([key]) => key.includes(text));
    const latest = found.sort(([, a], [, b]) => b.changedAt - a.changedAt).slice(0, ROWS_MAX);
    const now = this.history.at(place - 1)?.time ?? 0;
    const rowOf = (key: string): KeyRow => {
      const copies = this.copies.keys.get(key);
      return { key, holdings: copies ? this.holdings(key, copies, copies.expiresAt <= now) : [] };
    };
    const rows = latest.map(([key]) => rowOf(key));
    return {
      place,
      rows,
      count: found.length,
      selected: selected === '' ? undefined : rowOf(selected),
    };
  }

  private emptyCopies(): ReplicaTracker {
    const { cluster } = this.scenario;
    return new ReplicaTracker(cluster.store?.replicas ?? 0, ringPlan(cluster));
  }

  /**
   * Groups the replicas of a key by the version that they hold.
   * @param isExpired whether the last acknowledged write has expired
   */
  private holdings(
    key: string,
    { acknowledged, held, isWritten }: KeyReplication,
    isExpired: boolean,
  ): Holding[] {
    const { copies } = this;
    const nodes = new Set([...copies.liveReplicas(key), ...copies.nodesStoring(key)]);
    const versionOf = (node: Address) => held.get(node) ?? NO_VERSION;
    const newestFirst = [...nodes].sort((a, b) => {
      return compareVersions(versionOf(b), versionOf(a)) || a - b;
    });
    const holdings: (Holding & { readonly nodes: Address[] })[] = [];
    let last: Version | undefined;
    for (const node of newestFirst) {
      const version = versionOf(node);
      if (last === undefined || compareVersions(version, last) !== 0) {
        const newer = compareVersions(version, acknowledged);
        const missingState = isWritten ? 'fail' : 'muted';
        const present = version === NO_VERSION ? missingState : newer < 0 ? 'unknown' : 'pass';
        const state = isExpired && newer <= 0 ? 'muted' : present;
        const text = isExpired && newer === 0 ? 'expired' : this.textOf(version);
        holdings.push({ text, nodes: [], state, isStored: version !== NO_VERSION });
      }
      holdings.at(-1)!.nodes.push(node);
      last = version;
    }
    return holdings;
  }

  private textOf(version: Version): string {
    // Where nodes derive the ring from their views, a replica's turn comes only after a timeout.
    if (version === NO_VERSION)
      return this.scenario.cluster.ring.policy === 'auto' ? 'not yet on' : 'missing';
    const payload = this.writes.of(version)?.result;
    if (payload === undefined) return 'unknown value';
    return payload.operation === 'delete' ? 'deleted' : quoteValue(payload.value);
  }
}
