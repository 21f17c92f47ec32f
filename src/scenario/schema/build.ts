/**
 * Builds a `Scenario` from a file that has passed schema validation, sampling a value from each
 * `low..high` range.
 */

import type { MembershipInput } from '../../membership/protocols';
import { clientsOf } from '../sections/clients';
import { cluster, type ClusterOptions } from '../builder/cluster';
import { withPrograms } from '../builder/programs';
import { InputError } from '../../common/input-error';
import { findRejectedOwnerChanges } from '../validate/owner-changes';
import { type AppOptions, isProgram, placeApps } from '../sections/apps';
import { resolveZones, zonesWithClients } from '../sections/zones';
import { apps as appKeys } from './keys/apps';
import { cluster as clusterKeys } from './keys/cluster';
import { disk as diskKeys } from './keys/disk';
import { buildMembership } from './keys/membership';
import { network as networkKeys } from './keys/network';
import { schedule as scheduleKeys } from './keys/schedule';
import type { Schedule } from '../sections/schedule';
import { workload as workloadKeys } from './keys/workload';
import type { Scenario } from '../model/scenario';
import { hasPlugins } from '../model/under-test';
import { withSafeStore, withStamp } from './store-defaults';
import { buildFaults } from './steps';
import { buildExpectations } from './expectations';
import { omitUndefined, mapDefined } from '../../common/omit-undefined';
import type { ScenarioDocument } from './schema';
import type { BuildContext } from './core/build-context';
import type { ValueResolver } from './core/value-resolver';
import type { Plugins } from '../builder/plugins';
import { storeParameters } from './keys/store-parameters';
import { pluginEventsOf } from '../model/cluster-plugins';

/** Long enough for the five-minute timeouts of `fetch`. */
const CLIENT_TIME_LIMIT = '10min';

/**
 * Builds a `Scenario` from a parsed scenario file.
 * @param name the scenario's name if the file has none
 * @param values collects problems; if there are any, the result is undefined
 * @throws InputError if validation of the complete scenario fails
 */
