/** Numeric fields of a repeating fault step that are sampled again on each repetition. */

/**
 * The `low..high` range of one numeric field of a fault step. The field is identified by its path,
 * such as `['crash', 'random']`.
 */
export interface FieldRange {
  readonly field: readonly string[];
  readonly low: number;
  readonly high: number;
}

const FRACTIONS = ['loss', 'duplicate', 'reorder', 'meanTicks', 'factor', 'surge'];

export function isFraction({ field }: FieldRange): boolean {
  return FRACTIONS.includes(field.at(-1)!);
}

/**
 * Fields of a fault step's schedule that are sampled once per run instead of on each repetition.
 */
const ONCE_PER_RUN_FIELDS = ['at', 'first', 'last', 'times'];

export function isPerOccurrence({ field }: FieldRange): boolean {
  return !ONCE_PER_RUN_FIELDS.includes(field[0]!);
}

/**
 * Compares a fault step built with the lower ends of its ranges to one built with the upper ends,
 * and returns a range for each number that differs.
 */
export function rangesBetween(least: unknown, most: unknown): FieldRange[] {
  if (typeof least === 'number' && typeof most === 'number') {
    return least === most ? [] : [{ field: [], low: least, high: most }];
  }
  const others = new Map(fieldsOf(most));
  return fieldsOf(least).flatMap(([name, value]) =>
    rangesBetween(value, others.get(name)).map((range) => {
      return { ...range, field: [name, ...range.field] };
    }),
  );
}

/** Returns the number at a path, or undefined if the value there is not a number. */
export function numberIn(step: unknown, field: readonly string[]): number | undefined {
  const found = field.reduce((value, name) => new Map(fieldsOf(value)).get(name), step);
  return typeof found === 'number' ? found : undefined;
}

/**
 * Returns a copy of a fault step in which each field listed in `ranges` is set to
 * `numberOf(range)`.
 */
export function withNumbers<T>(
  step: T,
  ranges: readonly FieldRange[],
  numberOf: (range: FieldRange) => number,
): T {
  return ranges.reduce((copy, range) => withNumber(copy, range.field, numberOf(range)), step);
}

function withNumber<T>(value: T, [name, ...inner]: readonly string[], number: number): T {
  if (name === undefined) return number as T;
  const fields = value as Readonly<Record<string, unknown>>;
  const changed = withNumber(fields[name], inner, number);
  if (Array.isArray(value)) return value.with(Number(name), changed) as T;
  return { ...value, [name]: changed };
}

function fieldsOf(value: unknown): [string, unknown][] {
  return typeof value === 'object' && value !== null ? Object.entries(value) : [];
}
