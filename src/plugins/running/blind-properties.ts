/** Finds the properties that read only fields which no node has, and so cannot fail. */

import type { NodeName } from '../../host/base/address';
import type { Property, RunContext } from './plugin-api';
import { leavesOf, MISSING, ReadSet } from './read-set';
import { traceReads } from './trace-reads';

export type PropertyKind = 'invariants' | 'eventually' | 'sometimes';

export interface BlindProperty {
  readonly kind: PropertyKind;
  readonly name: string;
  /** The first missing field. Undefined if the property has not reached any state's fields. */
  readonly path: string | undefined;
}

/** Traces each property until it has read a value, which usually takes one evaluation. */
export class BlindProperties {
  private open: { kind: PropertyKind; name: string; property: Property; reads: ReadSet }[] = [];

  add(kind: PropertyKind, properties: ReadonlyMap<string, Property>): void {
    // A property without parameters cannot see the states.
    for (const [name, property] of properties)
      if (property.length > 0) this.open.push({ kind, name, property, reads: new ReadSet() });
  }

  get isDone(): boolean {
    return this.open.length === 0;
  }

  /** @param state the one that is new; each of the others was traced in its turn */
  trace(states: ReadonlyMap<NodeName, unknown>, run: RunContext, state: unknown): void {
    this.open = this.open.filter(
      ({ property, reads }) =>
        traceReads(property, states, run, reads, { state, memory: new ReadSet() }) &&
        !reads.hasVaried &&
        leavesOf(reads.constants!).every(({ value }) => value === MISSING),
    );
  }

  found(): BlindProperty[] {
    return this.open.flatMap(({ kind, name, reads }) =>
      reads.wantsStates ? { kind, name, path: leavesOf(reads.constants!)[0]?.path } : [],
    );
  }
}
