/** The invariants of a node that adds itself to the ring. */

import { isOwner, type RingState, votersOf } from '../../../hash-table/ring/consensus/ring-state';
import type { Address } from '../../../host/base/address';
import type { Audit } from '../../../host/base/audit';
import type { ActiveNode } from '../../../node/cluster/active-node';
import type { Kernel } from '../../../simulation/kernel';
import type { Monitor } from './monitor';

/** A message shows for this long that its sender can reach the receiver. */
const REACHED_TICKS = 5_000;

/** The joins of the whole cluster. It outlasts the boots of the nodes. */
export class JoinHistory {
  /** The nodes that have asked to join while a majority of the owners could reach them. */
  readonly reachable = new Set<Address>();
  /** For each node, the commands to add it that have not begun a join yet. A command can wait for long. */
  private readonly commands = new Map<Address, number>();
  private readonly canceled = new Set<Address>();
  private joining: readonly Address[] = [];
  private epoch = -1;

  constructor(kernel: Kernel) {
    kernel.subscribe({
      kinds: ['command'],
      on: ({ data }) => {
        if (data.kind !== 'addOwner' && data.kind !== 'replaceOwner') return;
        this.commands.set(data.member, (this.commands.get(data.member) ?? 0) + 1);
      },
    });
  }

  /** Judges each ring state once, on the first node that reports it. */
  onState(state: RingState, audit: Audit): void {
    if (state.epoch <= this.epoch) return;
    const joining = state.moving.filter((node) => !isOwner(state, node));
    // Between states that are further apart, a join may have finished and been undone.
    if (state.epoch === this.epoch + 1) {
      for (const node of this.joining)
        if (!joining.includes(node) && !isOwner(state, node)) this.canceled.add(node);
    }
    for (const node of joining) if (!this.joining.includes(node)) this.onBegun(node, audit);
    this.joining = joining;
    this.epoch = state.epoch;
  }

  private onBegun(node: Address, audit: Audit): void {
    const commands = this.commands.get(node) ?? 0;
    const wasCanceled = this.canceled.delete(node);
    if (commands > 0) {
      this.commands.set(node, commands - 1);
      return;
    }
    audit.require(this.reachable.has(node), 'joinerIsReachable', { members: [node] });
    audit.require(!wasCanceled, 'canceledJoinStaysCanceled', { members: [node] });
  }
}

export class JoinMonitor implements Monitor {
  private readonly heardAt = new Map<Address, number>();

  constructor(
    private readonly audit: Audit,
    private readonly active: ActiveNode,
    private readonly history: JoinHistory,
  ) {}

  readonly events: Monitor['events'] = {
    ringChanged: () => {
      this.history.onState(this.state, this.audit);
    },
  };

  readonly sent: Monitor['sent'] = {
    addOwner: ({ member }) => {
      const since = this.active.host.monotonicNow() - REACHED_TICKS;
      const owners = votersOf(this.state);
      const heard = owners.filter((owner) => (this.heardAt.get(owner) ?? -Infinity) >= since);
      if (2 * heard.length > owners.length) this.history.reachable.add(member);
    },
  };

  onHeard(from: Address): void {
    this.heardAt.set(from, this.active.host.monotonicNow());
  }

  private get state(): RingState {
    return this.active.node.ringFacts()!.state;
  }
}
