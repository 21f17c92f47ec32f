/**
 * Liveness check for ring consensus: every operator command is decided or rejected, every ring
 * change completes or is canceled, and all live nodes adopt the newest ring. A node has that ring if
 * its own has the same owners, tokens and queued changes, whatever its epoch.
 */

import {
  nothingToCheck,
  pass,
  type PendingProblem,
  type RawVerdict,
  reportPendingProblems,
} from '../../../history/verdict';
import { type Address, nodeName } from '../../../host/base/address';
import type { EventSink, ViewFor } from '../../../host/base/events';
import { formatTime } from '../../../common/time-format';
import type { RunRecord } from '../../../history/run';
import type { ClusterHealth } from '../../state/cluster-health';
import { formatNodeList } from '../format-nodes';
import { isBackup, lastSilentFault, type Moment, type WrittenDeadline } from '../last-fault';
import { Tally } from '../violations';
import { type AdoptedRing, hasSameContent, INITIAL_RING } from './adopted-ring';
import { type RingRequest, RingRequests } from './ring-requests';
import { Hosts } from '../../state/hosts';

const CHECK = 'ringChangesFinish';
const BLOCKED = 'blocked by a lasting fault';

type RingProblem = Omit<PendingProblem, 'decidedAt'>;

/** Limits the check to the healthy nodes, and to what they can do without the others. */
interface Scope {
  isHealthy(node: Address): boolean;
  canDecide(epoch: number): boolean;
  canStream(epoch: number): boolean;
}

const ALL_NODES: Scope = { isHealthy: () => true, canDecide: () => true, canStream: () => true };

/** Returns the scope of the nodes that have no lasting fault, or undefined if no node has one. */
export function healthyScope(health: ClusterHealth, run: RunRecord): Scope | undefined {
  const lasting = health.lasting(run);
  if (lasting.length === 0) return undefined;
  const isHealthy = health.healthyDespite(lasting);
  return {
    isHealthy,
    canDecide: (epoch) => health.canDecide(epoch, isHealthy),
    canStream: (epoch) => health.canStream(epoch, isHealthy),
  };
}

export class RingChangesFinish implements EventSink {
  readonly kinds = [
    ...['started', 'crashed', 'stopped', 'paused', 'resumed', 'changed'],
    ...['joined', 'knewAll', 'command', 'ringChanged', 'moveRefused'],
  ] as const;
  /**
   * The ring of each running node, and when its content last changed. A node counts as running once
   * its membership protocol has started, because a server ignores commands until it has passed its
   * startup checks.
   */
  private readonly rings = new Map<Address, Moment & { readonly ring: AdoptedRing }>();
  readonly requests: RingRequests;
  private readonly hosts = new Hosts();
  /** The tick of the latest fault or command. */
  private lastChange = 0;

  /** @param settleTicks default time allowed since the latest fault, command or new epoch */
  constructor(
    initialOwners: readonly Address[],
    private readonly settleTicks: number,
  ) {
    this.requests = new RingRequests(initialOwners);
  }

  on(event: ViewFor<RingChangesFinish>): void {
    const { kind, node, time, id, data } = event;
    const { rings, requests } = this;
    if (kind === 'joined' || kind === 'knewAll') {
      rings.getOrInsert(node, { ring: INITIAL_RING, time: 0, event: 0 });
    } else if (kind === 'command') {
      if (data.kind === 'operation' || !rings.has(node)) return;
      this.lastChange = time;
      requests.onCommand(event, data, rings.get(node)!.ring);
    } else if (kind === 'ringChanged') {
      const own = rings.get(node);
      const since = own && hasSameContent(own.ring, data) ? own : { time, event: id };
      rings.set(node, { ...since, ring: data });
      requests.onRingChanged(event);
    } else if (kind === 'moveRefused') requests.onRejected(event);
    else if (!isBackup(event)) {
      this.lastChange = time;
      this.hosts.on(event);
      if (kind !== 'crashed' && kind !== 'stopped') return;
      rings.delete(node);
      requests.onDown(node);
    }
  }

