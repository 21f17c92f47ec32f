/** Presents a compiled async module as a synchronous definition, which any host of plug-ins can run. */

import { InputError } from '../../common/input-error';
import { createRuntime } from '../../runtime/create-process';
import { APPS_EPOCH_MS, type CompiledProgram } from '../../runtime/process-types';
import type { ProcessHost } from '../../runtime/process-host';
import { consoleOutput, withLeakGuard } from '../../simulation/leak-guard';
import type { ActingNode, LoadedPlugin, PluginRuntime } from '../async/loader';
import { fields } from '../running/field-types';
import { isAsync, originOf, withWireMessages } from '../definition/async-definition';
import { markStore, type Members } from '../definition/plugin-definition';
import { definitionIn } from '../definition/plugin-module';
import { plainDefinition } from '../definition/protocol';
import { pluginMachines } from '../running/plugin-machines';

const CONDITIONS = ['invariants', 'eventually', 'sometimes', 'assumptions'];

/** Every boot evaluates the definition, but it is validated only once for each run. */
const unchecked = (definition: object) => definition;
const API = {
  fields,
  keyValueStore: markStore,
  membershipProtocol: unchecked,
  protocol: plainDefinition,
};

/** What the runtime reads before any node runs. */
const MACHINE: Partial<ProcessHost> = {
  args: [],
  wallMs: () => APPS_EPOCH_MS,
  monotonicMs: () => 0,
  print(stream, text) {
    // A module also loads outside any run, where the leak guard cannot mute it.
    if (consoleOutput.mutes > 0) return consoleOutput.listener?.(text.trimEnd());
    // eslint-disable-next-line no-restricted-globals -- Output cannot affect the run.
    console[stream === 'stdout' ? 'log' : 'error']('%s', text.replace(/\n$/, ''));
  },
};

const loadedPrograms = new WeakMap<CompiledProgram, LoadedPlugin>();

/**
 * Returns the definition in a fresh instance of the module.
 * @param select finds the definition in the module's exports
 * @param imported a test's own instance of the definition, which may override any member but `create`
 */
export function asyncDefinition(
  program: CompiledProgram,
  select = definitionIn,
  imported?: Members,
): unknown {
  const loaded =
    loadedPrograms.get(program) ??
    (createRuntime(program, { ...MACHINE } as ProcessHost) as PluginRuntime).loadPlugin(
      API,
      pluginMachines(program),
    );
  // The guard finds what the top-level code does to shared objects. Later loads would do the same.
  const load = () => loaded(select);
  const { definition, run, create } = loadedPrograms.has(program) ? load() : withLeakGuard(load);
  loadedPrograms.set(program, loaded);
  if (!isAsync(definition)) return definition;
  // Compiled code needs a turn to count its steps and to locate its errors.
  const wrap = (value: unknown, isTable: boolean): unknown => {
    if (typeof value === 'function') {
      const inTurn = (...args: unknown[]) =>
        wrap(
          run((): unknown => value.apply(definition, args)),
          isTable,
        );
      return Object.defineProperty(inTurn, 'length', { value: value.length });
    }
    if (!isTable || typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, wrap(each, false)]));
  };
  const declared = imported ?? definition;
  const result = withWireMessages(declared, program.plugin) as Record<string, unknown>;
  if (imported === undefined)
    for (const key in result) result[key] = wrap(result[key], CONDITIONS.includes(key));
  // Only compiled properties report the module variables that they use.
  else
    for (const key of CONDITIONS)
      if (key in result && result[key] === originOf(imported)?.members[key])
        result[key] = wrap(definition[key], true);
  if (typeof result['actions'] === 'object' && result['actions'] !== null)
    result['actions'] = actionsOnNodes(declared, imported && originOf(imported)?.members);
  if (typeof result['create'] === 'function')
    result['create'] = Object.assign(create.bind(undefined, declared), program.plugin, {
      sources: program.sources,
      project: program.project,
    });
  return result;
}

/**
 * An action must run in the node's own instance of the module, so a test can omit one but not replace it.
 * @param original the members of an imported definition
 */
function actionsOnNodes(declared: Members, original = declared): Members {
  const entries = Object.entries(declared['actions'] as Members).map(([name, action]) => {
    if (action !== (original['actions'] as Members | undefined)?.[name])
      throw new InputError(`actions.${name}`, "must be defined in the protocol's own module");
    const onNode = (node: ActingNode, value: number) => {
      node.act(name, value);
    };
    return [name, typeof action === 'function' ? onNode : action] as const;
  });
  return Object.fromEntries(entries);
}
