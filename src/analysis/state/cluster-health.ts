/**
 * Decides which hosts of a run were healthy during a period, and what the cluster must be able to do
 * with only those. It judges by the injected faults, the CPU queues and the nodes' health checks, not by
 * their replies.
 */

import type { RunRecord } from '../../history/run';
import { type Address, allNodes, isClient } from '../../host/base/address';
import type { EventSink, EventView, EventName } from '../../host/base/events';
import { ringOf } from '../../hash-table/ring/placement/initial-ring';
import {
  changedRanges,
  gainersOf,
  splitRanges,
  type TokenRing,
} from '../../hash-table/ring/placement/token-ring';
import { RingVersion } from '../../hash-table/ring/ring-version';
import { hasWal } from '../../hash-table/storage/storage-options';
import { hasEffect } from '../../scenario/model/fault-traits';
import {
  expendableZones,
  ringPlan,
  type Scenario,
  startingNodes,
} from '../../scenario/model/scenario';
import { typicalLinkTicks } from '../../simulation/network/delay';
import { CpuQueues } from './cpu-queues';
import { nodesIn } from './fault-steps';
import { type Impairment, impairmentsOf } from './impairments';
import { NodeConditions } from './node-conditions';
import { Readiness } from './readiness';
import { RingProgress } from './ring-progress';

/**
 * Links and disks count as healthy while this many round trips, each with a durable write, fit into
 * the operation timeout. A write may try one round trip and then need the two phases of consensus.
 * With contention, it first waits for those of another batch. Each may wait for an earlier fsync.
 */
export const ROUND_TRIPS_PER_TIMEOUT = { uncontended: 7, contended: 12 };
/** How many times faster they must be to leave time for a failover. */
export const FAILOVER_FACTOR = 3;
/** The least time that a node gets to pass its health check after a fault. */
const RECOVERY_TICKS = 10_000;
/** The same for the nodes of a new cluster. */
const FORMATION_TICKS = 1_000;
/**
 * The syncs that a node of a new cluster still needs for its first records after `recovered`. No event
 * marks when it begins to serve.
 */
const FIRST_SYNCS = 4;
/** A node is congested for 3 s after the last lag of a CPU, and learns of it a little later. */
const CONGESTION_TICKS = 4_000;
/** CPU queues can delay a request only while they last, so they count if that is this share of its time. */
const STARVED_SHARE = 1 / 4;
/** The health check shows a change of a clock only once the node has checked it. */
const CLOCK_CHECK_TICKS = 1_000;
/** The `timeout` of `serve`. */
const DEFAULT_TIMEOUT_TICKS = 5_000;

/** An impairment, and the last tick at which it excuses the errors of requests. */
export interface Outage extends Impairment {
  readonly recoveredAt: number;
}

/** The ticks from `from` through `until`. */
export interface Period {
  readonly from: number;
  readonly until: number;
}

/** Whether other requests use the same key at the same time. */
export type Contention = keyof typeof ROUND_TRIPS_PER_TIMEOUT;

/** Returns how many ticks faults may add to a round trip before its nodes count as impaired. */
export function spareRoundTripTicks(
  scenario: Scenario,
  contention: Contention = 'contended',
): number {
  const timeoutTicks = scenario.cluster.store?.operationTimeoutTicks ?? 0;
  return Math.floor(
    timeoutTicks / ROUND_TRIPS_PER_TIMEOUT[contention] - durableRoundTripTicks(scenario),
  );
}

/** Returns the time for a round trip over the slowest link and a synced write, without faults. */
export function durableRoundTripTicks({ cluster: { storage }, network, disk }: Scenario): number {
  const gathered = hasWal(storage) && storage.fsync === 'batch' ? storage.batchTicks : 0;
  return 2 * typicalLinkTicks(network) + 2 * disk.latencyTicks + (disk.fsyncTicks ?? 0) + gathered;
}

/** Returns the longest time for which a host still counts as impaired after its fault has ended. */
export function recoveryTicksOf({ cluster: { store } }: Scenario): number {
  return Math.max(RECOVERY_TICKS, 2 * (store?.operationTimeoutTicks ?? 0));
}

