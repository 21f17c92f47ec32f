/** Reads a plug-in's module in place of a scenario file. */

import { readFileSync } from 'node:fs';
import { InputError } from '../common/input-error';
import { kindOf } from '../plugins/definition/plugin-definition';
import { localFilesOf } from '../plugins/loading/compile-module';
import { loadModule, resolveModule } from '../plugins/loading/load-plugin';
import { PLUGIN_KINDS, type Plugins, withPlugin } from '../scenario/builder/plugins';
import type { ParsedScenarioFile } from '../scenario/formats/yaml/read';
import { deriveScenario } from '../search/plan/derived-scenario';

/** A definition needs one of these members, or a function of ringsim's main module. */
const PLUGIN_WORDS = /\b(noticeTicks|onOperation|ownsNode)\b|['"]ringsim['"]/;

/**
 * @param given the plug-ins of the flags, such as the protocol on which a store runs
 * @throws InputError if the module does not export a valid plug-in
 */
export function readPluginScenario(file: string, given: Plugins): ParsedScenarioFile {
  const resolved = resolveModule(file);
  const [, paths = {}] = given.inputs ?? [];
  const isGiven = PLUGIN_KINDS.some(
    (kind) => paths[kind] && resolveModule(paths[kind]) === resolved,
  );
  if (!isGiven) rejectProgram(file, resolved);
  const scenarioFor = deriveScenario(isGiven ? given : withModule(given, file));
  return { scenarioFor, drawnFor: () => ({}), warnings: [] };
}

/** A program must not be executed outside the simulation, where it would use real files and sockets. */
function rejectProgram(file: string, resolved: string): void {
  const mayDefine = (each: string) => PLUGIN_WORDS.test(readFileSync(each, 'utf8'));
  if (mayDefine(resolved) || localFilesOf(resolved).some(mayDefine)) return;
  throw new InputError(
    file,
    'this is a program: pass a YAML scenario that lists it under `apps`, or load a plug-in with --protocol or --store',
  );
}

function withModule(given: Plugins, file: string): Plugins {
  const module = loadModule(file);
  const kind = kindOf(module.definition());
  if (given[kind] === undefined) return withPlugin(given, kind, module);
  throw new InputError(`--${kind}`, `names another ${kind} than ${file}; remove the flag`);
}
