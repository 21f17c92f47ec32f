/** The saved run format: the inputs, the results, and digests that reveal manual edits. */

import { type RunRecord, RUN_VERSION } from './run';
import type { ExpectationResult, Verdict } from './verdict';
import { actionOf } from '../scenario/model/fault-plan';
import type { EventLevel } from './history';
import type { Protocols } from '../membership/protocols';
import { validateScenario } from '../scenario/builder/cluster';
import { InputError } from '../common/input-error';
import {
  announcement,
  resolvedFault,
  resolvedOperation,
  scenarioValidatorWith,
} from '../scenario/validate/saved-scenario';
import {
  count,
  flag,
  list,
  natural,
  object,
  oneOf,
  optional,
  type Validator,
  table,
  text,
} from '../common/validators';
import { canonicalJson, digestOf } from './canonical-json';
import { parseJson, requireFormat } from './file-format';
import { withLegacyDefaults, withoutLegacyDefaults } from './legacy-parameters';
import { replayScenario } from './replay-scenario';
import {
  attachPlugins,
  NO_PLUGINS,
  type Plugins,
  requirePluginsUsed,
} from '../scenario/builder/plugins';
import { mapApps, mapPaths } from '../scenario/builder/programs';

export const RUN_FILE = 'run.json';
export const EVENTS_FILE = 'events.ndjson';

const RUN_FORMAT = 'ringsim run';
/** Maximum size of a saved run, for both writing and reading. */
export const RUN_BYTES_MAX = 32 << 20;

/** The check results and event log statistics that are saved with a run. */
export interface RunResults {
  readonly verdicts: readonly Verdict[];
  readonly expected: readonly ExpectationResult[];
  /**
   * The detail level of events.ndjson, and how many events were written to it and omitted from it.
   */
  readonly events: {
    readonly level: EventLevel;
    readonly kept: number;
    readonly leftOut: number;
  };
}

/** The contents of a saved run file. */
export interface SavedRun extends RunRecord, RunResults {
  readonly format: typeof RUN_FORMAT;
  /** The version of ringsim that made the run. */
  readonly ringsim: string;
  /**
   * Digests taken when the run was saved: `world` covers the scenario and seed, and `plan` covers
   * the executed operations and faults.
   */
  readonly digests: { readonly world: string; readonly plan: string };
  /** The digest of the plug-ins' source files. Absent without plug-ins, and before ringsim 0.8. */
  readonly pluginDigest?: string | undefined;
}

/**
 * Builds the contents of a saved run file.
 * @param ringsim the version of ringsim
 */
export function createSavedRun(run: RunRecord, results: RunResults, ringsim: string): SavedRun {
  return { format: RUN_FORMAT, ...run, ringsim, ...results, digests: digestsOf(run) };
}

/** Reports which parts of a saved run were edited after it was saved. */
export function detectEdits(saved: SavedRun): { readonly world: boolean; readonly plan: boolean } {
  const { world, plan } = digestsOf(saved);
  return { world: world !== saved.digests.world, plan: plan !== saved.digests.plan };
}

/** Lists the steps that were removed, added or changed between two plans. */
export function differingSteps(before: RunRecord['plan'], after: RunRecord['plan']): string[] {
  const old = stepsOf(before);
  const current = stepsOf(after);
  const removed = [...old.keys()].filter((id) => !current.has(id)).map((id) => `${id} removed`);
  const others = [...current].flatMap(([id, step]) => {
    if (!old.has(id)) return [`${id} added`];
    return old.get(id) === step ? [] : [`${id} changed`];
  });
  return [...removed, ...others];
}

function stepsOf({ operations, faults }: RunRecord['plan']): Map<string, string> {
  return new Map([
    ...operations.map(({ request: _request, ...step }) => [step.id, canonicalJson(step)] as const),
    ...faults.map(({ rule: _rule, ...step }) => [step.id, canonicalJson(step)] as const),
  ]);
}

