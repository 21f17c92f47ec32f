/** Aggregates the runs of `compare` into one row per metric and combination of settings. */

import { RUN_METRICS, type MetricUnit } from '../analysis/measures/run-metrics';
import { medianInterval, wilsonInterval } from '../analysis/measures/confidence-intervals';
import { type Predictions, predictMetrics } from '../analysis/measures/predicted-metrics';
import type { Latency } from '../analysis/measures/operation-counts';
import type { Scenario } from '../scenario/model/scenario';
import type { ComparedRun } from './compared-run';
import { runsOnlyPlugin } from '../scenario/model/under-test';

/** All runs of one combination of settings. The runs differ only in their seed. */
export interface ComparedRuns {
  /** The value that these runs use for each `--vary` setting. */
  readonly values: readonly string[];
  /** The scenario as built for the first seed. */
  readonly scenario: Scenario;
  readonly runs: readonly ComparedRun[];
}

/**
 * Statistics of one metric across all seeds of one combination of settings. A value of Infinity
 * means that the event being timed never happened.
 */
export interface CompareRow {
  readonly figure: string;
  /** The unit of the metric, such as `s`, `ticks` or `times`. */
  readonly unit: string;
  readonly values: readonly string[];
  /** Number of runs that measured this metric. */
  readonly runs: number;
  readonly median: number;
  /** 95% confidence interval of the median; undefined if there are too few runs. */
  readonly interval: readonly [low: number, high: number] | undefined;
  /** The mean over all runs, or undefined if any value is infinite. */
  readonly mean: number | undefined;
  /** The range that theory predicts for the median. */
  readonly predicted: readonly [low: number, high: number] | undefined;
}

interface Column {
  readonly figure: string;
  readonly unit: MetricUnit;
  readonly of: (run: ComparedRun) => number | undefined;
  readonly predictedBy: (predictions: Predictions) => Predictions[keyof Predictions];
}

/** Builds the result rows, ordered by metric so that the settings being compared are adjacent. */
export function compareRows(compared: readonly ComparedRuns[]): CompareRow[] {
  const known = compared.map((each) => ({
    ...each,
    predictions: runsOnlyPlugin(each.scenario.cluster) ? {} : predictMetrics(each.scenario),
  }));
  const rows = columnsOf(compared).flatMap((column) =>
    known.flatMap((each) => buildRow(column, each, each.predictions)),
  );
  const met = buildShareRows('as expected', ({ result }) => result === 'pass', compared);
  const checks = [...new Set(compared.flatMap(({ runs }) => runs.flatMap(({ unmet }) => unmet)))];
  const ofChecks = checks.flatMap((check) => {
    return buildShareRows(`${check} as expected`, ({ unmet }) => !unmet.includes(check), compared);
  });
  return [...rows, ...met, ...ofChecks];
}

/** Returns a head, and a row for each run with its settings, its result and the measures in `rows`. */
export function runRows(
  names: readonly string[],
  seeds: readonly string[],
  compared: readonly ComparedRuns[],
  rows: readonly CompareRow[],
): (string | number | undefined)[][] {
  const units = new Map(rows.map(({ figure, unit }) => [figure, unit]));
  const all = columnsOf(compared);
  const columns = [...units.keys()].flatMap((name) => all.filter(({ figure }) => figure === name));
  const heads = columns.map(({ figure }) => `${labelOf(figure)} (${units.get(figure)!})`);
  const body = compared.flatMap(({ values, scenario, runs }) =>
    runs.map((run, i) => {
      const cells = columns.map(({ of, unit }) => {
        const value = of(run);
        return value && displayUnit(unit, scenario)[1](value);
      });
      return [...values, seeds[i], run.result, run.unmet.join(' '), ...cells];
    }),
  );
  return [[...names, 'seed', 'result', 'unmet', ...heads], ...body];
}

/** Adds to a measure's name what the name, which scripts depend on, does not say. */
export function labelOf(figure: string): string {
  return /^latency p(50|99)$/.test(figure) ? `${figure} of successes` : figure;
}

function columnsOf(compared: readonly ComparedRuns[]): Column[] {
  return [...customColumns(compared), ...figureColumns(), ...OPERATIONS, ...kindColumns(compared)];
}

