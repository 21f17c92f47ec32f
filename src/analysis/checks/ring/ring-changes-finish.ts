/**
 * Liveness check for ring consensus: every operator command is decided or rejected, every ring
 * change completes or is canceled, and all live nodes adopt the newest ring.
 */

import {
  nothingToCheck,
  pass,
  type PendingProblem,
  type RawVerdict,
  reportPendingProblems,
} from '../../../history/verdict';
import { type Address, nodeName } from '../../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import type { RingCommand } from '../../../hash-table/ring/consensus/ring-messages';
import type { RunRecord } from '../../../history/run';
import type { ClusterHealth } from '../../state/cluster-health';
import { formatNodeList } from '../format-nodes';
import { type AdoptedRing, hasSameContent, INITIAL_RING } from './adopted-ring';

const CHECK = 'ringChangesFinish';
const COMMANDS: Readonly<Record<string, string>> = {
  addOwner: 'add',
  replaceOwner: 'add',
  removeOwner: 'remove',
};

interface PendingCommand {
  readonly command: RingCommand;
  readonly node: Address;
  readonly event: number;
}

type RingProblem = Omit<PendingProblem, 'decidedAt'>;

/** Limits the check to the healthy nodes, and to what they can do without the others. */
interface Scope {
  isHealthy(node: Address): boolean;
  canDecide(epoch: number): boolean;
  canStream(epoch: number): boolean;
}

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
   * The ring of each running node. A node counts as running once its membership protocol has
   * started, because a server ignores commands until it has passed its startup checks.
   */
  private readonly rings = new Map<Address, AdoptedRing>();
  private newest = INITIAL_RING;
  /** ID of the event in which a node first adopted `newest`. */
  private newestEvent = 0;
  private pending: PendingCommand[] = [];
  private hasChecked = false;
  /** The tick of the latest fault, command or new epoch. */
  private lastChange = 0;

  constructor(private readonly initialOwners: readonly Address[]) {}

  on(event: ViewFor<RingChangesFinish>): void {
    const { kind, node } = event;
    if (kind === 'joined' || kind === 'knewAll') {
      if (!this.rings.has(node)) this.rings.set(node, INITIAL_RING);
    } else if (kind === 'command') this.onCommand(event);
    else if (kind === 'ringChanged') this.onRingChanged(event);
    else if (kind === 'moveRefused') this.onRejected(event);
    else {
      this.lastChange = event.time;
      if (kind !== 'crashed' && kind !== 'stopped') return;
      this.rings.delete(node);
      // A node keeps commands only in memory.
      this.pending = this.pending.filter((each) => each.node !== node);
    }
  }

  /**
   * @param now the tick at which the run ended (exclusive)
   * @param settleTicks time allowed since the latest fault, command or new epoch
   */
  verdict(now: number, settleTicks: number, scope?: Scope): RawVerdict {
    if (!this.hasChecked) return nothingToCheck(CHECK, 'ring changes to check');
    const decidedAt = this.lastChange + settleTicks + 1;
    const problems = this.problems(scope).map((problem) => ({ ...problem, decidedAt }));
    if (problems.length > 0) return reportPendingProblems(CHECK, now, problems);
    if (scope !== undefined)
      return pass(CHECK, 'every ring change that the healthy nodes can finish has finished');
    return pass(CHECK, 'every ring change finished, and all live nodes have the newest ring');
  }

  private problems(scope: Scope | undefined): RingProblem[] {
    const { newestEvent: event } = this;
    const isHealthy = (node: Address) => scope?.isHealthy(node) ?? true;
    const rings = [...this.rings].filter(([node]) => isHealthy(node));
    // A node with a lasting fault may be unable to announce the ring that it has decided.
    const newest =
      scope === undefined
        ? this.newest
        : rings.reduce((most, [, ring]) => (ring.epoch > most.epoch ? ring : most), INITIAL_RING);
    const canDecide = scope?.canDecide(newest.epoch) ?? true;
    const pending = this.pending.filter(({ node }) => canDecide && isHealthy(node));
    const problems = pending.map(({ command, node, event: received }): RingProblem => {
      const what = `${COMMANDS[command.kind]!} ${nodeName(command.member)}`;
      const description = `${nodeName(node)} has neither started nor rejected the command to ${what}`;
      return { code: 'commandIgnored', description, event: received };
    });
    const behind = rings.filter(([, ring]) => !hasSameContent(ring, newest));
    if (behind.length > 0) {
      const nodes = formatNodeList(behind.map(([node]) => node).sort((a, b) => a - b));
      problems.unshift({
        code: 'ringBehind',
        description: `the ring of epoch ${newest.epoch} has not reached ${nodes}`,
        event,
      });
    }
    const [member] = newest.moving;
    if (member !== undefined && canDecide && (scope?.canStream(newest.epoch) ?? true)) {
      const verb = this.isOwner(newest, member) ? 'leaving' : 'joining';
      problems.unshift({
        code: verb,
        description: `${nodeName(member)} has not finished ${verb} the ring`,
        event,
      });
    }
    return problems;
  }

  private onCommand({ id, node, time, data: command }: EventView<'command'>): void {
    const ring = this.rings.get(node);
    if (command.kind === 'operation' || command.kind === 'forceRemove' || ring === undefined)
      return;
    this.hasChecked = true;
    this.lastChange = time;
    if (this.reflects(ring, command) || this.reflects(this.newest, command)) return;
    this.pending.push({ command, node, event: id });
  }

  private onRingChanged({ id, node, time, data: ring }: EventView<'ringChanged'>): void {
    this.hasChecked = true;
    this.rings.set(node, ring);
    this.pending = this.pending.filter(({ command }) => !this.reflects(ring, command));
    if (ring.epoch <= this.newest.epoch) return;
    this.newest = ring;
    this.newestEvent = id;
    this.lastChange = time;
  }

  private onRejected({ node, data }: EventView<'moveRefused'>): void {
    const { member } = data;
    this.pending = this.pending.filter(({ node: receiver, command }) => {
      const replaced = command.kind === 'replaceOwner' ? command.replaced : undefined;
      return receiver !== node || (command.member !== member && replaced !== member);
    });
  }

  /** Whether the change that a command asks for is queued, in progress or complete. */
  private reflects(ring: AdoptedRing, { kind, member }: RingCommand): boolean {
    return ring.moving.includes(member) || this.isOwner(ring, member) !== (kind === 'removeOwner');
  }

  private isOwner({ added, taken }: AdoptedRing, node: Address): boolean {
    return added.includes(node) || (this.initialOwners.includes(node) && !taken.includes(node));
  }
}
