import type { FaultStep } from './fault-plan';
import { type Address, allNodes } from '../../host/base/address';
import type { MembershipOptions } from '../../membership/core/parameters';
import type { RingPlan } from '../../hash-table/ring/observed-ring';
import { createTokenSpace } from '../../hash-table/ring/placement/token-space';
import type { StorageOptions } from '../../hash-table/storage/storage-options';
import type { StoreOptions } from '../../hash-table/store/store-options';
import type { CpuOptions } from '../../simulation/cpu';
import type { DiskOptions } from '../../simulation/disk';
import type { NetworkOptions } from '../../simulation/network/emulnet';
import type { AppOptions } from '../sections/apps';
import type { CoordinatorRole } from '../sections/clients';
import type { CourseTest, Script } from '../sections/workload';
import type { Schedule } from '../sections/schedule';
import { customProtocolOf } from '../../membership/protocols';
import type { Expectation } from './expectation';
import type { NamedRing } from '../sections/ring-options';
import { nodeZonesOf } from '../sections/zones';
import { storeBehind, type StoreReference } from '../../plugins/running/attached-store';
import type { RedisSettings } from '../../node/cluster/redis-settings';

/** Identifies which grading criteria of the course assignment apply to a run. */
export type Rubric =
  | { readonly part: 'membership'; readonly failures: 'single' | 'multi'; readonly drops: boolean }
  | { readonly part: 'store'; readonly test: CourseTest };

/** The nodes of a real cluster. Their addresses need not be consecutive. */
export interface RecordedNodes {
  readonly all: readonly Address[];
  /** The owners of the initial ring. */
  readonly founders: readonly Address[];
  /** The nodes that may have run without being recorded. */
  readonly incomplete: readonly Address[];
}

/** The complete description of a run except for its seed, as plain data. */
export interface Scenario {
  readonly name: string;
  /**
   * Length of a tick in microseconds. It is undefined if ticks have no real duration, as in the
   * course assignment.
   */
  readonly tickMicros: number | undefined;
  /** Length of the run. Ticks are numbered from 0. */
  readonly durationTicks: number;
  readonly cluster: {
    /**
     * If set to `production`, simulated nodes also run the real server's code for bootstrap, peer
     * admission and request routing.
     */
    readonly preset?: 'production';
    /** Number of nodes; their addresses start at 1. It is 0 if the scenario has only programs. */
    readonly nodes: number;
    /**
     * How the cluster starts. With `converged`, the initial nodes start at tick 0 with complete
     * membership views instead of joining.
     */
    readonly start: 'joining' | 'converged';
    /** The rate at which nodes start, beginning with n1: `nodes` nodes every `ticks` ticks. */
    readonly starts: { readonly nodes: number; readonly ticks: number };
    /**
     * Nodes that do not start with the cluster. Each stays down until a `start` step in `faults`
     * starts it.
     */
    readonly later: readonly Address[];
    /** The nodes of each zone, by the zone's name. A node may be in no zone. */
    readonly zones?: Readonly<Record<string, readonly Address[]>>;
    readonly nodeOrder: 'arrival' | 'falling';
    /** The protocol name and all its parameters. */
    readonly membership: MembershipOptions;
    /** Settings of the key-value store, or undefined if nodes run only the membership protocol. */
    readonly store: StoreOptions | undefined;
    /** The custom store that runs in place of the built-in one, if any. */
    readonly customStore?: StoreReference;
    /** Storage engine. Default: memory. */
    readonly storage?: StorageOptions | undefined;
    /** Key placement settings, such as the hash function and which nodes own token ranges. */
    readonly ring: NamedRing;
    /** Where operations are coordinated. Default: `node`, the node that the client contacts. */
    readonly coordinator?: CoordinatorRole;
    readonly redis?: RedisSettings;
    /** The speed of each node. Default: unlimited. */
    readonly cpu?: CpuOptions;
    /** The internal sizes and limits that a search has lowered, by name. Default: none. */
    readonly knobs?: Readonly<Record<string, number>> | undefined;
    /** Set if the scenario only describes a real cluster, whose events come from recordings. */
    readonly recorded?: RecordedNodes;
  };
  /** Whether preloading, failover, refused connections and messages to self are realistic if unset. */
  readonly realistic?: true;
  readonly network: NetworkOptions;
  readonly disk: DiskOptions;
  /**
   * The client operations to run: a script, or a test of the course assignment, which generates its
   * keys from the seed.
   */
  readonly workload: { readonly course: CourseTest } | Script;
  /** The user's programs, which run on client machines. */
  readonly apps?: readonly AppOptions[];
  readonly faults: readonly FaultStep[];
  /** @internal Whether the `line` of a step matches only a call's own line and its near callers. */
  readonly nearCallersOnly?: true;
  /** An explicit order of a plug-in's events. */
  readonly schedule?: Schedule;
  /** Checks that must pass. */
  readonly expect: readonly Expectation[];
  /** Checks that must fail, for scenarios that demonstrate an anomaly. */
  readonly expectFailure: readonly Expectation[];
  /** The checks that ringsim must not add. */
  readonly skipChecks?: readonly (Expectation['check'] | 'coverage')[];
  /** Failures of `apps` whose message or source line contains one of these texts do not fail a run. */
  readonly knownFailures?: readonly string[];
  /** The course's grading criteria, or undefined if this is not one of the course's scenarios. */
  readonly rubric: Rubric | undefined;
}

