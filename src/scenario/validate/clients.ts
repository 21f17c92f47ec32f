import { type ClientsOptions, COMMAND_KINDS } from '../sections/clients';
import { fieldAt } from '../../common/field-location';
import { InputError, quoteInput } from '../../common/input-error';
import { requireBetween, NEEDS_STORE, requireFields } from './assertions';
import { requireInteger } from '../../common/validators';
import { ATOMIC_OPERATIONS } from '../../hash-table/messages/store-messages';
import { requireAtomicStore } from './atomic';
import type { Scenario } from '../model/scenario';
import { clients as fields } from '../generated/validators';
import { TICKS_MAX } from '../../common/quantities';

/** Rounding tolerance when checking that shares add up to 1. */
const TOLERANCE = 1e-9;

/** @throws InputError if the client options are invalid for the scenario */
export function requireClients(clients: ClientsOptions, scenario: Scenario): void {
  const place = fieldAt('workload', 'clients');
  const last = scenario.durationTicks - 1;
  if (scenario.cluster.store === undefined) {
    throw new InputError(place, NEEDS_STORE);
  }
  requireBetween(fieldAt(place, 'intervalTicks'), clients.intervalTicks, 1, TICKS_MAX);
  requireInteger(fieldAt(place, 'firstTick'), clients.firstTick, 0, last);
  requireInteger(fieldAt(place, 'lastTick'), clients.lastTick, clients.firstTick, last);
  requireFields(place, clients, fields);
  const cache = fieldAt('workload', 'cache');
  if (clients.cache !== undefined && (clients.libraryCount ?? 0) === 0)
    throw new InputError(cache, 'needs `libraryClients`: only they have a cache');
  if (clients.cache !== undefined && scenario.cluster.store.clock === 'vector')
    throw new InputError(cache, 'cannot be combined with `clock: vector`');
  if (clients.keys.preload === true && scenario.cluster.customStore !== undefined)
    throw new InputError(
      fieldAt(fieldAt('workload', 'keys'), 'preload'),
      'cannot fill a custom store; remove it, and use few `keys` so that they all exist soon',
    );
  if (clients.zones) requireClientZones(clients.zones, Object.keys(scenario.cluster.zones ?? {}));
  const { mix } = clients;
  for (const name of ATOMIC_OPERATIONS)
    if ((mix[name] ?? 0) > 0) requireAtomicStore(fieldAt(place, 'mix'), name, scenario.cluster);
  requireServerClients(clients, scenario.cluster);
  const { minBytes = 1, maxBytes = minBytes } = clients.valueSize ?? {};
  if (maxBytes < minBytes)
    throw new InputError(fieldAt('workload', 'valueSize'), '`max` must be at least `min`');
  const sum = Object.values(mix).reduce((all, share) => all + share, 0);
  if (Math.abs(sum - 1) < TOLERANCE) return;
  throw new InputError(fieldAt(place, 'mix'), `the shares must add up to 1, not ${sum}`);
}

function requireClientZones(zones: readonly string[], known: readonly string[]): void {
  const place = fieldAt('workload', 'zones');
  const unknown = zones.find((zone) => !known.includes(zone));
  if (unknown === undefined) return;
  if (known.length === 0) throw new InputError(place, 'needs `zones` under `cluster`');
  const problem = `there is no zone ${quoteInput(unknown)}`;
  throw new InputError(place, `${problem}; the zones are ${known.join(', ')}`);
}

/** Checks the settings for requests that only a simulated `serve` process understands. */
function requireServerClients(clients: ClientsOptions, cluster: Scenario['cluster']): void {
  const { count, libraryCount = 0, grpcCount = 0, mix, cache } = clients;
  const needsPreset = 'needs `preset: production` under `cluster`';
  const grpc = fieldAt('workload', 'grpcClients');
  if (grpcCount > 0 && cluster.preset === undefined) throw new InputError(grpc, needsPreset);
  if (grpcCount > 0 && libraryCount + grpcCount > count)
    throw new InputError(grpc, `plus \`libraryClients\` must not exceed the ${count} clients`);
  const kind = COMMAND_KINDS.find((each) => (mix[each] ?? 0) > 0);
  if (kind === undefined) return;
  const place = fieldAt(fieldAt('workload', 'clients'), 'mix');
  if (cluster.preset === undefined) throw new InputError(place, `${kind} ${needsPreset}`);
  if (cache !== undefined) throw new InputError(place, `${kind} cannot be combined with \`cache\``);
  if ((mix.script ?? 0) > 0 && cluster.redis?.scripting === false)
    throw new InputError(place, 'script cannot be combined with `redis.scripting: false`');
  requireAtomicStore(place, kind, cluster);
}
