import type { Address } from '../../../host/base/address';
import type { Hosts } from '../../validate/assertions';
import type { RingPreset } from '../../sections/ring-options';
import type { Zones } from '../../sections/zones';
import type { Path } from './tree';
import type { ValueResolver } from './value-resolver';

/**
 * The scenario-wide settings, such as the run length, that are needed to convert and validate one
 * value of a scenario file.
 */
export interface BuildContext extends Hosts {
  readonly values: ValueResolver;
  readonly durationTicks: number;
  readonly ringPreset: RingPreset | undefined;
  readonly zones?: Zones | undefined;
  /** The nodes and the clients of each zone. */
  readonly hostZones?: Zones;
  /** The clients that run `apps`. */
  readonly apps?: readonly Address[];
  readonly hasStore: boolean;
  readonly hasCustomStore?: boolean;
  /** The names of a custom store's own events. */
  readonly storeEvents?: readonly string[] | undefined;
  /**
   * Ids of the scripted operations. It is undefined if the operations are generated from the seed.
   */
  readonly operations?: ReadonlySet<string> | undefined;
}

/** The path of the scenario file key that enables the key-value store. */
export const STORE_PATH: Path = ['cluster', 'replication'];
/** The fix that an error message suggests when a setting needs the store but it is disabled. */
export const STORE_HINT = 'add `replication: {}` under `cluster`';