export class ClusterHealth implements EventSink {
  readonly kinds: readonly EventName[];
  readonly recoveryTicks: number;
  /** Without consensus, nothing resends a write. With a short timeout, nodes may reconnect too late. */
  private readonly recoversPromptly: boolean;
  private readonly conditions: NodeConditions;
  private readonly progress: RingProgress;
  private readonly readiness: Readiness;
  private readonly cpus: CpuQueues;
  private readonly states: Impairment[] = [];
  private readonly current = new Map<Address, Impairment>();
  /** The nodes that have lost their data at some time. */
  private readonly rebuilt = new Set<Address>();
  /** When each ring epoch was first adopted, and its rings once they are computed. */
  private readonly epochs: { epoch: number; at: number; rings?: TokenRing[] }[] = [
    { epoch: 1, at: 0 },
  ];

  constructor(private readonly scenario: Scenario) {
    const { cluster, network } = scenario;
    this.recoveryTicks = recoveryTicksOf(scenario);
    const { atomic, operationTimeoutTicks = 0, maxClockOffsetTicks = 0 } = cluster.store ?? {};
    this.recoversPromptly = atomic === true && operationTimeoutTicks >= DEFAULT_TIMEOUT_TICKS;
    this.conditions = new NodeConditions(cluster);
    this.progress = new RingProgress(cluster, this.conditions);
    this.readiness = new Readiness(this.conditions, () => this.owners, maxClockOffsetTicks / 4);
    this.cpus = new CpuQueues(cluster, spareRoundTripTicks(scenario) / FAILOVER_FACTOR);
    const parts: EventSink[] = [this.conditions, this.progress, this.readiness, this.cpus];
    const own = ['joined', 'clientStarted', 'clientCrashed'] as const;
    this.kinds = [...new Set([...parts.flatMap(({ kinds }) => kinds), ...own])];
    const founders = startingNodes(cluster);
    for (const node of allNodes(cluster.nodes))
      this.setState(node, 0, founders.includes(node) ? 'starting' : 'down');
    const { loss } = network;
    if (loss !== undefined && loss.probability > 0) {
      const cause = { id: 'network.loss', at: 0, link: { loss: loss.probability } };
      const period = { from: loss.firstTick, until: loss.lastTick };
      this.states.push({ hosts: 'all', ...period, cause: { ...cause, rule: cause } });
    }
  }

  on(event: EventView): void {
    const { kind, node, time } = event;
    this.cpus.on(event);
    if (kind === 'delivered' || kind === 'dropped') return;
    this.conditions.on(event);
    this.progress.on(event);
    if (kind === 'crashed' || kind === 'stopped' || kind === 'clientCrashed')
      this.setState(node, time, 'down');
    else if (kind === 'paused') this.setState(node, time, 'paused');
    else if (kind === 'resumed' || kind === 'clientStarted') this.setState(node, time);
    else if (kind === 'rebuilt') this.rebuilt.add(node);
    else if (kind === 'ringChanged') {
      const { epoch } = event.data;
      if (epoch > this.epochs.at(-1)!.epoch) this.epochs.push({ epoch, at: time });
    } else {
      const state = this.current.get(node)?.cause;
      const ready = hasWal(this.scenario.cluster.storage) ? 'recovered' : 'joined';
      if (state === (kind === 'started' ? 'down' : kind === ready && 'starting'))
        this.setState(node, time);
    }
    this.readiness.on(event);
  }

  /** Returns every impairment of the run so far. */
  impairments({ plan }: RunRecord): Impairment[] {
    return [...this.states, ...impairmentsOf(plan.faults, this.scenario)];
  }

  /** Returns the impairments that have not ended. */
  lasting(run: RunRecord): Impairment[] {
    return this.intolerable(this.impairments(run).filter(({ until }) => until === Infinity));
  }

