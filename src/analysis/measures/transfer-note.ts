/** Notices when a run copies a node's data in a time that says nothing about a real cluster. */

import type { EventSink, ViewFor } from '../../host/base/events';
import type { Scenario } from '../../scenario/model/scenario';
import { type ClientsOptions, writesIntegers } from '../../scenario/sections/clients';
import type { SentCount } from './message-load';

const LIMIT = 'add a step such as { at: 0s, link: { bandwidth: 100MB } }';

export class TransferNote implements EventSink {
  readonly kinds = ['ringChanged', 'rebuilt', 'crashed'] as const;
  /** Whether some node has needed whole ranges, and not only the writes that it missed. */
  private hasTransfer = false;

  constructor(
    private readonly scenario: Scenario,
    private readonly clients: ClientsOptions,
  ) {}

  on({ kind, time, data }: ViewFor<TransferNote>): void {
    // Nodes that form the cluster have no data to copy.
    if (time < this.clients.firstTick) return;
    const isMove = kind === 'ringChanged' && data.moving.length > 0;
    this.hasTransfer ||=
      isMove || kind === 'rebuilt' || this.scenario.cluster.ring.policy === 'auto';
  }

  notes(sent: readonly SentCount[]): string[] {
    const { clients, scenario } = this;
    if (!this.hasTransfer || !sent.some(({ kind, sent }) => kind === 'copy' && sent > 0)) return [];
    if (clients.valueSize === undefined && !writesIntegers(clients))
      return ['values have only a few bytes, so data is copied too fast; set workload.valueSize'];
    const isLimited =
      scenario.cluster.store?.streamThroughput !== undefined ||
      (scenario.cluster.cpu?.perKilobyteTicks ?? 0) > 0 ||
      scenario.faults.some((step) => 'link' in step && step.link.bandwidth !== undefined);
    return isLimited ? [] : [`links copy any amount of data at once; ${LIMIT}`];
  }
}