function digestsOf({ scenario, seed, plan }: RunRecord): SavedRun['digests'] {
  // The paths of programs depend on the working directory, and their digests are compared apart.
  const portable = mapApps(scenario, (app) => ({ ...mapPaths(app, () => ''), digest: '' }));
  return {
    world: digestOf({ scenario: withoutLegacyDefaults(portable), seed }),
    plan: digestOf(plan),
  };
}

const fingerprint: Validator = (value, location) => {
  if (typeof value === 'string' && /^[0-9a-f]{16}$/.test(value)) return;
  throw new InputError(location, 'must be 16 hexadecimal digits');
};
const verdictWord = oneOf('pass', 'fail', 'unknown');
const verdict = object<Verdict>({
  check: text,
  verdict: verdictWord,
  reason: text,
  evidence: list(count),
  examined: optional(count),
  excused: optional(table(count)),
  sometimes: optional(list(object({ name: text, hasHeld: flag }))),
  assertions: optional(list(object({ source: text, wasReached: flag }))),
  milestones: optional(list(object({ name: text, wasReached: flag }))),
  waiting: optional(list(text)),
  knownFailures: optional(list(object({ text, hasMatched: flag }))),
  isSampled: optional(flag),
});
const anything: Validator = () => undefined;
const savedRunValidator = (protocols: Protocols): Validator =>
  object<SavedRun>({
    format: oneOf(RUN_FORMAT),
    version: oneOf(RUN_VERSION),
    ringsim: text,
    seed: text,
    scenario: scenarioValidatorWith(protocols),
    plan: object<RunRecord['plan']>({
      announcements: list(announcement),
      operations: list(resolvedOperation),
      faults: list(resolvedFault),
    }),
    counts: object<RunRecord['counts']>({
      events: count,
      network: table(anything),
      ticks: optional(count),
      commandsDropped: count,
      faultsSkipped: optional(table(count)),
    }),
    fingerprint,
    checkPoints: list(object({ events: count, time: natural, fingerprint })),
    verdicts: list(verdict),
    expected: list(
      object<ExpectationResult>({
        expectation: table(anything),
        isToFail: oneOf(true, false),
        verdict,
        result: verdictWord,
      }),
    ),
    events: object<RunResults['events']>({
      level: oneOf('outcomes', 'protocol', 'messages'),
      kept: count,
      leftOut: count,
    }),
    digests: object({ world: fingerprint, plan: fingerprint }),
    pluginDigest: optional(fingerprint),
  });

/**
 * Parses and validates a saved run, which may have been edited by hand.
 * @param location the file name, for error messages
 * @param plugins the plug-ins that the run was made with
 * @throws InputError with the location and the allowed values, if the run is invalid
 */
export function readSavedRun(
  location: string,
  json: string,
  plugins: Plugins = NO_PLUGINS,
): SavedRun {
  const { protocols } = plugins;
  const value = parseJson(location, json);
  requireFormat(location, value, RUN_FORMAT, RUN_VERSION);
  savedRunValidator(protocols)(value, `${location}: run`);
  const found = withRules(value as SavedRun);
  const scenario = withLegacyDefaults(found, protocols);
  const saved = { ...found, scenario: attachPlugins(scenario, plugins) };
  try {
    requirePluginsUsed(saved.scenario, plugins);
    validateScenario(saved.scenario);
    validateScenario(replayScenario(saved));
  } catch (error) {
    if (error instanceof InputError) throw new InputError(location, error.message);
    throw error;
  }
  return saved;
}

/**
 * Sets `rule` (the action before its targets were resolved) on fault steps that lack it because a
 * user added them to the file by hand.
 */
function withRules(saved: SavedRun): SavedRun {
  const { faults, ...plan } = saved.plan;
  const ruled = faults.map((step) => Object.assign({ rule: actionOf(step) }, step));
  return { ...saved, plan: { ...plan, faults: ruled } };
}
