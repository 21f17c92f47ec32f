/** Notices when a run's figures describe something other than what its scenario seems to ask. */

import { isPlanted, isPreload } from '../../hash-table/messages/request-numbers';
import type { EventSink, ViewFor } from '../../host/base/events';
import { clientNumber, isClient } from '../../host/base/address';
import { serves } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import type { ClientsOptions } from '../../scenario/parts/clients';

/** A default gets a note if it affects more than this share of the operations. */
const NOTABLE_SHARE = 0.1;
/** Timeouts distort the p99 once they affect this share. */
const TAIL_SHARE = 0.01;

export class Distortions implements EventSink {
  readonly kinds = ['asked', 'completed', 'dropped'] as const;
  private readonly usedKeys = new Set<string>();
  private asked = 0;
  /** The number of requests that the workload's clients sent to a node that was down. */
  private unheard = 0;
  private readonly preload = { endedAt: -1, hasFailed: false };

  constructor(
    private readonly scenario: Scenario,
    private readonly clients: ClientsOptions,
  ) {}

  on(event: ViewFor<Distortions>): void {
    const { kind, node, time, data } = event;
    if (kind === 'dropped') {
      const isOfWorkload = isClient(node) && clientNumber(node) <= this.clients.count;
      if (isOfWorkload && event.reason === 'nobody there') this.unheard++;
    } else if (kind === 'asked') {
      this.asked++;
      this.usedKeys.add(data.key);
    } else if (isPreload(data) && !isPlanted(data)) {
      this.preload.endedAt = time;
      this.preload.hasFailed ||= data.outcome !== 'ok';
    }
  }

  /** A default that the scenario states explicitly gets no note. */
  notes(): string[] {
    const canPreload = this.scenario.cluster.customStore === undefined;
    const isDistorted =
      (canPreload && this.createsManyKeys()) ||
      this.delaysSelfMessages() ||
      this.skipsZoneLatency() ||
      this.waitsForDownNodes();
    return [
      this.clients.keys.preload === true && this.preloadNote(),
      !canPreload &&
        this.createsManyKeys() &&
        'creates of new keys distort the mix; use fewer workload.keys',
      isDistorted && 'the defaults distort these figures; set realistic: true',
    ].filter((note) => typeof note === 'string');
  }

  private preloadNote(): string | undefined {
    const { endedAt, hasFailed } = this.preload;
    if (endedAt < 0 && this.asked === 0)
      return 'no client started: preload waits until the nodes agree on a ring';
    if (hasFailed) return 'preload missed some keys, whose replicas were down or full';
    if (endedAt <= this.clients.firstTick) return undefined;
    return 'the clients had to wait for preload; raise workload.from';
  }

  /** Whether the first operations on keys, which create them, distort the mix. */
  private createsManyKeys(): boolean {
    const { keys, mix } = this.clients;
    if (keys.preload !== undefined || !serves(this.scenario.cluster, 'create')) return false;
    return this.usedKeys.size * (1 - (mix.put ?? 0)) > NOTABLE_SHARE * this.asked;
  }

  private delaysSelfMessages(): boolean {
    const { store, customStore, nodes, coordinator = 'node' } = this.scenario.cluster;
    const { selfMessages, delay, loss } = this.scenario.network;
    const { replicas, readQuorum, writeQuorum } = store!;
    if (selfMessages !== undefined || customStore || coordinator !== 'node') return false;
    // If every reply arrives after the same time, a quorum waits that long for a peer anyway.
    const varies = delay.distribution !== 'constant' || (loss?.probability ?? 0) > 0;
    if (!varies && Math.min(readQuorum, writeQuorum, nodes) > 1) return false;
    return replicas > NOTABLE_SHARE * nodes;
  }

  private skipsZoneLatency(): boolean {
    const { cluster, network } = this.scenario;
    const { zones, libraryCount = 0 } = this.clients;
    // A client that sends everything to one node behaves as if it were in that node's zone.
    const usesOneNode = (cluster.coordinator ?? 'node') === 'node' && libraryCount === 0;
    return network.zoneDelay !== undefined && zones === undefined && !usesOneNode;
  }

  private waitsForDownNodes(): boolean {
    const { cluster, network } = this.scenario;
    if (network.refuseConnections !== undefined || (cluster.coordinator ?? 'node') !== 'node')
      return false;
    return this.unheard > TAIL_SHARE * this.asked;
  }
}
