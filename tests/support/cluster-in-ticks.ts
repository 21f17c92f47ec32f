import { importedPlugins } from '../../src/inputs/imported-plugins';
import { cluster, type ClusterOptions } from '../../src/scenario/builder/cluster';
import type { PluginOptions } from '../../src/scenario/builder/plugins';
import type { Scenario } from '../../src/scenario/model/scenario';

/** Calls the internal builder, which counts in ticks and has the course's defaults. */
export function clusterInTicks(options: ClusterOptions, plugins: PluginOptions = {}): Scenario {
  return cluster(options, importedPlugins(plugins));
}
