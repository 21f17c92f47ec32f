import type { MembershipOptions } from '../../membership/core/parameters';
import { protocolOf } from '../../membership/protocols';
import type { Delay, ZoneLink } from '../../simulation/network/delay';
import type { NetworkOptions } from '../../simulation/network/emulnet';
import { type ErrorLocation, fieldAt } from '../../common/field-location';
import { InputError } from '../../common/input-error';
import { requireBetween, requireFields } from './assertions';
import { requireInteger } from '../../common/validators';
import { network as fields } from '../generated/validators';
import { TICKS_MAX } from '../../common/quantities';

/**
 * Validates the network options.
 * @param membership the protocol whose messages must fit in `maxMessageBytes`
 * @throws InputError for the first invalid option
 */
export function requireNetwork(network: NetworkOptions, membership: MembershipOptions): void {
  requireDelay(fieldAt('network', 'delay'), network.delay);
  const { zoneDelay = [] } = network;
  const between = Array.isArray(zoneDelay)
    ? zoneDelay.map(({ delay }: ZoneLink) => delay)
    : [zoneDelay as Delay];
  for (const delay of between) requireDelay(fieldAt('network', 'zoneDelay'), delay);
  requireFields('network', network, fields);
  if (network.maxMessageBytes === undefined) return;
  const { minMessageBytes = 1 } = protocolOf(membership);
  requireInteger(
    fieldAt('network', 'maxMessageBytes'),
    network.maxMessageBytes,
    minMessageBytes,
    1_000_000,
  );
}

/** @throws InputError if the distribution is unknown or its parameters are out of range */
export function requireDelay(place: ErrorLocation, delay: Delay): void {
  switch (delay.distribution) {
    case 'constant':
      requireInteger(fieldAt(place, 'ticks'), delay.ticks, 1, TICKS_MAX);
      return;
    case 'uniform':
      requireInteger(fieldAt(place, 'minTicks'), delay.minTicks, 1, TICKS_MAX);
      requireInteger(fieldAt(place, 'maxTicks'), delay.maxTicks, delay.minTicks, TICKS_MAX);
      return;
    case 'exponential':
      requireInteger(fieldAt(place, 'floorTicks'), delay.floorTicks, 1, TICKS_MAX);
      requireBetween(fieldAt(place, 'meanTicks'), delay.meanTicks, delay.floorTicks, TICKS_MAX);
      return;
    case 'tail':
      requireInteger(fieldAt(place, 'minTicks'), delay.minTicks, 1, TICKS_MAX);
      requireInteger(fieldAt(place, 'maxTicks'), delay.maxTicks, delay.minTicks, TICKS_MAX);
      requireBetween(fieldAt(place, 'slowShare'), delay.slowShare, 0, 1);
      requireInteger(fieldAt(place, 'slowTicks'), delay.slowTicks, delay.maxTicks, TICKS_MAX);
      return;
    default: {
      // The value is not a known distribution. JavaScript callers can pass anything, such as a
      // plain number of ticks.
      const given = JSON.stringify(delay);
      const kinds = 'constant, uniform, exponential or tail';
      throw new InputError(
        place,
        `cannot be ${given}: expected an object whose distribution is ${kinds}`,
      );
    }
  }
}
