/** Plug-ins: user code that a scenario runs in place of a built-in component. */

import {
  type AnyProtocol,
  customProtocolOf,
  PROTOCOLS,
  type Protocols,
  withProtocol,
} from '../../membership/protocols';
import { InputError } from '../../common/input-error';
import type { Scenario } from '../model/scenario';
import { adaptProtocol, type ProtocolDefinition } from '../../plugins/definition/custom-protocol';
import { fieldAt } from '../../common/field-location';
import { type AdaptedStore, referenceTo, storeBehind } from '../../plugins/running/attached-store';
import { type ProgramLoader, programOf, versionsOf } from './programs';
import { adaptStore, type CustomStore } from '../../plugins/definition/custom-store';
import {
  type Loader,
  type PluginModule,
  definitionIn,
} from '../../plugins/definition/plugin-module';

/** Options that run a scenario with your own code. */
export interface PluginOptions {
  /**
   * The membership protocol to run, as with `--protocol`. It is an error if the scenario names a
   * different protocol.
   */
  readonly protocol?: Omit<ProtocolDefinition, 'create'> & Record<'create', object>;
  /** The store to run in place of the built-in one, as with `--store`. */
  readonly store?: Omit<CustomStore, 'create'> & Record<'create', object>;
  /** Membership protocols that run only if the scenario selects them by name. */
  readonly protocols?: readonly NonNullable<PluginOptions['protocol']>[];
}

/** The validated plug-ins that are available while a scenario is read. */
export interface Plugins {
  /** The membership protocols that a scenario can name, including the built-in ones. */
  readonly protocols: Protocols;
  /** The name of the protocol that the scenario must run. It replaces the default protocol. */
  readonly protocol?: string | undefined;
  /** The store that the scenario must run. */
  readonly store?: AdaptedStore | undefined;
  /** Compiles the programs of `apps`. Without it, a scenario that has any cannot run. */
  readonly loadProgram?: ProgramLoader;
  /** Loads a module that a scenario file names. Without it, such a file cannot run. */
  readonly loadModule?: (path: string) => PluginModule;
  /** Whether the caller needs only the ring, so that the modules of a file are not executed. */
  readonly isRingOnly?: boolean;
  /** The arguments that `createPlugins` received. */
  readonly inputs?: PluginInputs;
}

type PluginInputs = readonly [PluginDefinitions, PluginPaths, ByPlugin<Loader>];
type PluginDefinitions = ByPlugin<unknown> & { readonly protocols?: readonly unknown[] };

export const NO_PLUGINS: Plugins = { protocols: PROTOCOLS };

/** The kinds of plug-in. Each is also the name of a command-line flag and of a library option. */
export const PLUGIN_KINDS = ['protocol', 'store'] as const;
export type PluginKind = (typeof PLUGIN_KINDS)[number];

/** The keys of `PluginOptions`. */
export const PLUGIN_OPTIONS = [...PLUGIN_KINDS, 'protocols'];

/** An optional value for each kind of plug-in. */
export type ByPlugin<T> = Readonly<Partial<Record<PluginKind, T | undefined>>>;

/** The paths of the modules that define plug-ins. */
export type PluginPaths = ByPlugin<string>;

/**
 * Validates plug-ins.
 * @param given each plug-in's definition, or the exports of its module
 * @param paths the modules that the plug-ins were loaded from, if any
 * @throws InputError if a plug-in is invalid or its name is taken
 */
export function createPlugins(
  given: PluginDefinitions,
  paths: PluginPaths = {},
  loaders: ByPlugin<Loader> = {},
): Plugins {
  const inputs = [given, paths, loaders] as const;
  const custom = new Map<string, AnyProtocol>();
  const add = (exports: unknown, path?: string): string => {
    const [name, protocol] = adaptProtocol(definitionIn(exports), path);
    if (custom.has(name))
      throw new InputError('protocol.name', `a protocol named ${name} already exists`);
    custom.set(name, Object.assign(protocol, { inputs }));
    return name;
  };
  for (const each of given.protocols ?? []) add(each);
  const protocol = given.protocol === undefined ? undefined : add(given.protocol, paths.protocol);
  const catalogs = [...custom.values()].map(({ messages }) => messages);
  return {
    protocol,
    store:
      given.store === undefined
        ? undefined
        : Object.assign(adaptStore(definitionIn(given.store), paths.store, catalogs), { inputs }),
    // Sharing `PROTOCOLS` lets the YAML reader reuse its schema.
    protocols: custom.size === 0 ? PROTOCOLS : new Map([...PROTOCOLS, ...custom]),
    inputs,
  };
}