function customColumns(compared: readonly ComparedRuns[]): Column[] {
  const names = compared.flatMap(({ runs }) =>
    runs.flatMap(({ custom = {} }) => Object.keys(custom)),
  );
  return [...new Set(names)].map((name) => ({
    figure: BUILT_IN_MEASURES.includes(name) ? `custom ${name}` : name,
    unit: 'mean',
    of: ({ custom }) => custom?.[name]?.mean,
    predictedBy: () => undefined,
  }));
}

function figureColumns(): Column[] {
  return RUN_METRICS.map(({ name, unit }, i) => ({
    figure: name,
    unit,
    of: ({ figures }) => figures[i],
    predictedBy: (predictions) => predictions[name],
  }));
}

/** Metrics of client operations. They are omitted if the scenario has no client operations. */
const OPERATIONS: readonly Column[] = [
  latencyColumn('p50'),
  latencyColumn('p99'),
  {
    figure: 'availability',
    unit: '% of operations',
    of: ({ availability }) => availability && 100 * availability,
    predictedBy: () => undefined,
  },
];

export const BUILT_IN_MEASURES = [...figureColumns(), ...OPERATIONS].map(({ figure }) => figure);
/** Matches the names of the measures of one message type. */
export const TRAFFIC_OF_KIND = /^(messages|bytes) of /;

function latencyColumn(percentile: keyof Latency): Column {
  return {
    figure: `latency ${percentile}`,
    unit: 'ticks',
    of: ({ latencyTicks }) => latencyTicks?.[percentile],
    predictedBy: () => undefined,
  };
}

/** Returns a message-rate and a byte-rate metric for each message type that was sent in any run. */
function kindColumns(compared: readonly ComparedRuns[]): Column[] {
  const loads = compared.flatMap(({ runs }) => runs.flatMap(({ load }) => Object.keys(load)));
  return [...new Set(loads)].flatMap((kind) =>
    (['messages', 'bytes'] as const).map((what) => ({
      figure: `${what} of ${kind}`,
      unit: 'per node per second' as const,
      of: ({ load }: ComparedRun) => load[kind]?.[what] ?? 0,
      predictedBy: () => undefined,
    })),
  );
}

function buildRow(
  { figure, unit, of, predictedBy }: Column,
  { values, scenario, runs }: ComparedRuns,
  predictions: Predictions,
): CompareRow[] {
  const sample = runs.map(of).filter((value) => value !== undefined);
  if (sample.length === 0) return [];
  const [shown, scale] = displayUnit(unit, scenario);
  const { median, interval } = medianInterval(sample);
  const sum = sample.reduce((all, value) => all + value, 0);
  const prediction = predictedBy(predictions);
  const scaled = ([low, high]: readonly [number, number]) => [scale(low), scale(high)] as const;
  return [
    {
      figure,
      unit: shown,
      values,
      runs: sample.length,
      median: scale(median),
      interval: interval && scaled(interval),
      mean: sum === Infinity ? undefined : scale(sum / sample.length),
      predicted: prediction && scaled([prediction.low, prediction.high]),
    },
  ];
}

/**
 * Returns the unit in which to display a metric, and a function that converts values to it. Ticks
 * are shown as seconds if the scenario defines a tick length.
 */
function displayUnit(
  unit: MetricUnit,
  { tickMicros }: Scenario,
): [shown: string, scale: (value: number) => number] {
  if (unit !== 'ticks' || tickMicros === undefined) return [unit, (value) => value];
  return ['s', (ticks) => (ticks * tickMicros) / 1_000_000];
}

/**
 * Builds one row per combination of settings, giving the percentage of its runs that satisfy
 * `predicate`. Runs whose scenario declares no expected results are ignored.
 */
function buildShareRows(
  figure: string,
  predicate: (run: ComparedRun) => boolean,
  compared: readonly ComparedRuns[],
): CompareRow[] {
  return compared.flatMap(({ values, runs }): CompareRow[] => {
    const withExpectations = runs.filter(({ result }) => result !== undefined);
    if (withExpectations.length === 0) return [];
    const count = withExpectations.filter(predicate).length;
    const [low, high] = wilsonInterval(count, withExpectations.length);
    const share = (100 * count) / withExpectations.length;
    return [
      {
        figure,
        unit: '% of runs',
        values,
        runs: withExpectations.length,
        median: share,
        interval: [100 * low, 100 * high],
        mean: share,
        predicted: undefined,
      },
    ];
  });
}
