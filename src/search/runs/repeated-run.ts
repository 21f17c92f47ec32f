/**
 * Repeats a run of a synchronous plug-in with a fresh instance of its module for each boot. That
 * reveals both what the leak guard misses and state that the nodes share.
 */

import type { Application } from '../../application/application';
import { digestOf } from '../../history/canonical-json';
import type { Members } from '../../plugins/definition/plugin-definition';
import type { AdaptedPlugin } from '../../plugins/running/adapted-plugin';
import { crashOf, NONDETERMINISM } from '../../run/failure-identity';
import { advanceTo, muted, start, type Task } from '../../run/task';
import { attachPlugins, createPlugins, pluginSourcesOf } from '../../scenario/builder/plugins';
import { pluginsIn } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import { loadDuringRun } from '../../simulation/leak-guard';
import { noteProgress } from '../../simulation/time-limit';
import type { SeedRun } from './single-run';

/** The number of seeds at the start of a search that are repeated. */
export const REPEATED_SEEDS = 3;
/** States are sampled, at intervals that grow by this factor, because all nodes' states can be large. */
const SAMPLE_GROWTH = 1.02;

type Instantiate = () => unknown;
/** Returns the source of fresh definitions for a plug-in that was imported, if it has one. */
export type Reimport = (plugin: AdaptedPlugin) => Instantiate | undefined;

/** Returns the run, with the failure `nondeterminism` if it does not repeat. */
export function* requireRepeatable(run: SeedRun, seed: string, reimport: Reimport): Task<SeedRun> {
  if (run.result.failure?.crash !== undefined) return run;
  const found = yield* muted(findDifference(run.scenario, seed, reimport));
  if (found === undefined) return run;
  const failure = { check: NONDETERMINISM, ...found };
  return { scenario: run.scenario, result: { ...run.result, failure, undecided: undefined } };
}

function* findDifference(scenario: Scenario, seed: string, reimport: Reimport) {
  const plugins = pluginsIn(scenario.cluster).filter(({ isAsync }) => !isAsync);
  if (plugins.length === 0) return undefined;
  const [given, paths, loaders] = pluginSourcesOf(scenario)[0]!.inputs ?? [];
  const modules = plugins.flatMap((plugin) => {
    const isOurs = plugin.path !== undefined && loaders?.[plugin.kind] !== 'import';
    const source = isOurs ? given?.[plugin.kind] : reimport(plugin);
    return typeof source === 'function' ? { plugin, instantiate: source as Instantiate } : [];
  });

  function* outcomeWith(isFreshPerBoot: boolean, comparesStates: boolean): Task<string> {
    const states: string[] = [];
    let definitions = { ...given };
    for (const { plugin, instantiate } of modules) {
      const define = () => variantOf(instantiate, isFreshPerBoot, comparesStates && states);
      const others = plugin.kind === 'protocol' && { protocols: [] };
      definitions = { ...definitions, ...others, [plugin.kind]: define };
    }
    const varied = attachPlugins(scenario, createPlugins(definitions, paths));
    return (yield* outcomeOf(varied, seed)) + states.join();
  }

  const first = yield* outcomeOf(scenario, seed);
  if (modules.length > 0 && (yield* outcomeWith(true, false)) === first) return undefined;
  const names = plugins.map(({ path, name }) => path ?? name).join(' or ');
  if ((yield* outcomeOf(scenario, seed)) !== first) {
    const reason = `two runs of this seed differ, so ${names} reads a real clock, randomness or a file, or keeps state between runs; use only the host, and keep all state inside \`create\``;
    return { code: 'fingerprintsDiffer', reason };
  }
  // A property may compare a state with a constant of its own instance, such as a symbol.
  if (
    modules.length === 0 ||
    (yield* outcomeWith(true, true)) === (yield* outcomeWith(false, true))
  )
    return undefined;
  const reason = `the nodes share state through a module variable of ${names}, because the run changes if each boot gets its own instance of the module; move that variable into \`create\``;
  return { code: 'sharedState', reason };
}

/** @param states if given, receives samples of the nodes' states, and no property is evaluated */
function variantOf(instantiate: Instantiate, isFreshPerBoot: boolean, states: string[] | false) {
  let instances = 0;
  const fresh = () => {
    noteProgress();
    return loadDuringRun(instantiate, ++instances) as Members & {
      create(...args: unknown[]): unknown;
    };
  };
  const base = fresh();
  const changes: Record<string, unknown> = {
    create: (...args: unknown[]) => (isFreshPerBoot ? fresh() : base).create(...args),
  };
  const properties = ['invariants', 'eventually', 'sometimes', 'assumptions'];
  if (states)
    for (const key of properties.filter((each) => base[each] !== undefined))
      Object.assign(changes, { [key]: {} }, { invariants: { sample: sampler(states) } });
  return Object.setPrototypeOf({ ...base, ...changes }, Reflect.getPrototypeOf(base)) as unknown;
}

function sampler(states: string[]): (nodes: unknown) => true {
  let calls = 0;
  let next = 0;
  return (nodes) => {
    if (++calls < next) return true;
    next = calls * SAMPLE_GROWTH;
    states.push(digestOf(JSON.stringify(nodes, asJson)));
    return true;
  };
}

function asJson(_: string, value: unknown): unknown {
  if (typeof value === 'bigint' || typeof value === 'symbol') return String(value);
  const isIterable = typeof value === 'object' && Symbol.iterator in Object(value);
  return isIterable ? [...(value as Iterable<unknown>)] : value;
}

/** Returns the run's fingerprint, and the kind of error that ended it, if one did. */
function* outcomeOf(scenario: Scenario, seed: string): Task<string> {
  let application: Application | undefined;
  let code = '';
  try {
    application = yield* start({ scenario, seed }, []);
    yield* advanceTo(application, scenario.durationTicks);
  } catch (error) {
    code = crashOf(error).code;
  }
  return `${application?.run().fingerprint ?? ''} ${code}`;
}
