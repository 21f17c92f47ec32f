/** The definition of a kind of generated fault, and helpers that several kinds share. */

import type { Contention } from '../../analysis/state/cluster-health';
import type { FaultKindName } from '../../common/fault-kinds';
import type { Address } from '../../host/base/address';
import type { FaultBounds } from '../../plugins/running/adapted-plugin';
import type { FaultStep, Target } from '../../scenario/model/fault-plan';
import type { Stream } from '../../simulation/random';
import type { FaultClass } from '../../scenario/model/fault-traits';
import { oneOf, someOf } from './random-choice';
import type { CallLine } from './call-lines';

/** The parts of a scenario that faults can target. */
export interface FaultTargets {
  readonly nodes: readonly Address[];
  readonly clients: readonly Address[];
  /** Whether the first client runs the client library. */
  readonly hasLibraryClient: boolean;
  /** The clients that send each request to a single node, as Redis and gRPC clients do. */
  readonly plainClients: readonly Address[];
  /** The machines that run programs without `mustFinish`. */
  readonly apps: readonly Address[];
  /** The nodes whose fault never ends. `nodes` omits them, so that no other fault ends it. */
  readonly outsiders: readonly Address[];
  /** An outsider that may be removed from the ring. */
  readonly removable: Address | undefined;
  /** The nodes whose disks a generated fault may wipe. */
  readonly wipeable: readonly Address[];
  /** The nodes that a generated fault may stop permanently. */
  readonly expendable: readonly Address[];
  /** The zones that the cluster must survive losing, each with the owners that may leave meanwhile. */
  readonly zones: readonly {
    readonly nodes: readonly Address[];
    readonly leavers: readonly Address[];
  }[];
  /** The node that repeated faults concentrate on. */
  readonly victim: Address;
  /** Returns a key with the given prefix, if possible one whose primary replica is `node`. */
  readonly keyOn: (node: Address, prefix: string) => string;
  /** Returns the replicas of a key in the initial ring, in order. */
  readonly replicasOf: (key: string) => readonly Address[];
  /** The address of a node that may be added to the cluster; undefined if none may be. */
  readonly newcomer: Address | undefined;
  /** A sample of the workload's keys. */
  readonly keys: readonly string[];
  /** The message kinds of the membership protocol. */
  readonly membershipMessages: readonly string[];
  /** The message kinds that the store declares, whether it is built in or custom. */
  readonly storeMessages: readonly string[];
  /** The events that the custom protocol and store declare. */
  readonly pluginEvents: readonly string[];
  /** The message kinds of a custom store; undefined for the built-in store. */
  readonly custom: { readonly messages: readonly string[] } | undefined;
  /**
   * For a custom store, the time that it gets to re-replicate after a crash, and the ticks of the
   * scenario's own crashes in ascending order.
   */
  readonly spacing: { readonly gapTicks: number; readonly taken: readonly number[] } | undefined;
  /** Set if loss and delay must not make live nodes seem dead: the longest delay that does not. */
  readonly mildDelayTicks: number | undefined;
  /** False if there is no store, or if the search tests `apps`. */
  readonly testsStore: boolean;
  readonly writeQuorum: number;
  /** Whether `slow-disk` is among the selected kinds. */
  readonly maySlowDisks: boolean;
  readonly hasLog: boolean;
  /** Whether a power failure can leave a plug-in's connections half open. */
  readonly usesTcp: boolean;
  /** Whether a plug-in uses sockets or `fs`, and whether it may write files. */
  readonly makesSystemCalls: boolean;
  readonly writesFiles: boolean;
  /** Returns the lines that make system calls in a run without faults. It may be slow. */
  readonly callLines: () => readonly CallLine[];
  /** Whether that log is the built-in store's. */
  readonly hasWal: boolean;
  /** Whether the nodes use `lsm` storage. */
  readonly hasTable: boolean;
  readonly hasCpu: boolean;
  /** Whether the workload has clients. */
  readonly hasLoad: boolean;
  readonly isProduction: boolean;
  /** Whether the search tests the built-in production node, and not a plug-in or `apps`. */
  readonly testsBuiltInNode: boolean;
  /** Whether the nodes have no memory limit yet, and keep only one value per key. */
  readonly mayLimitMemory: boolean;
  readonly hasOperatorRing: boolean;
  /**
   * The first tick at which a fault may start. Without the production preset, a node that
   * restarts before its first write is durable behaves as if it had lost its disk.
   */
  readonly firstFaultTick: number;
  readonly survivesClockJumps: boolean;
  /** How many owners may be removed from the ring while every key keeps N replicas. */
  readonly spareOwners: number;
  /** Upper bound, in ticks, for generated disk slowdowns, message delays and clock adjustments. */
  readonly shortTicks: number;
  /** The sizes that plug-ins state, which replace `shortTicks` for clock steps and disk delays. */
  readonly bounds: FaultBounds;
  /** Returns the size that replaces a bound that a `protocol` does not state. It may be slow. */
  readonly timeoutScale: (() => number) | undefined;
  readonly durationTicks: number;
  /** The typical round-trip time of a request, including the replica's disk write. */
  readonly roundTripTicks: number;
  /** The most that faults may add to a round trip without excusing errors; at least 1. */
  readonly spareTicks: Readonly<Record<Contention, number>>;
  /** Whether snapshots are so frequent that a slow disk takes two or three times as long for a write. */
  readonly snapshotsOften: boolean;
  /** The least bandwidth of a node that does not excuse errors, in bytes per 1,000 ticks. */
  readonly healthyBandwidth: number;
  /** The largest value that `streamThroughput` allows: one that reaches all peers within `offerRetry`. */
  readonly valueBytesMax: number;
  /** The earliest tick at which a fault may start. */
  readonly firstTick: number;
  /** The tick by which every temporary fault must have ended. */
  readonly lastTick: number;
  /** Set only for a kind that `observes`. */
  readonly observed?: Observed;
}