export function buildScenario(
  document: ScenarioDocument,
  name: string,
  values: ValueResolver,
  plugins: Plugins,
): Scenario | undefined {
  const { disk = {}, network = {}, expect = [], expectFailure = [] } = document;
  const isCourse = values.tickMicros === undefined;
  // The steps of a schedule deliver every message, including a node's messages to itself.
  const { realistic = !isCourse && document.schedule === undefined } = document;
  const { store } = plugins;
  const clusterSection: Partial<ScenarioDocument['cluster']> = document.cluster ?? {};
  const {
    nodes: nodeCount,
    membership: selected,
    parameters = store && {},
    ...others
  } = clusterSection;
  if (store?.ownsNode === true) others.replication ??= {};
  const { ring, replication } = others;
  const durationTicks = durationOf(document, values);
  const nodes = nodeCount === undefined ? 0 : values.count(nodeCount);
  const membership = buildMembership(selected, values, nodes, plugins);
  const nodesOnly: BuildContext = {
    values,
    nodes,
    clients: [],
    durationTicks,
    hasStore: replication !== undefined,
    hasCustomStore: store !== undefined,
    storeEvents: [...pluginEventsOf({ membership }), ...(store?.events.names ?? [])],
    ringPreset: typeof ring === 'object' ? ring.preset : undefined,
  };
  const options: ClusterOptions = {
    name: document.name ?? name,
    nodes,
    durationTicks,
    membership: membership as MembershipInput,
    parameters:
      parameters && storeParameters(store).build(parameters, nodesOnly, ['cluster', 'parameters']),
    ...clusterKeys.build(others, nodesOnly, ['cluster']),
  };
  const zones = resolveZones(options.zones, nodes, options.later);
  const workload = mapDefined(document.workload, (found) => {
    const built = workloadKeys.build(found, nodesOnly, ['workload']);
    return realistic && zones ? withClientZones(built, Object.keys(zones)) : built;
  });
  const clientOptions =
    workload === undefined || 'course' in workload ? undefined : workload.clients;
  const apps = appKeys.build(document.apps ?? [], nodesOnly, ['apps']) as readonly AppOptions[];
  const placed = placeApps(apps, clientOptions?.count ?? 0);
  // `validateScenario` reserves the other names. It accepts this one, which a saved run may have.
  for (const { app } of placed.filter(({ name }) => name === 'busiest'))
    values.report(['apps', apps.indexOf(app), 'name'], 'busiest is reserved');
  const machines = placed.map(({ address }) => address);
  const setting: BuildContext = {
    ...nodesOnly,
    zones,
    hostZones: zonesWithClients(zones, options.coordinator, clientOptions),
    clients: [...clientsOf(options.coordinator ?? 'node', clientOptions), ...machines],
    apps: machines,
    programs: placed.filter(({ app }) => isProgram(app)),
    operations: scriptedOperationIds(workload),
  };
  const more: Partial<ClusterOptions> = {
    network: networkKeys.build(network, setting, ['network']),
    disk: diskKeys.build(disk, setting, ['disk']),
    faults: buildFaults(document.faults ?? [], setting),
    ...buildExpectations({ expect, expectFailure }, setting),
    ...omitUndefined({ tickMicros: values.tickMicros, workload }),
  };
  const schedule = document.schedule && {
    schedule: scheduleKeys.build(document.schedule, setting, ['schedule']) as Schedule,
  };
  const compiled = apps.map((app, i) => compileApp(app, i, values, plugins));
  if (values.problems.length > 0) return undefined;
  const { knownFailures, skipChecks = [], addEventually = true } = document;
  const known = omitUndefined({
    knownFailures,
    skipChecks: addEventually ? skipChecks : [...skipChecks, 'eventually' as const],
  });
  // The production preset has defaults of its own, which must equal those of `serve`.
  const keepsDefaults = isCourse || store !== undefined || others.preset !== undefined;
  const safe = keepsDefaults ? options : withSafeStore(options);
  const built = cluster({ ...safe, ...more, ...schedule, ...known, apps: compiled }, plugins);
  const isRealistic = realistic && (replication !== undefined || hasPlugins(built.cluster));
  const scenario = withStamp(isRealistic ? { ...built, realistic } : built, 'client');
  for (const { index, action, problem } of findRejectedOwnerChanges(scenario)) {
    values.warn(['faults', index, action], problem);
  }
  return scenario;
}

function withClientZones(workload: Scenario['workload'], zones: string[]): Scenario['workload'] {
  if ('course' in workload || workload.clients === undefined) return workload;
  return { ...workload, clients: { zones, ...workload.clients } };
}

function durationOf({ duration, apps = [] }: ScenarioDocument, values: ValueResolver): number {
  if (duration !== undefined) return values.ticks(duration);
  if (!apps.some(({ client }) => client === true))
    values.report(['duration'], 'is missing: only an app with `client: true` ends a run by itself');
  return values.defaultTicks(['duration'], CLIENT_TIME_LIMIT);
}

function compileApp(
  app: AppOptions,
  index: number,
  values: ValueResolver,
  { loadProgram }: Plugins,
): AppOptions {
  if (loadProgram === undefined) return app;
  let key = 'run';
  try {
    return withPrograms(app, (version) => {
      if (version.run !== app.run) key = 'upgrade';
      return loadProgram(version);
    });
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    if (error.place === 'cwd') values.report(['apps', index, 'cwd'], error.problem);
    else for (const line of error.message.split('\n')) values.report(['apps', index, key], line);
    return app;
  }
}

/**
 * Returns the ids of the scripted operations. Returns undefined for a test of the course
 * assignment, whose operations are generated from the seed.
 */
function scriptedOperationIds(
  workload: ClusterOptions['workload'],
): ReadonlySet<string> | undefined {
  if (workload === undefined) return new Set();
  return 'course' in workload ? undefined : new Set(workload.operations.map(({ id }) => id));
}
