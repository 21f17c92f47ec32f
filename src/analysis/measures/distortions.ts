/** Notices when a run's figures describe something other than what its scenario seems to ask. */

import { isPreload } from '../../hash-table/messages/request-numbers';
import type { EventSink, ViewFor } from '../../host/base/events';
import { serves } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import type { ClientsOptions } from '../../scenario/parts/clients';

/** A default gets a note if it affects more than this share of the operations. */
const NOTABLE_SHARE = 0.1;

export class Distortions implements EventSink {
  readonly kinds = ['asked', 'completed'] as const;
  private readonly usedKeys = new Set<string>();
  private asked = 0;
  private readonly preload = { endedAt: -1, hasFailed: false };

  constructor(
    private readonly scenario: Scenario,
    private readonly clients: ClientsOptions,
  ) {}

  on({ kind, time, data }: ViewFor<Distortions>): void {
    if (kind === 'asked') {
      this.asked++;
      this.usedKeys.add(data.key);
    } else if (isPreload(data)) {
      this.preload.endedAt = time;
      this.preload.hasFailed ||= data.outcome !== 'ok';
    }
  }

  /** A default that the scenario states explicitly gets no note. */
  notes(): string[] {
    const ofKeys = this.clients.keys.preload === true ? this.preloadNote() : this.mixNote();
    return [ofKeys, this.selfNote(), this.zoneNote()].filter((note) => note !== undefined);
  }

  private preloadNote(): string | undefined {
    const { endedAt, hasFailed } = this.preload;
    if (endedAt < 0 && this.asked === 0)
      return 'no client started: preload waits until the nodes agree on a ring';
    if (hasFailed) return 'preload missed some keys, whose replicas were down or full';
    if (endedAt <= this.clients.firstTick) return undefined;
    return 'the clients had to wait for preload; raise workload.from';
  }

  private mixNote(): string | undefined {
    const { cluster } = this.scenario;
    const { keys, mix } = this.clients;
    if (keys.preload === false || !serves(cluster, 'create')) return undefined;
    if (this.usedKeys.size * (1 - (mix.put ?? 0)) <= NOTABLE_SHARE * this.asked) return undefined;
    const fix = cluster.customStore ? 'use fewer workload.keys' : 'set workload.keys.preload: true';
    return `creates of new keys distort the mix; ${fix}`;
  }

  private selfNote(): string | undefined {
    const { store, customStore, nodes, coordinator = 'node' } = this.scenario.cluster;
    const { selfMessages, delay, loss } = this.scenario.network;
    const { replicas, readQuorum, writeQuorum } = store!;
    if (selfMessages !== undefined || customStore || coordinator !== 'node') return undefined;
    // If every reply arrives after the same time, a quorum waits that long for a peer anyway.
    const varies = delay.distribution !== 'constant' || (loss?.probability ?? 0) > 0;
    if (!varies && Math.min(readQuorum, writeQuorum, nodes) > 1) return undefined;
    if (replicas <= NOTABLE_SHARE * nodes) return undefined;
    return 'nodes reach themselves over the network; set network.selfMessages: local';
  }

  private zoneNote(): string | undefined {
    const { cluster, network } = this.scenario;
    const { zones, libraryCount = 0 } = this.clients;
    // A client that sends everything to one node behaves as if it were in that node's zone.
    const usesOneNode = (cluster.coordinator ?? 'node') === 'node' && libraryCount === 0;
    if (network.zoneDelay === undefined || zones !== undefined || usesOneNode) return undefined;
    return 'zoneLatency does not apply to clients without a zone; set workload.zones';
  }
}
