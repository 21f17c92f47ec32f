/**
 * Runs the program as the module of an async plug-in, instead of as a process. One instance of the
 * module provides the definition and its properties, and each boot of a node gets another.
 */

import { loaded } from '../../runtime/process/modules';
import type { PluginMachines } from '../running/plugin-machines';
import { Boot } from './boot';
import { detachedHost } from './detached-host';
import type { LoadedPlugin, PluginLoader } from './loader';
import { asyncHost, type Definition, type Handlers, synchronousNode } from './node';
import { PluginModule } from './plugin-module';
import { shareRuntime } from './shared-runtime';
import { VariableWatch } from './variable-watch';

export const loadPlugin: PluginLoader = (api, machines) => {
  shareRuntime();
  const compiled = new PluginModule();
  loaded.set('ringsim', api);
  return (select) => loadDefinition(compiled, machines, select);
};

function loadDefinition(
  compiled: PluginModule,
  machines: PluginMachines,
  select: (exports: unknown) => unknown,
): ReturnType<LoadedPlugin> {
  const { host, onLoaded } = detachedHost(machines.detached);
  const detached = new Boot(host, [], {});
  const definition = compiled.instantiate(detached, select);
  onLoaded();
  const watch = new VariableWatch(detached);
  return {
    definition,
    run: (work) => compiled.watching(watch, () => detached.turn(work)),
    create(declarations, pluginHost, options) {
      const boot = new Boot(machines.add(pluginHost), options.nodes, declarations);
      let own!: Definition;
      const handlers = compiled.instantiate(boot, (exports) => {
        own = select(exports) as Definition;
        return own.create(asyncHost(), options);
      });
      return synchronousNode(boot, handlers as Handlers, watch, own.actions);
    },
  };
}
