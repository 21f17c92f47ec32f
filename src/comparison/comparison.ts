/** The steps of a comparison that the CLI and the library share: before its runs, and after them. */

import { InputError, InputErrors } from '../common/input-error';
import type { Override } from '../scenario/formats/yaml/overrides';
import type { ParsedScenarioFile } from '../scenario/formats/yaml/read';
import type { Plugins } from '../scenario/builder/plugins';
import { workloadClientsOf } from '../scenario/model/machines';
import type { Scenario } from '../scenario/model/scenario';
import { type ComparedRuns, type CompareRow, compareRows, TRAFFIC_OF_KIND } from './compare-rows';
import type { ComparedRun } from './compared-run';
import { type DerivedSetting, findDerivedSettings } from './derived-settings';
import { keyNoiseNotes } from './key-noise';
import { axisRows, parseMeasures, selectRows } from './selected-measures';
import type { Variant, Variants } from './variants';

export interface ComparisonRequest extends Variants {
  readonly seeds: readonly string[];
  /** Empty for all measures. */
  readonly measures: readonly string[];
  /** The measure on the x axis of a trade-off. */
  readonly against: string | undefined;
}

export interface ComparisonPlan extends ComparisonRequest {
  /** The scenario file as each variant reads it. */
  readonly readings: readonly ParsedScenarioFile[];
  /** The scenario of each variant, for the first seed. */
  readonly scenarios: readonly Scenario[];
}

export interface ComparisonResults extends Variants {
  readonly title: string;
  readonly seeds: readonly string[];
  readonly compared: readonly ComparedRuns[];
  /** The rows of the selected measures. */
  readonly rows: readonly CompareRow[];
  /** The rows for tables and charts, which omit the traffic of each kind unless it is selected. */
  readonly shown: readonly CompareRow[];
  /** The rows of the measure on the x axis of a trade-off; empty if there is none. */
  readonly against: readonly CompareRow[];
  /** The rows of the measure `offered load`, if all clients send at a set rate (an open loop). */
  readonly offered: readonly CompareRow[];
  readonly derived: readonly DerivedSetting[];
  readonly notes: readonly string[];
}

const RUNS_MAX = 1_000_000;

type Warn = (warning: string) => void;

/** @throws InputError if there are too many runs */
export function countRuns(variants: readonly Variant[], seeds: readonly string[]): number {
  const count = variants.length * seeds.length;
  if (count <= RUNS_MAX) return count;
  const problem = `the comparison would exceed the limit of ${RUNS_MAX} runs; use fewer seeds or --vary values`;
  throw new InputError('--seeds', problem);
}

/** If the custom protocol is one of the varied values, the other variants may select another. */
export function comparedPlugins(plugins: Plugins, variants: readonly Variant[]): Plugins {
  const isVaried = variants
    .flatMap(({ overrides }) => overrides)
    .some(({ path, text }) => path[1] === 'membership' && text === plugins.protocol);
  return isVaried ? { ...plugins, protocol: undefined } : plugins;
}

/**
 * Parses the scenario file once for each variant, so that errors are reported before any run starts.
 * @throws InputError if the file, a variant or the name of a measure is invalid
 */
export function planComparison(
  request: ComparisonRequest,
  read: (overrides?: readonly Override[]) => ParsedScenarioFile,
  warn: Warn,
): ComparisonPlan {
  read();
  const readings: ParsedScenarioFile[] = [];
  const problems = new Set<string>();
  for (const { overrides } of request.variants) {
    try {
      readings.push(read(overrides));
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      const given = overrides.map(({ name, text }) => `${name}=${text}`).join(', ');
      for (const line of error.message.split('\n')) {
        // The file is valid without the `--vary` values, so add those values to the error message.
        problems.add(line.startsWith('--vary') ? line : `${line} (with ${given})`);
      }
    }
  }
  if (problems.size > 0) throw new InputErrors([...problems]);
  for (const line of new Set(readings.flatMap(({ warnings }) => warnings))) {
    // A key of the file is useful if any variant uses it.
    const { length } = readings.filter(({ ignored }) => ignored?.includes(line));
    const isUsed = length > 0 && length < readings.length && !line.startsWith('--vary');
    if (!isUsed) warn(line);
  }
  const scenarios = readings.map(({ scenarioFor }) => scenarioFor(request.seeds[0]!));
  const measures = parseMeasures('--measures', request.measures, scenarios);
  const [against] = parseMeasures(
    '--against',
    request.against === undefined ? [] : [request.against],
    scenarios,
  );
  if (against !== undefined && measures.every((name) => name === against))
    throw new InputError(
      '--against',
      'needs --measures with another measure, to draw against this one',
    );
  return { ...request, measures, against, readings, scenarios };
}