/** The kinds of messages and events that a run has had so far. */
export interface Observed {
  readonly messages: readonly string[];
  readonly events: readonly string[];
}

/** Minimum duration of a fault, which leaves room for a start, a middle and an end step. */
export const TICKS_MIN = 3;

export interface Period {
  readonly at: number;
  readonly ticks: number;
}

/** The start tick and duration of one fault. */
export interface Span extends Period {
  readonly id: string;
  /**
   * The start tick of the previous fault of the same kind. An event-triggered fault matches events
   * from this tick through `at`, so it ends about as early as a scheduled one.
   */
  readonly since: number;
  /** Whether it is this kind's turn, so that the fault must not be left out at random. */
  readonly isDue?: boolean;
}

/**
 * The test areas that a run's generated faults can concentrate on: disk failures, token range
 * moves, message reordering and ring consensus.
 */
export const FOCUSES = ['disks', 'ranges', 'order', 'consensus'] as const;
export type Focus = (typeof FOCUSES)[number];

export interface FaultKind {
  /** The kinds, as users name them, that this fault consists of. All of them must be selected. */
  readonly needs: readonly FaultKindName[];
  /** Whether the fault blocks messages for so long that it amounts to a partition. */
  readonly isSevere?: true;
  /**
   * The test areas that this fault belongs to. In a run that concentrates on one of them, the fault
   * is more likely and is active almost continuously.
   */
  readonly focuses?: readonly Focus[];
  /** A class that the settings must tolerate, besides the classes of `needs`. */
  readonly faultClass?: FaultClass;
  /**
   * Whether a run has one fault of this kind, a back-to-back series, or one for each wave.
   * By default, it has several.
   */
  readonly timing?: 'once' | 'consecutive' | 'waves';
  /** Whether the steps are generated during the run, when their period begins. */
  readonly observes?: true;
  /** Whether the fault's duration is based on the failure detection time, not on store timeouts. */
  readonly testsDetection?: true;
  /** Kinds that prevent this one if the run has them. They must be defined before this kind. */
  readonly conflicts?: (
    targets: Pick<FaultTargets, 'hasOperatorRing' | 'testsBuiltInNode'>,
  ) => readonly string[];
  /**
   * Whether this kind of fault can be injected into the given cluster. If omitted, it always can.
   */
  readonly appliesTo?: (targets: FaultTargets) => boolean;
  /**
   * Generates the steps of one fault. The main step has the ID `span.id`. The steps must undo a
   * temporary fault by the end of `span`.
   */
  readonly steps: (draw: Stream, span: Span, targets: FaultTargets) => readonly FaultStep[];
}

export type FaultKinds = Readonly<Record<string, FaultKind>>;

export function oneNode(draw: Stream, nodes: readonly Address[]): Target {
  return { nodes: [oneOf(draw, nodes)] };
}

/** Selects a single random node half of the time, and otherwise a random subset of the nodes. */
export function someNodes(draw: Stream, nodes: readonly Address[]): { nodes: Address[] } {
  const count = draw.below(2) === 0 ? 1 : draw.integer(1, nodes.length);
  return { nodes: someOf(draw, nodes, count) };
}

/** Selects all links, or the inbound or outbound links of one node. */
export function links(draw: Stream, nodes: readonly Address[]): { from?: Target; to?: Target } {
  const node = oneNode(draw, nodes);
  return oneOf(draw, [{}, { from: node }, { to: node }]);
}

/** Returns the sides of a partition that separates one node from the others. */
export function isolating(node: Address, nodes: readonly Address[]): Target[] {
  return [{ nodes: [node] }, { nodes: nodes.filter((other) => other !== node) }];
}

/**
 * Makes replicas miss writes by dropping only the store requests and re-replicated records sent to
 * them. Membership traffic continues, so they are never marked down and never get the repair that
 * follows a rejoin.
 */
export function missedWrites({ id, at, ticks }: Omit<Span, 'since'>, to: Target): FaultStep {
  return { id, at, link: { loss: 1 }, to, messages: ['replicaRequest', 'copy'], for: ticks };
}
