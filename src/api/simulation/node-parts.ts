/** Finds the parts of a running node that a test can look into, whatever code the node runs. */

import type { Application } from '../../application/application';
import { builtInNodeAt } from '../../application/built-in-node';
import { NO_VERSION } from '../../hash-table/data/record';
import type { RingVersion } from '../../hash-table/ring/ring-version';
import type { Address } from '../../host/base/address';
import type { StoredRecord } from '../../host/stored-record';
import type { View } from '../../membership/core/membership';
import type { Node } from '../../node/node';
import { CustomStoreNode } from '../../plugins/running/custom-store-node';
import { ProtocolNode } from '../../plugins/running/plugin-membership';

export interface NodeParts {
  readonly view: View;
  /** Undefined without a store. */
  readonly ring: RingVersion | undefined;
  /** Undefined if a plug-in replaces the store or the whole node. */
  readonly node: Node | undefined;
}

/** Returns undefined while a node is down, and until a production node has joined a cluster. */
export function partsOf(
  { kernel, deployment }: Application,
  address: Address,
): NodeParts | undefined {
  const node = builtInNodeAt(kernel, deployment, address);
  if (node !== undefined) return { view: node.membership.view, ring: node.ring?.current, node };
  const reactor = kernel.reactorOf(address);
  if (reactor instanceof ProtocolNode) return { view: reactor.view, ring: undefined, node };
  if (!(reactor instanceof CustomStoreNode)) return undefined;
  return { view: reactor.view, ring: reactor.ringVersion(), node };
}

interface Records {
  get(key: string): StoredRecord | undefined;
  entries(): (readonly [string, StoredRecord])[];
}

/** Returns the records of a built-in or transparent store, or undefined while it reads its disk. */
export function recordsOf(
  { node }: NodeParts,
  { observer }: Application,
  address: Address,
): Records | undefined {
  if (node !== undefined) {
    const { replica } = node.store!;
    const entries = () => Object.entries(replica.inspect()).filter(([key]) => replica.peek(key));
    return replica.recovering ? undefined : { get: (key) => replica.get(key), entries };
  }
  const values = observer!.storeAt(address)!.records();
  if (values === undefined) return undefined;
  const recordOf = (value: string | undefined): StoredRecord => {
    return { version: NO_VERSION, deleted: value === undefined, value: value ?? '' };
  };
  return {
    get: (key) => (values.has(key) ? recordOf(values.get(key)) : undefined),
    entries: () => Array.from(values, ([key, value]) => [key, recordOf(value)]),
  };
}