  /** @param now the tick at which the run ended (exclusive) */
  verdict(run: RunRecord, now: number, deadline?: WrittenDeadline, scope = ALL_NODES): RawVerdict {
    const rings = [...this.rings].filter(([node]) => scope.isHealthy(node));
    const adoptions = rings.map(([, adoption]) => adoption);
    // A node with a lasting fault may be unable to announce the ring that it has decided.
    const newest =
      scope === ALL_NODES
        ? this.requests.newest.ring
        : adoptions.reduce(
            (most, { ring }) => (ring.epoch > most.epoch ? ring : most),
            INITIAL_RING,
          );
    const canDecide = scope.canDecide(newest.epoch);
    const canMove = newest.moving.length > 0 && canDecide && scope.canStream(newest.epoch);
    const all = this.requests.among(run.plan.faults);
    const requests = all.filter(({ outcome, queued, by }) => {
      if (scope !== ALL_NODES && rings.length === 0) return false;
      const receiver = queued?.node ?? by;
      return (
        outcome !== undefined ||
        (canDecide && (receiver === undefined || scope.isHealthy(receiver)))
      );
    });
    const tally = new Tally();
    tally.examined = requests.length + (newest === INITIAL_RING ? 0 : rings.length);
    tally.excuse(BLOCKED, all.length - requests.length + (canMove ? 0 : newest.moving.length));
    tally.excuse('with a lasting fault', this.rings.size - rings.length);
    tally.excuse('still starting', this.hosts.up.size - this.rings.size);

    const behind = rings.flatMap(([node, { ring }]) => (hasSameContent(ring, newest) ? [] : node));
    const decidedAt =
      deadline?.decidedAt ??
      Math.max(this.lastChange, lastSilentFault(run), this.requests.newest.time) +
        this.settleTicks +
        1;
    const problems = [
      ...this.ringProblems(newest, canMove, behind),
      ...requests.flatMap(ignoredCommand),
    ].map((problem) => ({ ...problem, decidedAt }));
    const moments = [...adoptions, ...requests.flatMap(({ outcome }) => outcome ?? [])];
    const [last] = moments.sort((a, b) => b.event - a.event);
    if (problems.length === 0 && deadline && last)
      problems.push(...deadline.missedBy('the ring changes finished', last));
    const found =
      problems.length > 0
        ? reportPendingProblems(CHECK, now, problems)
        : passUnlessLost(requests, scope, run.scenario.tickMicros);
    return tally.conclude(found, 'ring changes to check');
  }

  private ringProblems(newest: AdoptedRing, canMove: boolean, behind: Address[]): RingProblem[] {
    const { event } = this.requests.newest;
    const problems: RingProblem[] = [];
    if (canMove) {
      const member = newest.moving[0]!;
      const verb = this.requests.isOwner(newest, member) ? 'leaving' : 'joining';
      const description = `${nodeName(member)} has not finished ${verb} the ring`;
      problems.push({ code: verb, description, event });
    }
    if (behind.length > 0) {
      const nodes = formatNodeList(behind.sort((a, b) => a - b));
      const description = `the ring of epoch ${newest.epoch} has not reached ${nodes}`;
      problems.push({ code: 'ringBehind', description, event });
    }
    return problems;
  }
}

function ignoredCommand(request: RingRequest): RingProblem[] {
  if (request.queued === undefined) return [];
  const { node, event } = request.queued;
  const description = `${nodeName(node)} has neither started nor rejected the command to ${describe(request)}`;
  return [{ code: 'commandIgnored', description, event }];
}

/** A correct cluster can lose a request, so that is no failure, and a search skips such a run. */
function passUnlessLost(
  requests: readonly RingRequest[],
  scope: Scope,
  tickMicros?: number,
): RawVerdict {
  const lost = requests.find(({ outcome }) => outcome === undefined);
  if (lost !== undefined) {
    const request = `the request at ${formatTime(lost.at, tickMicros)} to ${describe(lost)}`;
    return nothingToCheck(
      CHECK,
      `outcome to check: ${request} was lost; repeat it in a later step`,
    );
  }
  return scope === ALL_NODES
    ? pass(CHECK, 'every ring change finished, and all live nodes have the newest ring')
    : pass(CHECK, 'every ring change that the healthy nodes can finish has finished');
}

function describe({ isRemoval, members }: RingRequest): string {
  return `${isRemoval ? 'remove' : 'add'} ${formatNodeList(members)}`;
}