/** A scenario that can be graded by the course's rubric. */
export interface CourseScenario extends Scenario {
  readonly rubric: Rubric;
}

/** Removes the checks that the scenario turns off, unless it also lists them. */
export function withoutSkipped(
  checks: readonly Expectation[],
  { expect, skipChecks = [] }: Pick<Scenario, 'expect' | 'skipChecks'>,
): Expectation[] {
  return checks.filter(
    ({ check }) => !skipChecks.includes(check) || expect.some((each) => each.check === check),
  );
}

/**
 * Whether a pass needs every fault step to have an effect, and every property to read a value. A run
 * that demonstrates a failure ends with it, and the course has a rubric instead.
 */
export function requiresCoverage({
  expectFailure,
  skipChecks,
  rubric,
  workload,
}: Scenario): boolean {
  const isCourse = rubric !== undefined || 'course' in workload;
  return expectFailure.length === 0 && !isCourse && skipChecks?.includes('coverage') !== true;
}

/** The tick at which a node starts. */
export function startTick({ cluster }: Scenario, node: number): number {
  return Math.floor(((node - 1) * cluster.starts.ticks) / cluster.starts.nodes);
}

/**
 * Returns the ring's token settings. If the owners are configured explicitly (the `operator`
 * policy), also returns the initial owners.
 */
export function ringPlan(cluster: Scenario['cluster']): RingPlan {
  const owners = cluster.ring.policy === 'auto' ? undefined : startingNodes(cluster);
  return { space: createTokenSpace(cluster.ring, nodeZonesOf(cluster.zones)), owners };
}

/** Returns the nodes that start with the cluster, as opposed to those listed in `later`. */
export function startingNodes({ nodes, later, recorded }: Scenario['cluster']): Address[] {
  if (recorded !== undefined) return [...recorded.founders];
  const others = new Set(later);
  return allNodes(nodes).filter((node) => !others.has(node));
}

/**
 * Returns the zones, as lists of nodes, whose loss must leave every key its acknowledged writes and
 * its quorum. That needs a zone for each replica, quorums that can spare one replica, and a majority
 * of the owners in the other zones.
 */
export function expendableZones(
  { zones = {}, store, customStore, ring }: Scenario['cluster'],
  owners: readonly Address[],
): (readonly Address[])[] {
  if (store === undefined || customStore !== undefined || ring.pending === 'inflate') return [];
  const { replicas, readQuorum, writeQuorum } = store;
  const all = Object.values(zones);
  const sizes = all.map((nodes) => nodes.filter((node) => owners.includes(node)).length);
  const withoutZone = sizes.reduce((left, size) => left - size, owners.length);
  const hasZonePerReplica = sizes.filter((size) => size > 0).length + withoutZone >= replicas;
  if (!hasZonePerReplica || writeQuorum < 2 || Math.max(readQuorum, writeQuorum) >= replicas)
    return [];
  return all.filter((_, i) => 2 * sizes[i]! < owners.length);
}

/** Returns the addresses of all nodes, in ascending order. */
export function addressesOf({ nodes, recorded }: Scenario['cluster']): readonly Address[] {
  return recorded?.all ?? allNodes(nodes);
}

/** Returns the message kinds of the custom protocol and the custom store. */
export function pluginMessagesOf({
  membership,
  customStore,
}: Pick<Scenario['cluster'], 'membership' | 'customStore'>): string[] {
  return [customProtocolOf(membership)?.messages, storeBehind(customStore)?.messages.catalog]
    .flatMap((catalog) => catalog?.kinds() ?? [])
    .map(({ name }) => name);
}

export function isCourseScenario(scenario: Scenario): scenario is CourseScenario {
  return scenario.rubric !== undefined;
}
