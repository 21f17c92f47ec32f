/**
 * Sizes and limits that a search can shrink, like the knobs of FoundationDB. A simulated run has few
 * keys and clients, so the code behind a limit of thousands would otherwise never run.
 */

import type { Host } from './host';

/** Whatever has the values of a run, which is usually the node's host. */
export type KnobSource = Pick<Host, 'knobs'>;

/**
 * A lower value can make a healthy cluster fail requests, so runs that test availability keep it. If it
 * does so by limiting the changes per fsync, runs with a slow disk keep it too.
 */
type KnobHarm = 'causesErrors' | 'limitsCommits';

export interface Knob {
  /** The key in a scenario's `cluster.knobs`. Reproducers contain it, so it must not change. */
  readonly name: string;
  /** The value on real nodes. */
  readonly normal: number;
  /** The lowest value with which the node still works. */
  readonly extreme: number;
  /** Undefined if a lower value only divides the same work into more steps. */
  readonly harm: KnobHarm | undefined;
  /** Returns the value in a run. It is the same on all nodes, and never changes. */
  on(host: KnobSource): number;
}

const declared = new Map<string, Knob>();

/** The knobs of the modules that have been loaded, by name. */
export const DECLARED_KNOBS: ReadonlyMap<string, Knob> = declared;

/** Declares a knob. Call it at the top level of the module that has the limit. */
export function knob(name: string, normal: number, extreme: number, harm?: KnobHarm): Knob {
  const on = ({ knobs }: KnobSource) => knobs?.[name] ?? normal;
  const created = { name, normal, extreme, harm, on };
  declared.set(name, created);
  return created;
}
