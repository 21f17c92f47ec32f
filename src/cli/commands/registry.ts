/** The list of commands. Each is loaded on demand, so that a command initializes only the code it uses. */

import type { Command, CommandGroup } from '../flags/command';

type Loaders = Readonly<Record<string, () => Promise<Command>>>;

const GROUPS: Readonly<Record<string, Loaders>> = {
  'Run and grade': {
    run: async () => (await import('./run/run.js')).run,
    grade: async () => (await import('./grade/grade.js')).grade,
    log: async () => (await import('./log/log.js')).log,
    compare: async () => (await import('./compare/compare.js')).compare,
    conformance: async () => (await import('./conformance.js')).conformance,
  },
  'Find and explain failures': {
    search: async () => (await import('./search/search.js')).search,
    shrink: async () => (await import('./shrink/shrink.js')).shrink,
    explain: async () => (await import('./explain/explain.js')).explain,
    view: async () => (await import('./view.js')).view,
    replay: async () => (await import('./replay.js')).replay,
    diff: async () => (await import('./diff.js')).diff,
    check: async () => (await import('./check.js')).check,
  },
  'Scenarios and the ring': {
    init: async () => (await import('./init/init.js')).init,
    validate: async () => (await import('./validate.js')).validate,
    schema: async () => (await import('./schema.js')).schema,
    ring: async () => (await import('./ring/ring.js')).ring,
    locate: async () => (await import('./locate.js')).locate,
  },
  'Real cluster': {
    serve: async () => (await import('./serve/serve.js')).serve,
    cluster: async () => (await import('./cluster/cluster.js')).cluster,
    proxy: async () => (await import('./proxy/proxy.js')).proxy,
    kv: async () => (await import('./kv/kv.js')).kv,
    owners: async () => (await import('./owners/owners.js')).owners,
    load: async () => (await import('./load/load.js')).load,
    dump: async () => (await import('./dump/dump.js')).dump,
    restore: async () => (await import('./dump/restore.js')).restore,
    salvage: async () => (await import('./salvage.js')).salvage,
    fork: async () => (await import('./fork.js')).fork,
  },
  Shell: {
    completion: async () =>
      (await import('./completion/completion.js')).createCompletionCommand(loadCommandGroups),
  },
};

const LOADERS = new Map(Object.values(GROUPS).flatMap((loaders) => Object.entries(loaders)));

export const COMMAND_NAMES: readonly string[] = [...LOADERS.keys()];

/** Loads the command with the given name, which must be in `COMMAND_NAMES`. */
export function loadCommand(name: string): Promise<Command> {
  return LOADERS.get(name)!();
}

/** Loads every command, for the CLI's help and for completion scripts. */
export function loadCommandGroups(): Promise<CommandGroup[]> {
  return Promise.all(
    Object.entries(GROUPS).map(async ([title, loaders]) => ({
      title,
      commands: await Promise.all(Object.keys(loaders).map(loadCommand)),
    })),
  );
}