  /** Returns what can excuse an error. A slowdown or a surge does so only by the queues that it causes. */
  outages(run: RunRecord): Outage[] {
    const isLoad = ({ cause }: Impairment) =>
      typeof cause !== 'string' && ('slow' in cause || 'surge' in cause);
    const all = [...this.impairments(run).filter((each) => !isLoad(each)), ...this.cpus.backlogs];
    return all.flatMap((each) => {
      const { from, until, slowdown, cause } = each;
      const groups = each.hosts === 'all' ? [each.hosts] : each.hosts.map((host) => [host]);
      return groups.map((hosts) => {
        const recoveredAt = this.endOf({ hosts, from, until, cause });
        return { hosts, from, until, slowdown, cause, recoveredAt };
      });
    });
  }

  /** Returns the first tick, from `now` on, at which no fault that has ended excuses an error of a client. */
  recoveredAt(run: RunRecord, now: number, client: Address): number {
    const period = { from: now, until: now };
    const recent = overlapping(this.outages(run), period);
    const isHealthy = this.healthyDespite(this.intolerable(recent));
    if (this.mustServe(undefined, period, isHealthy) && isHealthy(client)) return now;
    return Math.max(now, ...recent.map((each) => each.recoveredAt + 1).filter(Number.isFinite));
  }

  /** Whether a node may have been congested during a period, and so may have rejected requests. */
  isCongested({ from, until }: Period): boolean {
    return this.cpus.backlogs.some(
      (each) => each.from <= until && each.until + CONGESTION_TICKS >= from,
    );
  }

  /**
   * Whether a key may have a future timestamp during a period: it was stored while most clocks were
   * ahead, and they have not caught up since they were set back.
   * @param storedAt when the key was last stored, if ever
   */
  hasFutureTimestamps({ plan }: RunRecord, { from, until }: Period, storedAt = -Infinity): boolean {
    const steps = plan.faults.flatMap((step) =>
      'clock' in step ? { at: step.at, nodes: nodesIn(step.clock), by: step.stepTicks ?? 0 } : [],
    );
    return steps.some(({ at, nodes, by }) => {
      if (by >= 0 || at > until || at + this.recoveryTicks < from) return false;
      // The write's own stamp is in the future too, if the step came after it.
      if (at < from && Math.min(at, storedAt) - by < from) return false;
      const isStepped = (node: Address) => nodes.includes(node);
      const forward = steps.filter((each) => each.by > 0 && each.nodes.some(isStepped));
      const ahead = { from: Math.min(at, ...forward.map((each) => each.at)), until: at };
      return this.ringsDuring(ahead).some(([ring]) =>
        isMajority(
          ring!.owners.map(({ address }) => address),
          isStepped,
        ),
      );
    });
  }

  /**
   * Returns a test for the healthy hosts at the start of a request, and whenever a node goes down
   * during it. Nodes may restart in turn, but any other outage counts for the whole request, which
   * may have lost a message or its time.
   * @param key undefined if the request may need any key
   */
  healthDuring(
    outages: readonly Outage[],
    period: Period,
    contention: Contention,
    key?: string,
  ): ((host: Address) => boolean)[] {
    const all = overlapping(outages, period);
    const backlogs = all.filter(isBacklog);
    const isStarved = ticksIn(backlogs, period) >= STARVED_SHARE * (period.until - period.from);
    const restarts = all.filter(isRestart);
    const others = all.filter((each) => !isRestart(each) && (isStarved || !isBacklog(each)));
    const starts = restarts.map(({ from }) => Math.max(from, period.from));
    return [...new Set([period.from, ...starts])].map((tick) => {
      const active = [...others, ...overlapping(restarts, { from: tick, until: tick })];
      return this.healthyDespite(this.intolerable(active, contention), tick, contention, key);
    });
  }

  /** Returns the time for a round trip with a synced write, on the slowest hosts that are still healthy. */
  roundTripDuring(outages: readonly Outage[], period: Period): number {
    const active = overlapping(outages, period);
    const intolerable = new Set(this.intolerable(active));
    return (
      durableRoundTripTicks(this.scenario) +
      addedTicks(active.filter((each) => !intolerable.has(each)))
    );
  }

  /** Returns the last tick up to `until` at which a node's health or the ring changed. */
  lastChange(outages: readonly Outage[], until: number): number {
    const ticks = [
      ...outages
        .filter(({ hosts }) => hosts === 'all' || !hosts.every(isClient))
        .flatMap(({ from, recoveredAt }) => [from, recoveredAt]),
      ...this.epochs.map(({ at }) => at),
    ];
    return ticks.reduce((last, tick) => (tick <= until ? Math.max(last, tick) : last), 0);
  }

