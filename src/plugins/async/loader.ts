/** The contract between `async-module.ts` and the code that runs inside a plug-in's runtime. */

import type { AsyncDefinition, RequestDeclarations } from '../running/async-api';
import type { PluginHost } from '../running/plugin-api';
import type { EndCall, SourceSite } from '../../runtime/process-types';
import type { Runtime } from '../../runtime/realm';
import type { PluginMachines } from '../running/plugin-machines';

/** @param api what the program receives when it imports `ringsim` */
export type PluginLoader = (api: object, machines: PluginMachines) => LoadedPlugin;

export type AsyncDeclarations = AsyncDefinition<unknown, RequestDeclarations> & {
  readonly messages?: object;
};

/** The handlers of a boot include this one, which runs an action of the boot's own module. */
export interface ActingNode {
  act(name: string, value: number): void;
}

/**
 * Called when a handler begins, and after each line of the user's code.
 * @param frame identifies the calls that led to the line
 */
export type LineObserver = (
  line: SourceSite | undefined,
  frame: number,
  inspect: () => unknown,
) => void;

/** Called for each `host.call` and HTTP request. */
export type CallObserver = (peer: number, kind: string, line: SourceSite | undefined) => EndCall;

/** Evaluates the module afresh, and finds its definition with `select`. */
export type LoadedPlugin = (select: (exports: unknown) => unknown) => {
  readonly definition: unknown;
  /** The definition's functions must be called through this. */
  readonly run: (work: () => unknown) => unknown;
  /** Boots a node with another instance of the module, and returns synchronous handlers. */
  readonly create: (
    declarations: AsyncDeclarations,
    host: PluginHost,
    options: { readonly nodes: readonly number[] },
  ) => object;
};

/** What a plug-in needs of the exports of the runtime's bundle. */
export interface PluginRuntime extends Runtime {
  readonly loadPlugin: PluginLoader;
}
