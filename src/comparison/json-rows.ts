/** The rows of a comparison as `compare --json` prints them and the library returns them. */

import { labelOf } from './compare-rows';
import type { ComparisonResults } from './comparison';

/** The statistics of one measure over the seeds of one combination of settings. */
export interface ComparisonRow {
  readonly measure: string;
  /** The name that tables show, if it differs from `measure`. */
  readonly label?: string;
  /** The values of the varied settings, by their paths. */
  readonly settings: Readonly<Record<string, string>>;
  /**
   * The settings that ringsim derived for this row, and that have another value in some other row.
   * If the seed samples ranges, the values are those of the first seed in which the rows differ.
   */
  readonly derived?: Readonly<Record<string, string>>;
  readonly unit: string;
  /** The number of runs that had something to measure. */
  readonly runs: number;
  /** `never` means that the timed event did not happen. */
  readonly median: number | 'never';
  /** The 95% confidence interval of the median; undefined if there are too few runs. */
  readonly interval: readonly (number | 'never')[] | undefined;
  /** Undefined if the timed event did not happen in some run. */
  readonly mean: number | undefined;
  /** The range in which an analytical model expects the median, if there is a model. */
  readonly predicted: readonly [low: number, high: number] | undefined;
}

export function jsonRows({ rows, variants, derived }: ComparisonResults): ComparisonRow[] {
  const finite = (value: number) => (value === Infinity ? 'never' : value);
  const settingsOf = new Map(
    variants.map(({ values, overrides }, i) => {
      const own = derived.flatMap(({ name, values: each }) =>
        each[i] === undefined ? [] : [[name, each[i]] as const],
      );
      const settings = Object.fromEntries(overrides.map(({ name, text }) => [name, text]));
      return [values, { settings, ...(own.length > 0 && { derived: Object.fromEntries(own) }) }];
    }),
  );
  return rows.map(({ figure, values, median, interval, ...row }) => ({
    measure: figure,
    ...(labelOf(figure) !== figure && { label: labelOf(figure) }),
    ...settingsOf.get(values)!,
    ...row,
    median: finite(median),
    interval: interval?.map(finite),
  }));
}
