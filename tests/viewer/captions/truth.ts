/** Reads the simulator's own state after each of its steps, without the help of any event. */

import { createApplication } from '../../../src/application/create-application';
import { ServerReactor } from '../../../src/application/simulated-server/server-reactor';
import type { QuorumCall } from '../../../src/hash-table/requests/quorum-call';
import type { RingVersion } from '../../../src/hash-table/ring/ring-version';
import { allNodes, nodeName } from '../../../src/host/base/address';
import type { StoredRecord } from '../../../src/host/stored-record';
import type { Node } from '../../../src/node/node';
import type { Scenario } from '../../../src/scenario/model/scenario';
import type { Kernel } from '../../../src/simulation/kernel';

export interface Row {
  readonly member: number;
  readonly state: string;
  readonly incarnation: number;
  readonly heartbeat?: number;
}

export interface NodeTruth {
  readonly state: string;
  readonly boot: number;
  /** The nodes to which its messages are blocked. */
  readonly blocked: readonly string[];
  readonly table: Readonly<Record<string, Row | undefined>>;
  readonly view: readonly string[];
  readonly ring: RingVersion | undefined;
  /** For a node that is down, the records that it had last. */
  readonly records: Readonly<Record<string, StoredRecord | undefined>>;
}

export interface Frame {
  /** The number of events so far. */
  readonly events: number;
  readonly time: number;
  readonly nodes: Readonly<Record<string, NodeTruth>>;
}

/** A coordinator's record of an operation, and the frame in which it accepted each reply. */
export interface CallTruth {
  readonly node: string;
  readonly call: QuorumCall;
  readonly opened: Frame;
  readonly accepted: Frame[];
}

export class Truth {
  readonly frames: Frame[] = [];
  readonly calls = new Map<QuorumCall, CallTruth>();

  constructor(scenario: Scenario) {
    const application = createApplication(scenario, '1');
    const { kernel } = application;
    const all = allNodes(scenario.cluster.nodes);
    for (let isOver = false; ; isOver = application.advance(1)) {
      const last = this.frames.at(-1)?.nodes;
      const nodes = all.map((node) => [nodeName(node), look(kernel, node, all, last)] as const);
      const frame = {
        events: kernel.log.count,
        time: kernel.now,
        nodes: Object.fromEntries(nodes),
      };
      this.frames.push(frame);
      for (const node of kernel.upNodes()) this.watchCalls(kernel, node, frame);
      for (const { call, accepted } of this.calls.values())
        while (accepted.length < call.replies.length) accepted.push(frame);
      if (isOver) break;
    }
  }

  /** The state before the step that logs the event with this ID. */
  before(id: number): Frame {
    return this.frames.findLast(({ events }) => events < id)!;
  }

  after(id: number): Frame {
    return this.frames.find(({ events }) => events >= id)!;
  }

  upTo(id: number): Frame[] {
    return this.frames.slice(0, this.frames.indexOf(this.after(id)) + 1);
  }

  private watchCalls(kernel: Kernel, node: number, opened: Frame): void {
    const calls = nodeOf(kernel, node)?.store!.calls as unknown;
    for (const call of (calls as { byNumber: Set<QuorumCall> } | undefined)?.byNumber.values() ??
      [])
      if (!this.calls.has(call))
        this.calls.set(call, { node: nodeName(node), call, opened, accepted: [] });
  }
}

/** A production server has no node until it has found its cluster. */
function nodeOf(kernel: Kernel, address: number): Node | undefined {
  const reactor = kernel.isUp(address) ? kernel.reactorOf(address) : undefined;
  return reactor instanceof ServerReactor ? reactor.active?.node : (reactor as Node | undefined);
}

function look(kernel: Kernel, address: number, all: number[], last?: Frame['nodes']): NodeTruth {
  const boot = kernel.bootOf(address);
  const blocked = all.filter((to) => kernel.net.isBlocked(address, to, 'gossip')).map(nodeName);
  const previous = last?.[nodeName(address)];
  let state = (previous?.state ?? 'not started') === 'not started' ? 'not started' : 'down';
  if (kernel.isUp(address)) state = kernel.isPaused(address) ? 'paused' : 'up';
  const node = nodeOf(kernel, address);
  if (node === undefined) {
    const records = previous?.records ?? {};
    return { state, boot, blocked, table: {}, view: [], ring: undefined, records };
  }
  const { membership, ring, store } = node;
  const rows = (membership.inspect() as Row[]).map((row) => [nodeName(row.member), row] as const);
  return {
    state,
    boot,
    blocked,
    table: Object.fromEntries(rows),
    view: Array.from(membership.view.members(), nodeName),
    ring: ring!.current,
    records: store!.replica.inspect(),
  };
}
