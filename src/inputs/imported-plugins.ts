/** Validates the plug-ins that a program passes to the library, and finds their modules. */

import { fileURLToPath } from 'node:url';
import { InputError } from '../common/input-error';
import { createPlugins, type PluginOptions, type Plugins } from '../scenario/builder/plugins';
import { isAsync } from '../plugins/definition/async-definition';
import { definitionIn } from '../plugins/definition/plugin-module';
import type { AdaptedPlugin } from '../plugins/running/adapted-plugin';
import { guardPlugins, loadDuringRun } from '../simulation/leak-guard';

const loader = () =>
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- import() is asynchronous
  require('../plugins/loading/load-plugin') as typeof import('../plugins/loading/load-plugin');

export function importedPlugins({ protocol, store, protocols = [] }: PluginOptions): Plugins {
  return createPlugins({
    protocol: prepare(protocol),
    store: prepare(store),
    protocols: protocols.map(prepare),
  });
}

function prepare(given: unknown): unknown {
  if (given === undefined) return undefined;
  return () => {
    const definition = definitionIn(given);
    if (!isAsync(definition)) guardPlugins();
    return loader().loadImported(definition);
  };
}

/** The frame that called `keyValueStore` or `membershipProtocol` is the third. */
const definingFrame = (definedAt: Error | undefined) => definedAt?.stack?.split('\n')[3] ?? '';

/** Returns the file that defined a plug-in. */
export function callerOf(definedAt: Error | undefined): string | undefined {
  const frame = definingFrame(definedAt);
  const [, file] = /at .*? \((.+):\d+:\d+\)$/.exec(frame) ?? /at (.+):\d+:\d+$/.exec(frame) ?? [];
  return file?.startsWith('file:') === true ? fileURLToPath(file) : file;
}

/**
 * Returns a function that evaluates the module of an imported plug-in afresh. There is none for a
 * definition that is made inside a function, or that its module does not export.
 * @param isRunning whether a file is the test or the script, which must not run again
 */
export function reimport(
  { path, name, definedAt }: AdaptedPlugin,
  isRunning: (file: string) => boolean = () => false,
): (() => unknown) | undefined {
  // Jest's source maps rename a top-level frame, so only its caller identifies it.
  const isTopLevel =
    /^\s*at (Object\.<anonymous> \(|[^(]*$)/.test(definingFrame(definedAt)) ||
    /\bjest-runtime\b/.test(definedAt?.stack?.split('\n')[4] ?? '');
  const file = path ?? (isTopLevel ? callerOf(definedAt) : undefined);
  if (file === undefined || /\.(test|spec)\.\w+$/.test(file) || isRunning(file)) return undefined;
  try {
    const module = loader().openModule(file);
    const instantiate = () => {
      const exported = Object(module.definition()) as Record<string, unknown>;
      return [exported, ...Object.values(exported)].find(
        (each) => 'create' in Object(each) && Reflect.get(each as object, 'name') === name,
      );
    };
    // Some modules cannot be evaluated twice.
    return loadDuringRun(() => instantiate() && instantiate()) ? instantiate : undefined;
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}