  /** A node that never passes its health check, because of a bug, must not excuse errors forever. */
  private endOf({ hosts, until: ended, cause }: Impairment): number {
    const { fsyncTicks = 0 } = this.scenario.disk;
    const until = ended + (cause === 'starting' ? FIRST_SYNCS * fsyncTicks : 0);
    const latest = until + (cause === 'starting' ? FORMATION_TICKS : this.recoveryTicks);
    const step = typeof cause === 'string' ? {} : cause;
    // The calls of a burst outlast its step.
    if (!this.recoversPromptly || 'burst' in step) return latest;
    const noticedAt = until + ('clock' in step ? CLOCK_CHECK_TICKS : 0);
    const nodes = hosts === 'all' ? this.owners : hosts.filter((host) => !isClient(host));
    const readyAt = Math.max(
      until,
      ...nodes.map((node) => this.readiness.readyAt(node, noticedAt)),
    );
    // A rebuild begins after twice the timeout, which can take up the whole recovery time.
    const isRebuilding = nodes.some((node) => this.conditions.hasAny(node, latest, 'rebuilding'));
    return Math.min(readyAt, isRebuilding ? latest + this.recoveryTicks : latest);
  }

  /** Leaves out the slowdowns that requests must tolerate. */
  private intolerable(active: Impairment[], contention?: Contention): Impairment[] {
    const spareTicks = spareRoundTripTicks(this.scenario, contention);
    const isSevere = ({ slowdown }: Impairment) => (slowdown?.ticks ?? Infinity) > spareTicks;
    const total = addedTicks(active.filter((each) => !isSevere(each)));
    const severe = active.filter(isSevere);
    return total * (severe.length === 0 ? 1 : FAILOVER_FACTOR) > spareTicks ? active : severe;
  }

  /**
   * Returns a test for the hosts that some impairments leave healthy.
   * @param tick when to take the nodes' conditions; now by default
   */
  healthyDespite(
    impairments: readonly Impairment[],
    tick = Infinity,
    contention?: Contention,
    key?: string,
  ): (host: Address) => boolean {
    const { conditions, rebuilt } = this;
    const isSlow = spareRoundTripTicks(this.scenario, contention) < 0;
    if (isSlow) return () => false;
    const impaired = new Set<Address>();
    for (const { hosts } of impairments) {
      if (hosts === 'all') return () => false;
      for (const host of hosts) impaired.add(host);
    }
    // A rebuild, or the startup from an old backup, may wait for any other node. A node that has
    // lost its data also rebuilds the ranges that it gains later.
    const mayWait = (node: Address) =>
      conditions.hasAny(node, tick) || (rebuilt.has(node) && this.hasMovedTo(node, key));
    const hasImpairedNode = [...impaired].some((host) => !isClient(host));
    return (host) => !impaired.has(host) && !(hasImpairedNode && mayWait(host));
  }

  /** Whether a ring change has made a node a replica of a key. Without a key, any ring change counts. */
  private hasMovedTo(node: Address, key: string | undefined): boolean {
    const { epochs, scenario } = this;
    if (key === undefined) return epochs.length > 1;
    const holds = epochs
      .flatMap(({ epoch }) => this.ringsOf(epoch))
      .map((ring) =>
        ring
          .preferenceList(key, scenario.cluster.store!.replicas)
          .some(({ address }) => address === node),
      );
    return holds.some((isHeld, i) => isHeld && holds[i - 1] === false);
  }

