/** The values that `realistic` gives to the settings that a scenario leaves unset. */

import type { NetworkOptions } from '../../simulation/network/emulnet';
import { type ClientsOptions, distinctAmong, expectedOperationCount } from '../sections/clients';
import { workloadClientsOf } from './machines';
import type { Scenario } from './scenario';
import { hasPrograms } from './under-test';

export const REALISTIC_NETWORK = { selfMessages: 'local', refuseConnections: true } as const;

/** The entries of a mix that neither create nor delete keys. */
const ON_EXISTING_KEYS = ['read', 'update', 'compareAndSet', 'persist'];
/** A run misses its mix if a larger share of its operations turn into creates. */
const CREATES_MAX = 0.1;

export function networkOf(scenario: Scenario): NetworkOptions {
  const { realistic, network } = scenario;
  if (!realistic) return network;
  // Code takes no time, so a program that polls `localhost` without a delay would stop the clock.
  const ofPrograms = hasPrograms(scenario) && ({ selfMessages: 'network' } as const);
  return { ...REALISTIC_NETWORK, ...ofPrograms, ...network };
}

export function failoverOf(scenario: Scenario): NonNullable<ClientsOptions['failover']> {
  return workloadClientsOf(scenario)?.failover ?? (scenario.realistic ? 'spread' : 'next');
}

/** A mix that creates and deletes keys tests more on an empty store, so it gets one if it can. */
export function isPreloaded(scenario: Scenario): boolean {
  const clients = workloadClientsOf(scenario);
  if (clients === undefined) return false;
  const { keys, mix } = clients;
  if (keys.preload !== undefined) return keys.preload;
  if (!scenario.realistic || scenario.cluster.customStore !== undefined) return false;
  const operations = expectedOperationCount(clients);
  const creates = distinctAmong(keys.count, operations) * (1 - (mix.put ?? 0));
  return (
    Object.entries(mix).every(([name, share]) => share === 0 || ON_EXISTING_KEYS.includes(name)) ||
    creates > CREATES_MAX * operations
  );
}
