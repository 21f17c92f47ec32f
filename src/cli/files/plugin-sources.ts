/** Reads the source files of plug-ins, to tell whether they have changed since an earlier run. */

import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { digestOf } from '../../history/canonical-json';
import { replacementsOf } from '../../plugins/loading/async-plugin';
import { localFilesOf } from '../../plugins/loading/compile-module';
import { resolveModule } from '../../plugins/loading/load-plugin';
import { pluginSourcesOf } from '../../scenario/builder/plugins';
import type { Scenario } from '../../scenario/model/scenario';

/** Returns the text of each plug-in of a scenario and of its imports, except for npm packages. */
export function readPluginSources(scenario: Scenario): string[] {
  return pluginSourcesOf(scenario)
    .flatMap(({ path }) => withReplacements(resolveModule(path!)))
    .flatMap(localFilesOf)
    .map((file) => readFileSync(file, 'utf8'));
}

/** Returns undefined if the scenario has no plug-ins. */
export function pluginDigestOf(scenario: Scenario): string | undefined {
  const sources = readPluginSources(scenario);
  return sources.length === 0 ? undefined : digestOf(sources);
}

function withReplacements(file: string): string[] {
  return [file, ...Object.values(replacementsOf(file)).map((path) => resolve(dirname(file), path))];
}
