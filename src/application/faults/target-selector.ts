/** Follows the state of a run that the targets of fault steps refer to. */

import { type Address, allNodes } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import { isPreload } from '../../hash-table/messages/request-numbers';
import { ObservedRing } from '../../hash-table/ring/observed-ring';
import type { TokenRing } from '../../hash-table/ring/placement/token-ring';
import type { History } from '../../history/history';
import { kindsOfPattern, matchesPattern } from '../../scenario/model/event-pattern';
import { type Action, type Target, targetsOf } from '../../scenario/model/fault-plan';
import type { Kernel } from '../../simulation/kernel';
import type { Stream } from '../../simulation/random';
import type { InjectorContext } from './injector-context';
import { nodesOf } from './targets';

export class TargetSelector {
  readonly ring: ObservedRing;
  /** Each step has its own stream, so adding or removing one does not change the others. */
  private readonly streams = new Map<string, Stream>();
  private readonly coordinators = new Map<string, Address>();
  /** For each event kind that a `nodeOf` target names, the node of its latest occurrence. */
  private readonly eventNodes = new Map<string, Address>();

  constructor(
    private readonly kernel: Kernel,
    private readonly cluster: InjectorContext,
  ) {
    kernel.subscribe({
      kinds: ['invoked'],
      on: ({ node, data }) => {
        if (!isPreload(data)) this.coordinators.set(data.key, node);
      },
    });
    this.ring = new ObservedRing(cluster.ring);
    kernel.subscribe({
      kinds: ['ringChanged'],
      on: ({ data }) => this.ring.onRingChanged(data),
    });
  }

  /**
   * Follows the events that the `nodeOf` targets of an action name.
   * @param past the events so far, if the run has begun
   */
  trackEvents(action: Action, past?: Pick<History, 'replayInto'>): void {
    const kinds = targetsOf(action).flatMap((target) => ('nodeOf' in target ? target.nodeOf : []));
    for (const kind of kinds) {
      if (this.eventNodes.has(kind)) continue;
      this.eventNodes.set(kind, 0);
      const pattern = { kind };
      const on = (event: EventView) => {
        if (matchesPattern(event, pattern)) this.eventNodes.set(kind, event.node);
      };
      const sink = { kinds: kindsOfPattern(pattern), on };
      past?.replayInto(sink);
      this.kernel.subscribe(sink);
    }
  }

  /** Returns the hosts that a target of the step `id` selects now, if `isUp` tells which ones run. */
  select(target: Target, id: string, isUp: (host: Address) => boolean): Address[] {
    const { nodes, apps } = this.cluster;
    const hosts = nodes === 0 || 'busiest' in target ? apps!.upServers() : allNodes(nodes);
    return this.nodesOf(target, id, hosts.filter(isUp));
  }

  nodesOf(target: Target, id: string, candidates?: Address[]): Address[] {
    const { kernel, coordinators } = this;
    const { nodes, introducers, apps } = this.cluster;
    const up = candidates ?? (nodes === 0 ? apps!.upServers() : kernel.upNodes());
    return nodesOf(target, {
      nodes,
      introducers,
      up,
      coordinators,
      eventNodes: this.eventNodes,
      servers: () =>
        apps!.traffic.rank(
          apps!.upServers().filter((each) => candidates?.includes(each) !== false),
        ),
      ring: () => this.ringOf(up),
      ownReplicasOf: (key) => this.cluster.observer?.replicasOf(key),
      stream: () => this.streams.getOrInsertComputed(id, () => kernel.random.stream(`fault ${id}`)),
    });
  }

  private ringOf(up: readonly Address[]): TokenRing {
    this.ring.onUp(up);
    return this.ring.current;
  }
}