  /**
   * Whether the cluster must serve a key during a period.
   * @param key undefined for a scan, which needs every key
   */
  mustServe(
    key: string | undefined,
    period: Period,
    isHealthy: (node: Address) => boolean,
  ): boolean {
    const { replicas, readQuorum } = this.scenario.cluster.store!;
    const quorum = key === undefined ? readQuorum : this.quorum;
    const hasMajority = ({ owners }: TokenRing) =>
      isMajority(
        owners.map(({ address }) => address),
        isHealthy,
      );
    return this.ringsDuring(period).every((rings) => {
      if (this.lacksOnlyOneZone(rings, isHealthy)) return true;
      const serves = (position: number) =>
        rings.every((ring) =>
          hasQuorum(ring.preferenceListAt(position, replicas), quorum, isHealthy),
        ) && this.hasJointQuorum(rings, position, quorum, isHealthy);
      return rings.every(hasMajority) && positionsOf(key, rings).every(serves);
    });
  }

  /** Whether the same healthy nodes were a quorum of a key's replicas in every ring of a period. */
  keepsQuorum(
    key: string,
    period: Period,
    isHealthy: (node: Address) => boolean,
    quorum = this.quorum,
  ): boolean {
    const { replicas } = this.scenario.cluster.store!;
    const lists = this.ringsDuring(period).map(([ring]) => ring!.preferenceList(key, replicas));
    const stays = (node: Address) =>
      lists.every((list) => list.some(({ address }) => address === node));
    return hasQuorum(lists[0]!, quorum, (node) => isHealthy(node) && stays(node));
  }

  /**
   * Whether all unhealthy owners are in one zone that the cluster promises to survive. This uses the
   * scenario's zones and no preference list, so that it also tests the placement.
   */
  private lacksOnlyOneZone(rings: TokenRing[], isHealthy: (node: Address) => boolean): boolean {
    const { cluster } = this.scenario;
    if (cluster.zones === undefined) return false;
    const owners = rings.map((ring) => ring.owners.map(({ address }) => address));
    const unhealthy = owners.flat().filter((node) => !isHealthy(node));
    return owners.every((each) =>
      expendableZones(cluster, each).some((zone) => unhealthy.every((node) => zone.includes(node))),
    );
  }

  /**
   * A replacement in another zone can change two of a key's replicas. A quorum in each ring is then
   * not enough, because a pending replica counts only together with the one that it replaces. Nor is
   * it enough with `pending: inflate`, which needs one more reply for each pending replica.
   */
  private hasJointQuorum(
    rings: TokenRing[],
    position: number,
    quorum: number,
    isHealthy: (node: Address) => boolean,
  ): boolean {
    const { zones, store, ring } = this.scenario.cluster;
    if (zones === undefined && ring.pending !== 'inflate') return true;
    const version = new RingVersion(0, rings[0]!, rings[1]);
    const pairs = version.replacedAt(position, store!.replicas);
    const replicas = version.current.preferenceListAt(position, store!.replicas);
    if (ring.pending === 'inflate') {
      const all = [...replicas, ...pairs.map(({ pending }) => pending)];
      return hasQuorum(all, quorum + pairs.length, isHealthy);
    }
    const hasPartner = (node: Address) =>
      pairs.every(
        ({ pending, replaced }) => replaced?.address !== node || isHealthy(pending.address),
      );
    return hasQuorum(replicas, quorum, (node) => isHealthy(node) && hasPartner(node));
  }

  /** Whether a node is a current or pending owner of the newest ring. */
  isOwner(node: Address): boolean {
    return this.ringsOf(this.epochs.at(-1)!.epoch).some((ring) => ring.ownerOf(node) !== undefined);
  }

  /** Whether the healthy nodes can agree on a successor of an epoch's ring. */
  canDecide(epoch: number, isHealthy: (node: Address) => boolean): boolean {
    const { replicas, writeQuorum } = this.scenario.cluster.store!;
    const owners = this.ringsOf(epoch)[0]!.owners.map(({ address }) => address);
    if (owners.every(isHealthy)) return true;
    const canVote = (node: Address) => isHealthy(node) && !this.conditions.hasLostVote(node);
    return writeQuorum > 1 && writeQuorum < replicas && isMajority(owners, canVote);
  }

