/**
 * Computes the sample of a large transparent store with which an unfinished run would end now. A
 * matcher gets it after the history. It is never published, so asserting cannot change a later verdict.
 */

import type { Application } from '../../application/application';
import { RecordSnapshot } from '../../application/record-snapshot';
import type { History } from '../../history/history';
import type { Address } from '../../host/base/address';
import { createView, type EventView } from '../../host/base/events';
import type { Look } from '../../host/base/look';

/** Returns undefined if the history shows the current records. */
export function finalSample({ kernel, observer }: Application, history: History) {
  if (observer?.isSampleDue !== true) return undefined;
  const { records, isCurrent } = history.replayInto(new SeenRecords());
  if (isCurrent) return undefined;
  const changes = kernel.upNodes().flatMap((node) => {
    const now = new RecordSnapshot(node, observer.storeAt(node)!.records());
    return now.changesSince(new RecordSnapshot(node, records.get(node)));
  });
  const placements = [...new Set(changes.map(({ key }) => key))].flatMap((key) => {
    const replicas = observer.replicasOf(key);
    return replicas === undefined ? [] : [[key, replicas] as const];
  });
  const data: Look = { changes, placements, isCurrent: true };
  return createView({ kind: 'looked', id: kernel.log.count, time: kernel.now, data });
}

class SeenRecords {
  readonly kinds = ['started', 'looked'] as const;
  readonly records = new Map<Address, Map<string, string | undefined>>();
  isCurrent = true;

  on(event: EventView): void {
    if (event.kind !== 'looked') {
      this.records.set(event.node, new Map());
      return;
    }
    this.isCurrent = event.data.isCurrent;
    for (const { node, key, isStored, value } of event.data.changes) {
      if (isStored) this.records.get(node)!.set(key, value);
      else this.records.get(node)!.delete(key);
    }
  }
}