/** Adds a plug-in. All are validated again, because a store's messages depend on the protocol's. */
export function withPlugin(plugins: Plugins, kind: PluginKind, module: PluginModule): Plugins {
  const [given, paths, loaders] = plugins.inputs ?? [];
  const added = createPlugins(
    { ...given, [kind]: module.definition },
    { ...paths, [kind]: module.path },
    { ...loaders, [kind]: module.loader },
  );
  return { ...plugins, ...added };
}

/** Returns the plug-ins that are needed to read a scenario again after it was serialized. */
export function pluginsOf(scenario: Scenario): Plugins {
  const { membership, customStore } = scenario.cluster;
  const custom = customProtocolOf(membership);
  const protocols =
    custom === undefined ? PROTOCOLS : new Map([...PROTOCOLS, [membership.protocol, custom]]);
  const loadProgram: ProgramLoader = ({ run, cwd, replace }) => {
    const app = scenario.apps
      ?.flatMap(versionsOf)
      .find(
        (each) =>
          each.run === run &&
          each.cwd === cwd &&
          JSON.stringify(each.replace) === JSON.stringify(replace),
      );
    if (app === undefined) throw new InputError(run, 'is not a program of the scenario');
    return programOf(app);
  };
  return { protocols, store: storeBehind(customStore), loadProgram };
}

/** Where a plug-in came from. */
export interface PluginSource {
  readonly kind: PluginKind;
  /** The path of its module; undefined if it was passed to the library as an object. */
  readonly path?: string | undefined;
  /** Has the stack trace of the call that defined it, if that is known. */
  readonly definedAt?: Error | undefined;
  /** The arguments of the `createPlugins` call that validated it. */
  readonly inputs?: PluginInputs;
}

/** Lists the plug-ins that a scenario runs. */
export function pluginSourcesOf({ cluster }: Scenario): PluginSource[] {
  const used = {
    protocol: customProtocolOf(cluster.membership),
    store: storeBehind(cluster.customStore),
  };
  return PLUGIN_KINDS.flatMap((kind) => {
    const plugin = used[kind];
    return plugin === undefined ? [] : [{ ...plugin, kind }];
  });
}

export function pluginPathsOf(scenario: Scenario): PluginPaths {
  return Object.fromEntries(pluginSourcesOf(scenario).map(({ kind, path }) => [kind, path]));
}

/** Names a scenario's plug-ins for an error message. Returns undefined if it has none. */
export function describePlugins(scenario: Scenario): string | undefined {
  const names = pluginSourcesOf(scenario).map(({ kind, path }) => path ?? kind);
  return names.length === 0 ? undefined : names.join(' with ');
}

/** Attaches the code of plug-ins, which JSON cannot hold, to a scenario that names them. */
export function attachPlugins(scenario: Scenario, { protocols, store }: Plugins): Scenario {
  const { cluster } = scenario;
  const membership = withProtocol(cluster.membership, protocols);
  const isNamed = store !== undefined && store.name === cluster.customStore?.name;
  const attached = isNamed
    ? { customStore: referenceTo(store, cluster.customStore.parameters) }
    : {};
  return { ...scenario, cluster: { ...cluster, membership, ...attached } };
}

/** Creates fresh instances of the scenario's modules, so that no state leaks between runs. */
export function withFreshModules(scenario: Scenario): Scenario {
  const inputs = pluginSourcesOf(scenario).find(({ path }) => path !== undefined)?.inputs;
  return inputs === undefined ? scenario : attachPlugins(scenario, createPlugins(...inputs));
}

/** @throws InputError if the scenario would ignore a plug-in that the user asked for */
export function requirePluginsUsed({ cluster }: Scenario, { protocol, store }: Plugins): void {
  if (store !== undefined && store.name !== cluster.customStore?.name) {
    const used = cluster.customStore?.name ?? 'the built-in store';
    throw new InputError('store', `is ${used}, so the custom store ${store.name} would not run`);
  }
  const selected = cluster.membership.protocol;
  if (protocol === undefined || protocol === selected) return;
  throw new InputError(
    fieldAt('membership', 'protocol'),
    `is ${selected}, so the custom protocol ${protocol} would not run; select ${protocol} or omit the custom protocol`,
  );
}
