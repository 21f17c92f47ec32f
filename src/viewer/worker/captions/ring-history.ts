/** Gives the ring of any node at any event. It replays the run only once a caption needs a ring. */

import type { TokenRing } from '../../../hash-table/ring/placement/token-ring';
import type { History } from '../../../history/history';
import { nodeName, parseAddress } from '../../../host/base/address';
import type { Scenario } from '../../../scenario/model/scenario';
import { ClusterState } from '../../data/cluster-state';
import { buildColumns, type EventColumns } from '../../data/event-columns';
import { RingViews } from '../../data/ring-views';

export class RingHistory {
  private built: EventColumns | undefined;
  private state: ClusterState | undefined;
  private views: RingViews | undefined;

  constructor(
    private readonly history: History,
    private readonly cluster: Scenario['cluster'],
  ) {}

  get columns(): EventColumns {
    return (this.built ??= buildColumns(this.history));
  }

  /** @param events the number of events that have happened */
  replicasAt(events: number, observer: string, key: string): string[] {
    const owners = this.ringAt(events, observer).preferenceList(key, this.cluster.store!.replicas);
    return owners.map(({ address }) => nodeName(address));
  }

  ownersAt(events: number, observer: string): string[] {
    const addresses = this.ringAt(events, observer).owners.map(({ address }) => address);
    return addresses.sort((a, b) => a - b).map(nodeName);
  }

  private ringAt(events: number, observer: string): TokenRing {
    const { cluster } = this;
    this.state ??= new ClusterState(this.columns, cluster.nodes, cluster.recorded?.all);
    this.views ??= new RingViews(cluster, this.state);
    this.state.goTo(events);
    return this.views.ringOf(parseAddress(observer)!);
  }
}
