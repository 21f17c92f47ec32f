/** Finds the events that may match a pattern, so that a query after each step does not scan the log. */

import { murmur3 } from '../host/base/murmur3';
import { isAsymmetric, isObject, type Pattern } from './event-pattern';

/** Bounds the memory for a field whose values are all different, such as `id`. */
const BUCKETS = 65_536;

type Path = readonly string[];

/** Serves the patterns that name the same kinds, and give a value for the same fields. */
interface Table {
  /** The number of events that it has seen. */
  scanned: number;
  /** The positions of events, by the hash of those fields. */
  readonly buckets: Map<number, number[]>;
}

export class EventIndex {
  private readonly tables = new Map<string, Table>();

  constructor(
    private readonly kindAt: (position: number) => string,
    private readonly eventAt: (position: number) => object,
  ) {}

  /**
   * Returns ascending positions, which include those of all matching events.
   * @param length the number of events so far
   */
  candidates(kinds: readonly string[], pattern: Pattern, length: number): readonly number[] {
    const paths = pathsOf(pattern);
    const table = this.tables.getOrInsertComputed(JSON.stringify([kinds, paths]), () => ({
      scanned: 0,
      buckets: new Map(),
    }));
    const wanted = new Set(kinds);
    for (; table.scanned < length; table.scanned++) {
      if (!wanted.has(this.kindAt(table.scanned))) continue;
      const bucket = bucketOf(paths.length === 0 ? {} : this.eventAt(table.scanned), paths);
      if (bucket !== undefined) table.buckets.getOrInsert(bucket, []).push(table.scanned);
    }
    return table.buckets.get(bucketOf(pattern, paths)!) ?? [];
  }
}

/** Lists the places, at any depth, where a pattern requires one string, number or boolean. */
function pathsOf(pattern: unknown, path: Path = []): Path[] {
  if (isScalar(pattern)) return [path];
  if (!isObject(pattern) || isAsymmetric(pattern)) return [];
  return Object.keys(pattern).flatMap((name) => pathsOf(pattern[name], [...path, name]));
}

/** Returns undefined if one of the values is missing. */
function bucketOf(fields: object, paths: readonly Path[]): number | undefined {
  let hash = 0;
  for (const path of paths) {
    let value: unknown = fields;
    for (const name of path) value = (value as Pattern | null | undefined)?.[name];
    if (!isScalar(value)) return undefined;
    hash = murmur3(String(value), hash);
  }
  return hash % BUCKETS;
}

function isScalar(value: unknown): value is string | number | boolean {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean';
}