  /** Whether the healthy nodes can stream all token ranges that move in an epoch. */
  canStream(epoch: number, isHealthy: (node: Address) => boolean): boolean {
    const { replicas } = this.scenario.cluster.store!;
    const [current, next] = this.ringsOf(epoch) as [TokenRing, TokenRing];
    const moved = splitRanges(changedRanges(current, next, replicas), [current]);
    return (
      [...gainersOf(current, next, replicas)].every(isHealthy) &&
      moved.every(({ last }) =>
        hasQuorum(current.preferenceListAt(last, replicas), this.quorum, isHealthy),
      )
    );
  }

  private get owners(): Address[] {
    return this.ringsOf(this.epochs.at(-1)!.epoch)[0]!.owners.map(({ address }) => address);
  }

  private get quorum(): number {
    const { readQuorum, writeQuorum } = this.scenario.cluster.store!;
    return Math.max(readQuorum, writeQuorum);
  }

  /** Returns `ringsOf` each epoch whose replicas a request may need during a period. */
  private ringsDuring({ from, until }: Period): TokenRing[][] {
    const { epochs } = this;
    const lagTicks = this.recoversPromptly ? 0 : this.recoveryTicks;
    return epochs
      .filter(({ at }, i) => at <= until && (epochs[i + 1]?.at ?? Infinity) + lagTicks >= from)
      .map(({ epoch }) => this.ringsOf(epoch));
  }

  /** Returns an epoch's ring, and the ring that follows its ring change, if it has one. */
  private ringsOf(epoch: number): TokenRing[] {
    const known = this.epochs.find((each) => each.epoch === epoch);
    if (known?.rings !== undefined) return known.rings;
    const { space, owners = [] } = ringPlan(this.scenario.cluster);
    const version = epoch === 1 ? undefined : this.progress.versionAt(epoch);
    const current = version?.current ?? ringOf(space, owners);
    const rings = [current, version?.next ?? current];
    if (known !== undefined) known.rings = rings;
    return rings;
  }

  private setState(host: Address, time: number, cause?: Impairment['cause']): void {
    const earlier = this.current.get(host);
    if (earlier !== undefined) earlier.until = time;
    this.current.delete(host);
    if (cause === undefined) return;
    const impairment = { hosts: [host], from: time, until: Infinity, cause };
    this.current.set(host, impairment);
    this.states.push(impairment);
  }
}

export function overlapping(outages: readonly Outage[], { from, until }: Period): Outage[] {
  return outages.filter((each) => each.from <= until && each.recoveredAt >= from);
}

/** Returns what some slowdowns add to a round trip: the sum of the worst of each kind. */
function addedTicks(slowdowns: readonly Impairment[]): number {
  const worst = new Map<string, number>();
  for (const { slowdown } of slowdowns)
    worst.set(slowdown!.of, Math.max(worst.get(slowdown!.of) ?? 0, slowdown!.ticks));
  return [...worst.values()].reduce((sum, ticks) => sum + ticks, 0);
}

function isBacklog({ cause }: Impairment): boolean {
  return cause === 'short of CPU time';
}

function isRestart({ cause }: Impairment): boolean {
  return typeof cause === 'string' ? cause === 'down' : hasEffect(cause, 'down');
}

/** Returns for how long at least one of some impairments lasts within a period. */
function ticksIn(impairments: readonly Impairment[], period: Period): number {
  let ticks = 0;
  let counted = period.from;
  for (const { from, until } of [...impairments].sort((a, b) => a.from - b.from)) {
    const end = Math.max(counted, Math.min(until, period.until));
    ticks += Math.max(0, end - Math.max(from, counted));
    counted = end;
  }
  return ticks;
}

/** Returns a key's position or, without a key, one position for each possible set of replicas. */
function positionsOf(key: string | undefined, rings: readonly TokenRing[]): number[] {
  const { space } = rings[0]!;
  if (key !== undefined) return [space.positionOf(key)];
  return [...new Set(rings)].flatMap((ring) => [
    ...ring.tokensIn({ first: 0, last: space.size - 1 }),
  ]);
}

function hasQuorum(nodes: TokenRing['owners'], size: number, test: (node: Address) => boolean) {
  return nodes.filter(({ address }) => test(address)).length >= Math.min(size, nodes.length);
}

function isMajority(nodes: readonly Address[], test: (node: Address) => boolean): boolean {
  return 2 * nodes.filter(test).length > nodes.length;
}
