/** Validators for addresses, delays and fault targets in saved scenarios. */

import type { Address } from '../../host/base/address';
import type { Delay, ZoneDelay } from '../../simulation/network/delay';
import {
  dynamic,
  list,
  natural,
  number,
  object,
  oneOf,
  selectByKey,
  type Validator,
  type ValidatorOf,
  text,
  selectByTag,
} from '../../common/validators';
import { REPLICA_RANKS, type Target } from './target';

/** Validates the address of a node or client. */
export const address: ValidatorOf<Address> = natural;

const DELAYS: Readonly<Record<string, Validator>> = {
  constant: object({ distribution: text, ticks: natural }),
  uniform: object({ distribution: text, minTicks: natural, maxTicks: natural }),
  exponential: object({ distribution: text, floorTicks: natural, meanTicks: number }),
  tail: object({
    distribution: text,
    minTicks: natural,
    maxTicks: natural,
    slowShare: number,
    slowTicks: natural,
  }),
};
export const delay: ValidatorOf<Delay> = dynamic((value, place) =>
  selectByTag(DELAYS, 'distribution', value, place),
);

const zoneLinks: Validator = list(object({ from: text, to: text, delay }));
export const zoneDelay: ValidatorOf<ZoneDelay> = dynamic((value) =>
  Array.isArray(value) ? zoneLinks : delay,
);

/** The validator for each way to select a fault's target nodes, such as `nodes` or `random`. */
export const targets: Readonly<Record<string, Validator>> = {
  nodes: object({ nodes: list(natural) }),
  draw: object({ draw: oneOf('one', 'half') }),
  random: object({ random: natural }),
  busiest: object({ busiest: dynamic((value) => (value === true ? oneOf(true) : list(natural))) }),
  replica: object({ replica: oneOf(...REPLICA_RANKS), of: text }),
  replicas: object({ replicas: natural, of: text }),
  noReplicaOf: object({ noReplicaOf: text }),
  coordinatorOf: object({ coordinatorOf: text }),
  nodeOf: object({ nodeOf: text }),
  introducers: object({ introducers: oneOf(true) }),
  slots: object({ slots: list(natural) }),
};
export const target: ValidatorOf<Target> = dynamic((value, place) =>
  selectByKey(targets, value, place),
);

export const addresses = list(address);
export const addressOrList: ValidatorOf<Address | readonly Address[]> = dynamic((value) =>
  Array.isArray(value) ? addresses : address,
);
