/** What the parts of a scenario file are checked against. */

import type { Hosts } from '../require';
import type { RingPreset } from '../ring';
import type { Path } from './tree';
import type { Values } from './values';

export interface Setting extends Hosts {
  readonly values: Values;
  readonly durationTicks: number;
  readonly ringPreset: RingPreset | undefined;
  /** Whether the nodes keep keys and values. */
  readonly hasStore: boolean;
  /** The ids of the scripted operations; undefined where the seed chooses them. */
  readonly operations?: ReadonlySet<string> | undefined;
}

/** What makes a store, and how to say so. */
export const STORE_PATH: Path = ['cluster', 'replication'];
export const STORE_HINT = 'give the cluster `replication`, be it {}';
