/** Says, in the worker, what every node holds for a key at a point of the run, and how new that is. */

import { groups } from 'd3-array';
import { ReplicaTracker, type KeyReplication } from '../../analysis/state/replica-tracker';
import { quoteValue } from '../../common/quote-value';
import type { OutcomeEvent } from '../../history/event';
import type { History } from '../../history/history';
import type { Address } from '../../host/base/address';
import { compareVersions, covers, NO_VERSION } from '../../hash-table/data/record';
import type { Scenario } from '../../scenario/model/scenario';
import type { Copy, CopyReader } from './copies';
import { type PlacementRule, placementRuleOf } from './key-placement';

/** One version of a key and the nodes that hold it. */
export interface Holding {
  /** The quoted values, `deleted`, `expired`, or words for a replica that lacks the key. */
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

/** The most recently changed keys that match the filter, and the selected one. */
export interface KeysResponse {
  readonly rows: readonly KeyRow[];
  /** The number of keys that match the filter. */
  readonly count: number;
  /** The number of keys that have been written. */
  readonly total: number;
  readonly selected: KeyRow | undefined;
}

type Content = Pick<Holding, 'text' | 'state'>;

const ROWS_MAX = 8;

export class KeyHoldings {
  private readonly rule: PlacementRule | undefined;
  private copies: ReplicaTracker;
  /** Number of events replayed so far to reconstruct the contents of the replicas. */
  private place = 0;

  constructor(
    private readonly history: Pick<History, 'at' | 'replayInto'>,
    private readonly scenario: Scenario,
    private readonly reader: CopyReader,
  ) {
    this.rule = placementRuleOf(history, scenario);
    this.copies = ReplicaTracker.of(scenario);
  }

  /**
   * Returns the keys whose names contain `text`, with the value on each replica just before the
   * event at index `place`.
   * @param selected a key that is wanted even if it is not among them
   */
  at(place: number, text: string, selected = ''): KeysResponse {
    if (place < this.place) {
      this.copies = ReplicaTracker.of(this.scenario);
      this.place = 0;
    }
    this.history.replayInto(this.copies, this.place, place);
    this.place = place;
    const { keys } = this.copies;
    const found = [...keys.values()].filter(({ key }) => key.includes(text));
    const count = found.length;
    const latest = found
      .sort(
        (a, b) =>
          Number(b.key === selected) - Number(a.key === selected) || b.changedAt - a.changedAt,
      )
      .slice(0, ROWS_MAX);
    const now = this.history.at(place - 1)?.time ?? 0;
    const copiesOf = this.reader(place, this.copies);
    const rowOf = (key: string): KeyRow => {
      const holdings = this.holdings(key, copiesOf(key), now);
      return { key, holdings, ownReplicas: this.ownReplicasOf(key) };
    };
    const rows = latest.map(({ key }) => rowOf(key));
    return {
      rows,
      count,
      total: keys.size,
      selected: selected === '' ? undefined : rowOf(selected),
    };
  }

  private ownReplicasOf(key: string): readonly Address[] | undefined {
    const { placement } = this.copies;
    return placement.isOwn && placement.knows(key) ? placement.replicasOf(key) : undefined;
  }

  /** Groups the running nodes that store a key by what they hold, and adds the replicas that lack it. */
  private holdings(key: string, copies: readonly Copy[], now: number): Holding[] {
    const replication = this.copies.keys.get(key);
    const isExpired = replication !== undefined && replication.expiresAt <= now;
    const isBuiltIn = this.copies.order === undefined;
    const described = copies.map((copy) => {
      const content = isBuiltIn
        ? byVersion(copy, replication!, isExpired)
        : this.byValue(copy, replication, isExpired);
      return { ...copy, ...content };
    });
    described.sort((a, b) =>
      isBuiltIn
        ? compareVersions(b.version, a.version)
        : Number(b.state === 'pass') - Number(a.state === 'pass'),
    );
    const stored = groups(described, ({ state, text }) => state + text).map(([, alike]) => {
      const { text, state } = alike[0]!;
      const nodes = alike.map(({ node }) => node).sort((a, b) => a - b);
      return { text, state, nodes, isStored: true };
    });
    const isPlaced = this.rule === 'ring' || this.ownReplicasOf(key) !== undefined;
    if (replication === undefined || !isPlaced) return stored;
    const holders = new Set(copies.map(({ node }) => node));
    const lacking = this.copies.liveReplicas(key).filter((node) => !holders.has(node));
    // The tracker counts the log of a restarted node until that node has replayed it.
    const recovering = lacking.filter((node) => isBuiltIn && replication.held.has(node));
    const nodes = lacking.filter((node) => !recovering.includes(node));
    // Where nodes derive the ring from their views, a replica's turn comes only after a timeout.
    const isDue = this.scenario.cluster.ring.policy === 'auto' && this.rule === 'ring';
    const state = replication.isWritten && !isExpired ? 'fail' : 'muted';
    const absent: Holding[] = [
      { text: 'recovering', nodes: recovering, state: 'muted', isStored: false },
      { text: isDue ? 'not yet on' : 'missing', nodes, state, isStored: false },
    ];
    return [...stored, ...absent.filter((each) => each.nodes.length > 0)];
  }

  /**
   * A transparent store shows no versions, so a value is stale only if its write cannot outrank the
   * last acknowledged one.
   */
  private byValue(
    { values, version }: Copy,
    replication: KeyReplication | undefined,
    isExpired: boolean,
  ): Content {
    const text = textOf(values);
    if (isExpired || version === NO_VERSION) return { text, state: 'muted' };
    const { writtenBy = 0, acknowledged = NO_VERSION } = replication ?? {};
    const write = this.history.at(writtenBy - 1) as OutcomeEvent | undefined;
    const latest = write?.operation === 'delete' ? undefined : write?.value;
    if (write === undefined || values![0] === latest) return { text, state: 'pass' };
    return this.copies.covers(version, acknowledged)
      ? { text: `${text} (order unknown)`, state: 'unordered' }
      : { text, state: 'unknown' };
  }
}

/** @param isExpired whether the last acknowledged write has expired */
function byVersion(
  { values, version }: Copy,
  { acknowledged, isWritten }: KeyReplication,
  isExpired: boolean,
): Content {
  const newer = compareVersions(version, acknowledged);
  // An expiry leaves a tombstone with the version of the value.
  const hasExpired = values?.length === 0 && newer === 0 && isWritten && isExpired;
  const text = hasExpired ? 'expired' : textOf(values);
  if (isExpired && newer <= 0) return { text, state: 'muted' };
  return { text, state: covers(version, acknowledged) ? 'pass' : 'unknown' };
}

function textOf(values: Copy['values']): string {
  if (values === undefined) return 'value not recorded';
  return values.length === 0 ? 'deleted' : values.map(quoteValue).join(' and ');
}
