/**
 * Audits the nodes of a production cluster for the check `invariants`. It only reads their state, and
 * records no event unless an invariant is violated, so it does not change a run that passes.
 */

import type { Address } from '../../../host/base/address';
import { Swim } from '../../../membership/swim/swim';
import type { ActiveNode } from '../../../node/cluster/active-node';
import type { Scenario } from '../../../scenario/model/scenario';
import type { Kernel } from '../../../simulation/kernel';
import type { ServerReactor } from '../server-reactor';
import { AntiEntropyMonitor } from './anti-entropy-monitor';
import { HintMonitor } from './hint-monitor';
import { JoinHistory, JoinMonitor } from './join-monitor';
import { MembershipMonitor } from './membership-monitor';
import { MissedWriteMonitor } from './missed-write-monitor';
import { type Monitor, observerOf } from './monitor';
import { NodeAudit } from './node-audit';
import { ReplicaMonitor } from './replica-monitor';
import { RequestMonitor } from './request-monitor';
import { StorageMonitor } from './storage-monitor';
import { StreamMonitor } from './stream-monitor';
import { TombstoneMonitor } from './tombstone-monitor';

const AUDIT_TICKS = 1_000;
/** Records are audited less often the more there are, which bounds the cost per simulated second. */
const RECORDS_TICKS_MIN = 2_000;
const TICKS_PER_RECORD = 20;

interface Audited {
  readonly active: ActiveNode;
  readonly audit: NodeAudit;
  readonly monitors: readonly Monitor[];
  recordsDueAt: number;
}

export class Auditor {
  /** The nodes whose latest process has passed its startup checks. */
  private readonly nodes = new Map<Address, Audited>();
  private readonly streams = new Map<Address, StreamMonitor>();
  /** Each member and incarnation that some node has declared dead. */
  private readonly deaths = new Set<string>();
  private readonly joins: JoinHistory;

  constructor(
    private readonly kernel: Kernel,
    private readonly cluster: Scenario['cluster'],
  ) {
    this.joins = new JoinHistory(kernel);
    kernel.subscribe({
      kinds: ['paused'],
      on: ({ node }) => this.nodes.get(node)?.audit.onPaused(),
    });
    this.schedule();
  }

  watch(reactor: ServerReactor): void {
    const { host, main } = reactor;
    this.nodes.delete(host.self);
    main.node.onActivated = (active) => {
      const audit = new NodeAudit(this.kernel, host);
      const monitors = this.monitorsOf(reactor, active, audit);
      active.observer = observerOf(monitors);
      this.nodes.set(host.self, { active, audit, monitors, recordsDueAt: 0 });
    };
  }

  private monitorsOf(reactor: ServerReactor, active: ActiveNode, audit: NodeAudit): Monitor[] {
    const { kernel, cluster } = this;
    const { node, store } = active;
    const monitors: Monitor[] = [
      new RequestMonitor(audit, active, reactor),
      new JoinMonitor(audit, active, this.joins),
    ];
    if (node.membership instanceof Swim)
      monitors.push(new MembershipMonitor(audit, node, node.membership, this.deaths));
    // Reading a table would change its cache, and could restart the node.
    if (cluster.storage?.kind !== 'log') return monitors;
    const { disk } = kernel.machineOf(reactor.host.self);
    return [
      ...monitors,
      new ReplicaMonitor(audit, store),
      new HintMonitor(audit, store),
      new MissedWriteMonitor(audit, store, disk),
      new AntiEntropyMonitor(audit, store),
      new TombstoneMonitor(audit, store),
      new StreamMonitor(audit, store, cluster.ring, this.streams),
      new StorageMonitor(audit, store, cluster.storage, disk),
    ];
  }

  private schedule(): void {
    const { kernel } = this;
    kernel.at(kernel.now + AUDIT_TICKS, 'application', () => {
      for (const [address, node] of this.nodes)
        if (kernel.isUp(address) && !kernel.isPaused(address)) this.audit(node);
      this.schedule();
    });
  }

  private audit(node: Audited): void {
    const { active, audit, monitors } = node;
    const { now } = this.kernel;
    const { replica, index } = active.store.store;
    for (const monitor of monitors) monitor.check?.();
    audit.endRound();
    if (replica.recovering || now < node.recordsDueAt) return;
    for (const monitor of monitors) monitor.checkRecords?.();
    node.recordsDueAt = now + Math.max(RECORDS_TICKS_MIN, TICKS_PER_RECORD * index.size);
  }
}
