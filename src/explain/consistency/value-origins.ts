/** Explains a read of a value that no client wrote: how each replica got what it returned. */

import { type Address, nodeName } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import { hasWal } from '../../hash-table/storage/storage-options';
import type { KeyHistory, RecordChange } from '../../analysis/state/key-history';
import { eventTimeOf } from '../format/times';
import type { EventAnalysis, ExplainContext, Explainer } from '../model/types';
import { describeFindings, type Finding } from './findings';
import { describeRecovery } from '../evidence/record-loss';
import type { OperationEndEvent } from './stale-read';

export class ValueOrigins implements Explainer {
  /** The changes that gave the value to the replicas that returned it. */
  private readonly origins: RecordChange[] = [];

  constructor(
    private readonly read: OperationEndEvent,
    private readonly history: KeyHistory,
  ) {}

  on(event: EventView): void {
    this.history.on(event);
    if (event.kind !== 'served') return;
    const { client, request, value } = this.read;
    const { data } = event;
    if (data.client === client && data.request === request && data.value === value)
      this.trace(event.node, event.id);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { origins } = this;
    const { storage } = context.scenario.cluster;
    const isUnchecked =
      hasWal(storage) && !storage.checksum && origins.some(({ kind }) => kind === 'recalled');
    const why = [
      'No client wrote this value.',
      ...describeFindings(origins.map(findingOf), context),
      ...(isUnchecked ? ['Without checksums, recovery cannot tell that an entry is damaged.'] : []),
    ];
    const nodes = origins.map(({ node }) => nodeName(node));
    return { why: why.join(' '), parts: [], marks: [], nodes, events: origins.map(({ id }) => id) };
  }

  private trace(node: Address, before: number): void {
    const origin = this.history.at(node, before);
    if (origin === undefined) return;
    if (origin.from !== undefined) this.trace(origin.from, origin.id);
    this.origins.push(origin);
  }
}

function findingOf(origin: RecordChange): Finding {
  const predicate = (context: ExplainContext) => {
    const when = eventTimeOf(origin, context);
    if (origin.from !== undefined) return `received it from ${nodeName(origin.from)} at ${when}`;
    if (origin.kind !== 'recalled') return `stored the record at ${when}`;
    return `recovered it from disk at ${when}${describeRecovery(origin, context)}`;
  };
  return { node: nodeName(origin.node), predicate };
}