/**
 * Limits a plan to the seeds with which every variant has run. If there is none, limits it to the
 * variants that have run with the first seed.
 * @param bySeed at least one run: all variants with the first seed, then with the second, and so on
 * @returns that plan, and its runs in the order of `summarizeComparison`
 */
export function completedPart(whole: ComparisonPlan, bySeed: readonly ComparedRun[]) {
  const count = Math.min(whole.variants.length, bySeed.length);
  const plan: ComparisonPlan = {
    ...whole,
    seeds: whole.seeds.slice(0, Math.floor(bySeed.length / count)),
    variants: whole.variants.slice(0, count),
    readings: whole.readings.slice(0, count),
    scenarios: whole.scenarios.slice(0, count),
  };
  const runs = plan.variants.flatMap((_, variant) =>
    plan.seeds.map((_, seed) => bySeed[seed * count + variant]!),
  );
  return { plan, runs };
}

/** @param runs the runs of each variant in turn, in the order of the seeds */
export function summarizeComparison(
  plan: ComparisonPlan,
  runs: readonly ComparedRun[],
  warn: Warn,
): ComparisonResults {
  const { variants, settings, fixed, seeds, scenarios, measures } = plan;
  const compared = variants.map(({ values }, i): ComparedRuns => ({
    values,
    scenario: scenarios[i]!,
    runs: runs.slice(i * seeds.length, (i + 1) * seeds.length),
  }));
  const all = compareRows(compared);
  const against = plan.against === undefined ? [] : axisRows(all, plan.against);
  const others = measures.filter((name) => name !== plan.against);
  const rows = measures.length === 0 ? all : [...against, ...selectRows(all, others, warn)];
  const isOpen = scenarios.every((scenario) => workloadClientsOf(scenario)?.loop === 'open');
  const hasKeyShare = rows.some(({ figure }) => figure === 'largest key share');
  return {
    variants,
    settings,
    fixed,
    title: scenarios[0]!.name,
    seeds,
    compared,
    rows,
    shown: rows.filter(({ figure }) => measures.length > 0 || !TRAFFIC_OF_KIND.test(figure)),
    against,
    offered: all.filter(({ figure }) => isOpen && figure === 'offered load'),
    derived: derivedSettingsOf(plan),
    notes: [
      ...new Set(runs.flatMap(({ notes = [] }) => notes)),
      ...(hasKeyShare ? keyNoiseNotes(runs.map(({ keyNoise }) => keyNoise)) : []),
    ],
  };
}

/** If the seed samples ranges, a setting has its values for the first seed in which it differs. */
function derivedSettingsOf({ variants, readings, seeds }: ComparisonPlan): DerivedSetting[] {
  const isSampled = readings.some(({ drawnFor }) => Object.keys(drawnFor(seeds[0]!)).length > 0);
  const tried = isSampled ? seeds : seeds.slice(0, 1);
  const found = new Map<string, { first: DerivedSetting; seed: string; repeats: number }>();
  for (const seed of tried) {
    const scenarios = readings.map(({ scenarioFor }) => scenarioFor(seed));
    for (const setting of findDerivedSettings(variants, scenarios)) {
      const known = found.getOrInsert(setting.name, { first: setting, seed, repeats: 0 });
      if (known.first.values.join() === setting.values.join()) known.repeats++;
    }
  }
  return [...found.values()].map(({ first, seed, repeats }) =>
    repeats === tried.length ? first : { ...first, seed },
  );
}
