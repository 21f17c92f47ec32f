/** Loads a plug-in's module synchronously, as `loadScenario` requires. */

import { existsSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { isAbsolute, join, resolve } from 'node:path';
import { InputError } from '../common/input-error';
import { evaluateModule } from '../page/compiled-module';
import { definitionIn, type PluginModule } from '../scenario/builder/plugins';
import { compileModule } from './compile-module';

/** @throws InputError if the module is missing, cannot be compiled or throws */
export function loadPlugin(directory: string, given: string): PluginModule {
  const path = isAbsolute(given) ? given : join(directory, given);
  if (!existsSync(path) || !statSync(path).isFile())
    throw new InputError(path, 'no such file; give the path of a module, relative to the scenario');
  const code = compileModule(path, 'node');
  try {
    return { path, definition: definitionIn(evaluateModule(code, createRequire(resolve(path)))()) };
  } catch (error) {
    throw new InputError(path, `cannot be loaded: ${String(error)}`);
  }
}
