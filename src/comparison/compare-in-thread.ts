/** Runs a whole comparison synchronously, for the library. */

import { parseYamlFile, readYamlBytes } from '../inputs/load-scenario';
import { drive } from '../run/drive';
import type { Plugins } from '../scenario/builder/plugins';
import { measureRun } from './compared-run';
import {
  comparedPlugins,
  type ComparisonRequest,
  countRuns,
  planComparison,
  summarizeComparison,
} from './comparison';
import { renderComparisonSvg } from './comparison-charts';
import { jsonRows } from './json-rows';
import { expandVariants, type VariedSetting, type Variants } from './variants';

export function compareInThread(
  file: string,
  varied: readonly VariedSetting[],
  request: Omit<ComparisonRequest, keyof Variants>,
  given: Plugins,
  warn: (warning: string) => void,
) {
  const expanded = expandVariants(varied);
  countRuns(expanded.variants, request.seeds);
  const bytes = readYamlBytes(file);
  const plugins = comparedPlugins(given, expanded.variants);
  const plan = planComparison(
    { ...expanded, ...request },
    (overrides) => parseYamlFile(file, bytes, overrides, plugins),
    warn,
  );
  const runs = plan.readings.flatMap(({ scenarioFor }) =>
    plan.seeds.map((seed) => drive(measureRun(scenarioFor(seed), seed))),
  );
  const results = summarizeComparison(plan, runs, warn);
  return {
    rows: jsonRows(results),
    notes: results.notes,
    toSvg: () => renderComparisonSvg(results),
  };
}
