/** Finds out which replicas the coordinators of a transparent store knew during their writes. */

import { requestKey, type RequestKey } from '../history/request-key';
import type { Address } from '../host/base/address';
import type { EventSink, ViewFor } from '../host/base/events';
import type { AcknowledgedWrite } from '../host/base/look';
import type { CustomStoreNode } from '../plugins/running/custom-store-node';

interface Write {
  readonly key: string;
  readonly replicas: Set<Address>;
  fewestReplicas: number;
  /** The number of attempts in progress. */
  open: number;
}

interface Coordinator {
  readonly writes: Map<RequestKey, Write>;
  /** The writes that the running handler has begun or, with the ID of that event, acknowledged. */
  readonly touched: { readonly write: Write; readonly event?: number }[];
}

export class WriteWatcher implements EventSink {
  readonly kinds = ['invoked', 'completed', 'crashed', 'stopped'] as const;
  private readonly coordinators = new Map<Address, Coordinator>();

  on({ kind, id, node, data }: ViewFor<WriteWatcher>): void {
    const { coordinators } = this;
    if (kind === 'crashed' || kind === 'stopped') {
      coordinators.delete(node);
      return;
    }
    if (data.operation === 'read') return;
    const { writes, touched } = coordinators.getOrInsertComputed(node, () => ({
      writes: new Map(),
      touched: [],
    }));
    const request = requestKey(data);
    const { key } = data;
    const write = writes.get(request) ?? {
      key,
      replicas: new Set(),
      fewestReplicas: Infinity,
      open: 0,
    };
    write.open += kind === 'invoked' ? 1 : -1;
    if (write.open > 0) writes.set(request, write);
    else writes.delete(request);
    if (kind === 'invoked') touched.push({ write });
    else if (data.outcome === 'ok') touched.push({ write, event: id });
  }

  /**
   * Returns the writes that a handler has acknowledged. The store's code cannot be called from within
   * the handler, so call this after each one.
   */
  acknowledgedBy(node: Address, store: CustomStoreNode, hasNewView: boolean): AcknowledgedWrite[] {
    const coordinator = this.coordinators.get(node);
    if (coordinator === undefined || (coordinator.touched.length === 0 && !hasNewView)) return [];
    if (hasNewView) for (const write of coordinator.writes.values()) place(write, store);
    return coordinator.touched.splice(0).flatMap(({ write, event }) => {
      place(write, store);
      const { replicas, fewestReplicas } = write;
      return event === undefined ? [] : { event, replicas: [...replicas], fewestReplicas };
    });
  }
}

function place(write: Write, store: CustomStoreNode): void {
  const replicas = store.replicasOf(write.key);
  for (const node of replicas) write.replicas.add(node);
  write.fewestReplicas = Math.min(write.fewestReplicas, replicas.length);
}
