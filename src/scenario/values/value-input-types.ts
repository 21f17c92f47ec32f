/** Input types for values in scenario file syntax. */

import type { NodeName } from '../../host/base/address';
import type { ReplicaRank } from './target';

/** A unit of time. A tick is one step of the simulated clock. */
export type TimeUnit = 'us' | 'ms' | 's' | 'min' | 'h' | 'd' | 'w' | 'tick' | 'ticks';
/** A range `low..high`, from which the seed samples a value. */
export type RangeText = `${number}${string}..${number}${string}`;

/** A duration such as `15s`, `2.5ms` or `7 ticks`, or a range such as `5s..10s`. */
export type Duration = `${number}${TimeUnit}` | `${number} ${TimeUnit}` | RangeText;
/** A percentage such as `2.5%`, or a range such as `1%..5%`. */
export type Percentage = `${number}%` | `${number} %` | RangeText;
/** A rate such as `50/s` or `1/20ms`, or a range such as `10/s..50/s`. */
export type Rate = `${number}/${string}`;
/** A size such as `1400B` or `4KiB`, or a range such as `1kB..4kB`. */
export type Size =
  `${number}${'B' | 'kB' | 'KB' | 'MB' | 'GB' | 'KiB' | 'MiB' | 'GiB'}` | RangeText;
/** An integer, or a range such as `1..5`. */
export type Count = number | `${number}` | RangeText;
/**
 * A node's name, such as `n3`. The course assignment's address notations `3:0` and `3.0.0.0:0` are
 * also accepted.
 */
export type NodeSpec = NodeName | `${number}:0` | `${number}.${number}.${number}.${number}:0`;
/** The nodes of each zone by its name, or a number of equal zones named `a`, `b` and so on. */
export type ZonesSpec = Count | Readonly<Record<string, readonly NodeSpec[]>>;
/** The empty object, for checks without parameters. */
export type EmptySpec = Readonly<Record<string, never>>;

/**
 * A map with one selector that picks the nodes that a fault affects. An explicit `nodes` list may
 * include nodes that are down; all other selectors choose among live nodes.
 */
export type TargetMap =
  /** Specific nodes. */
  | { readonly nodes: NodeSpec | readonly NodeSpec[] }
  /** All nodes of one or several zones, including those that are down. */
  | { readonly zone: string | readonly string[] }
  /** The given number of nodes, chosen at random. */
  | { readonly random: Count }
  /** The server that has recently sent the most messages, of all servers or of those listed. */
  | { readonly busiest: true | readonly NodeSpec[] }
  /** The replica with the given rank, such as the primary, of the key named by `of`. */
  | { readonly replica: ReplicaRank; readonly of: string }
  /** The given number of randomly chosen replicas of the key named by `of`. */
  | { readonly replicas: Count; readonly of: string }
  /** The lowest-numbered node that is not a replica of this key. */
  | { readonly noReplicaOf: string }
  /** The coordinator of the latest operation on this key. */
  | { readonly coordinatorOf: string }
  /** The node on which this kind of event last occurred, such as a custom store's `elected`. */
  | { readonly nodeOf: string }
  /** The introducers (seed nodes), through which other nodes join. */
  | { readonly introducers: true }
  /** The nodes whose ring positions (0 to 511) lie in `[from, to]`, clockwise and inclusive. */
  | { readonly slots: readonly [Count, Count] }
  /**
   * Picks nodes at random as the course assignment does: one node, or half of the nodes with
   * consecutive addresses.
   */
  | { readonly draw: 'one' | 'half' };

/**
 * The nodes that a fault affects: a node, a list of nodes, `random`, `busiest`, `introducers` (the
 * seed nodes) or a selector map.
 */
export type TargetSpec =
  NodeSpec | 'random' | 'busiest' | 'introducers' | readonly NodeSpec[] | TargetMap;

/** Message delay: a constant or a distribution. */
export type LatencySpec =
  | Duration
  | { readonly distribution: 'constant'; readonly delay: Duration }
  | { readonly distribution: 'uniform'; readonly min: Duration; readonly max: Duration }
  | { readonly distribution: 'exponential'; readonly floor: Duration; readonly mean: Duration }
  | {
      readonly distribution: 'tail';
      readonly min: Duration;
      readonly max: Duration;
      /** Share of messages that take longer than `max`. */
      readonly slowShare: Percentage;
      /** Maximum delay of the messages that take longer than `max`. */
      readonly slow: Duration;
    };

/**
 * Message delay between zones: one for all pairs of zones, or a table with one for each pair. A pair
 * that is given in only one direction has the same time in the other.
 */
export type ZoneLatencySpec =
  | LatencySpec
  | {
      /**
       * Round-trip times, of which a message takes half: the text of a table in milliseconds, or a
       * map such as `{ east: { west: '70ms' } }`. Rows and outer keys are the senders.
       */
      readonly roundTrip: string | Readonly<Record<string, Readonly<Record<string, Duration>>>>;
    }
  | {
      /** The delay of a message, by the sending zone and then by the receiving zone. */
      readonly oneWay: Readonly<Record<string, Readonly<Record<string, LatencySpec>>>>;
    };
