/** Settings for tests that depend on a pinned seed, or on a store that can lose writes. */

import { parse, stringify } from 'yaml';
import type { Scenario } from '../../src/scenario/model/scenario';
import { scenarioOf } from './yaml-files';

type Fields = Readonly<Record<string, string | undefined>>;

interface ScenarioFile {
  readonly tick?: string;
  readonly cluster?: {
    readonly preset?: string;
    readonly replication?: Fields;
    readonly ring?: string | Fields;
  };
  readonly network?: Fields;
  readonly workload?: Fields;
}

/**
 * Gives a scenario file wall clocks, a new stamp for each retry, instant ring changes, the course's
 * message limit and `realistic: false`, unless it sets these keys or its preset does.
 */
export function pinned(yaml: string): string {
  const file = parse(yaml, { schema: 'failsafe' }) as ScenarioFile;
  const { cluster = {}, network, workload = {} } = file;
  const { preset, replication = {}, ring = {} } = cluster;
  if (file.tick === 'course' || (cluster.replication ?? preset) === undefined) return yaml;
  const restamps =
    'clients' in workload &&
    replication['clock'] !== 'vector' &&
    (replication['atomic'] ?? String(preset !== undefined)) === 'false';
  const unsafe = preset === undefined && {
    replication: { clock: 'wall', ...replication },
    ring: {
      pending: 'none',
      ...(typeof ring === 'object' &&
        'pending' in ring &&
        ring['pending'] !== 'none' && { streamFrom: 'any' }),
      epochCheck: 'off',
      ...(typeof ring === 'string' ? { policy: ring } : ring),
    },
  };
  return stringify({
    realistic: false,
    ...file,
    cluster: { ...cluster, ...unsafe },
    network: { ...(!('apps' in file) && { maxMessageSize: '3983B' }), ...network },
    ...(restamps && { workload: { stamp: 'coordinator', ...workload } }),
  });
}

export function pinnedScenarioOf(yaml: string, seed?: string): Scenario {
  return scenarioOf(pinned(yaml), seed);
}
