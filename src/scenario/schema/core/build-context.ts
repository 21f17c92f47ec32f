import type { Hosts } from '../../validate/assertions';
import type { RingPreset } from '../../parts/ring-options';
import type { Path } from './tree';
import type { ValueResolver } from './value-resolver';

/** The scenario-wide facts that are needed to build and validate an individual key. */
export interface BuildContext extends Hosts {
  readonly values: ValueResolver;
  readonly durationTicks: number;
  readonly ringPreset: RingPreset | undefined;
  readonly hasStore: boolean;
  /** Ids of the scripted operations, or undefined if they depend on the seed. */
  readonly operations?: ReadonlySet<string> | undefined;
}

/** The key that enables the store, and the fix to suggest when it is missing. */
export const STORE_PATH: Path = ['cluster', 'replication'];
export const STORE_HINT = 'add `replication: {}` under `cluster`';
