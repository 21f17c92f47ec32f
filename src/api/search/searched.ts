/** Turns the first argument of a search into the scenario of each seed. */

import { importedPlugins } from '../../inputs/imported-plugins';
import { kindOf } from '../../plugins/definition/plugin-definition';
import { definitionIn } from '../../plugins/definition/plugin-module';
import { fields } from '../../plugins/running/field-types';
import { PLUGIN_KINDS, type PluginOptions } from '../../scenario/builder/plugins';
import type { Scenario } from '../../scenario/model/scenario';
import { requireScenario } from '../require-scenario';

/**
 * What a search runs: a scenario, a function that builds one for each seed, or a plug-in's definition,
 * from which it derives the scenario. `{ protocol, store }` runs a store on your own protocol.
 */
export type Searched =
  | Scenario
  | ((context: { readonly seed: string }) => Scenario)
  | NonNullable<PluginOptions['protocol' | 'store']>
  | Pick<PluginOptions, 'protocol' | 'store'>;

export function scenariosOf(given: Searched): (seed: string) => Scenario {
  let derived: ((seed: string) => Scenario) | undefined;
  return (seed) => {
    if (derived !== undefined) return derived(seed);
    // A plug-in's module may export a function of `fields`, which only its result tells from a builder.
    const context = Object.defineProperty({ seed }, 'fields', { value: fields });
    const built = typeof given === 'function' ? given(context) : given;
    const plugins = pluginsIn(built, given);
    if (plugins === undefined) return requireScenario(built as Scenario);
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- a static import would always load yaml and zod
    const { deriveScenario } = require('../../search/plan/derived-scenario') as Deriver;
    derived = deriveScenario(importedPlugins(plugins));
    return derived(seed);
  };
}

type Deriver = typeof import('../../search/plan/derived-scenario');

function pluginsIn(built: unknown, given: unknown): PluginOptions | undefined {
  const definition = definitionIn(built);
  if ('create' in Object(definition)) return { [kindOf(definition)]: given };
  const keys = Object.keys(Object(built) as object);
  const isPair = keys.length > 0 && keys.every((key) => PLUGIN_KINDS.some((kind) => kind === key));
  return isPair ? (built as PluginOptions) : undefined;
}
