/** Reads the simulator's own state after each of its steps, without the help of any event. */

import { bisector } from 'd3-array';
import { createApplication } from '../../../src/application/create-application';
import { ServerReactor } from '../../../src/application/simulated-server/server-reactor';
import type { QuorumCall, ReceivedReply } from '../../../src/hash-table/requests/quorum-call';
import type { RingVersion } from '../../../src/hash-table/ring/ring-version';
import { allNodes, nodeName } from '../../../src/host/base/address';
import type { StoredRecord } from '../../../src/host/stored-record';
import { StandaloneCoordinator } from '../../../src/node/client/standalone-coordinator';
import { StoreClient } from '../../../src/node/client/store-client';
import { Node } from '../../../src/node/node';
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

/** A coordinator's record of an operation, and the time at which it accepted each reply. */
export interface CallTruth {
  readonly node: string;
  readonly call: QuorumCall;
  readonly opened: Frame;
  /** Read repair replaces the replies in the call itself. */
  readonly accepted: (ReceivedReply & Pick<Frame, 'events'>)[];
}

const BY_EVENTS = bisector(({ events }: Frame) => events);
const BY_TIME = bisector(({ time }: Frame) => time);

export class Truth {
  readonly frames: Frame[] = [];
  readonly calls = new Map<QuorumCall, CallTruth>();

  constructor(scenario: Scenario, seed: string) {
    const handlers = new Set<number>();
    const afterHandler = (_: number, node: number) => handlers.add(node);
    const application = createApplication(scenario, seed, [
      { kinds: [], on: () => undefined, afterHandler },
    ]);
    const { kernel } = application;
    const all = allNodes(scenario.cluster.nodes);
    const open = new Set<CallTruth>();
    for (let isOver = false; ; isOver = application.advance(1)) {
      const last = this.frames.at(-1)?.nodes;
      const nodes = all.map((node) => {
        const previous = last?.[nodeName(node)];
        // A handler changes only its own node. Any other step may be a fault.
        const isAffected =
          previous === undefined ||
          handlers.size === 0 ||
          handlers.has(node) ||
          kernel.bootOf(node) !== previous.boot;
        return [nodeName(node), isAffected ? look(kernel, node, all, previous) : previous] as const;
      });
      const frame = {
        events: kernel.log.count,
        time: kernel.now,
        nodes: Object.fromEntries(nodes),
      };
      this.frames.push(frame);
      for (const node of handlers) this.watchCalls(kernel, node, frame, open);
      handlers.clear();
      if (isOver) break;
    }
  }

  /** The state before the step that logs the event with this ID. */
  before(id: number): Frame {
    return this.frames[BY_EVENTS.left(this.frames, id) - 1]!;
  }

  after(id: number): Frame {
    return this.frames[BY_EVENTS.left(this.frames, id)]!;
  }

  /** @param from the first tick of interest */
  upTo(id: number, from = 0): Frame[] {
    return this.frames.slice(BY_TIME.left(this.frames, from), BY_EVENTS.left(this.frames, id) + 1);
  }

  /** @param open the calls that may still accept a reply */
  private watchCalls(kernel: Kernel, address: number, frame: Frame, open: Set<CallTruth>): void {
    const node = nodeName(address);
    const own = kernel.reactorOf(address);
    // A smart client has a coordinator of its own.
    const reactor: unknown = own instanceof StoreClient ? Reflect.get(own, 'coordinator') : own;
    const calls: unknown =
      reactor instanceof StandaloneCoordinator
        ? Reflect.get(reactor, 'calls')
        : nodeOf(kernel, address)?.store?.calls;
    const current = new Set(
      (calls as { byNumber: Set<QuorumCall> } | undefined)?.byNumber.values(),
    );
    for (const call of current)
      if (!this.calls.has(call))
        open.add(this.calls.getOrInsert(call, { node, call, opened: frame, accepted: [] }));
    for (const each of open) {
      for (const reply of each.call.replies.slice(each.accepted.length))
        each.accepted.push({ ...reply, events: frame.events });
      // A call outlives its outcome for repairs, but a later reply is no part of the operation.
      const isGone = each.node === node && !current.has(each.call);
      if (isGone || each.call.outcome !== undefined) open.delete(each);
    }
  }
}

/** A production server has no node until it has found its cluster. */
function nodeOf(kernel: Kernel, address: number): Node | undefined {
  const reactor = kernel.isUp(address) ? kernel.reactorOf(address) : undefined;
  if (reactor instanceof ServerReactor) return reactor.active?.node;
  return reactor instanceof Node ? reactor : undefined;
}

/** Frames share what has not changed, or those of a long run would not fit in memory. */
function look(
  kernel: Kernel,
  address: number,
  all: number[],
  previous: NodeTruth | undefined,
): NodeTruth {
  const boot = kernel.bootOf(address);
  const blocked = all.filter((to) => kernel.net.isBlocked(address, to, 'gossip')).map(nodeName);
  let state = (previous?.state ?? 'not started') === 'not started' ? 'not started' : 'down';
  if (kernel.isUp(address)) state = kernel.isPaused(address) ? 'paused' : 'up';
  const node = nodeOf(kernel, address);
  const before = previous?.records ?? {};
  if (node === undefined)
    return { state, boot, blocked, table: {}, view: [], ring: undefined, records: before };
  const { membership, ring, store } = node;
  const rows = (membership.inspect() as Row[]).map((row) => [nodeName(row.member), row] as const);
  const records = store?.replica.inspect() ?? {};
  const keys = Object.keys(records);
  const isKept =
    keys.length === Object.keys(before).length && keys.every((key) => records[key] === before[key]);
  return {
    state,
    boot,
    blocked,
    table: Object.fromEntries(rows),
    view: Array.from(membership.view.members(), nodeName),
    ring: ring?.current,
    records: isKept ? before : records,
  };
}
