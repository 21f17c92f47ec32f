/** The key `network.zoneLatency`: one latency for all pairs of zones, or a table with one for each. */

import * as z from 'zod';
import { quoteInput } from '../../../common/input-error';
import { nearestWord } from '../../../common/nearest-word';
import { formatDuration } from '../../../common/time-format';
import type { Delay, ZoneDelay, ZoneLink } from '../../../simulation/network/delay';
import { splitTable } from '../../values/pasted-table';
import type { BuildContext } from '../core/build-context';
import { mean, text } from '../core/scalar-kinds';
import type { Path } from '../core/tree';
import { documentedDefault, type ValueKind } from '../core/value-kind';
import type { ValueResolver } from '../core/value-resolver';
import { map, withDescription } from '../core/zod-containers';
import { buildLatency, constantLatency, distributionKeys, latency } from './latency';

/** Rounding a round trip to ticks causes a warning if it changes the time by more than this share. */
const ROUNDING_MAX = 0.1;
const EMPTY_CELL = /^([-\u2013\u2014]*|n\/a)$/i;
const MILLISECONDS = /^(\d+(?:\.\d+)?)\s*(?:ms)?$/;

const description =
  'Message delay between zones: one in the format of `latency`, or a table under `roundTrip` or `oneWay`.';
const about = { implicitDefault: 'that of `latency`', field: 'zoneDelay' };
const oneWayTime = latency('The delay of a message from the outer zone to the inner one.');
const roundTripTime = mean('The time of a round trip between the two zones.', { min: 0 });

function byZones<Cell extends z.ZodType>(cell: Cell) {
  const row = z.record(z.string(), cell, { error: 'expected a map such as { west: 70ms }' });
  return z.record(z.string(), row, { error: 'expected a map such as { east: { west: 70ms } }' });
}

const schema = z.union([
  constantLatency,
  map(
    {},
    {
      ...distributionKeys,
      roundTrip: withDescription(
        z.union([text('A table in milliseconds.').schema, byZones(roundTripTime.schema)]),
        'The round-trip time for each pair of zones: the text of a table in milliseconds, or a map such as `{ east: { west: 70ms } }`.',
      ),
      oneWay: withDescription(
        byZones(oneWayTime.schema),
        'The delay of a message for each sending and each receiving zone, as in `{ east: { west: 35ms } }`.',
      ),
    },
    [{ what: 'form', keys: ['distribution', 'roundTrip', 'oneWay'], atLeast: 1 }],
  ),
]);

/** The entries of a table for the zones of the cluster. */
interface Entries<T> {
  /** The names of its rows and columns. */
  readonly names: readonly string[];
  has(zone: string): boolean;
  get(from: string, to: string): T | undefined;
}

export const zoneLatency: ValueKind<z.output<typeof schema>, ZoneDelay> = {
  description,
  about,
  form: { type: 'ZoneLatencySpec', shape: 'zoneDelay' },
  schema: withDescription(schema, description, documentedDefault(about)),
  build(found, context, path) {
    const { values } = context;
    if ('path' in found) return buildLatency(found, values, path);
    const { roundTrip, oneWay, distribution, ...parameters } = found;
    if (distribution !== undefined)
      return buildLatency({ distribution, ...parameters }, values, path);
    for (const key of Object.keys(parameters))
      values.report([...path, key], 'applies only to a `distribution`');
    if (oneWay !== undefined) return oneWayLinks(oneWay, context, [...path, 'oneWay']);
    return roundTripLinks(roundTrip!, context, [...path, 'roundTrip']);
  },
  byDefault: () => undefined,
  write(built, ticks) {
    if ('distribution' in built) return oneWayTime.write(built, ticks);
    const rowOf = (links: readonly ZoneLink[]) =>
      Object.fromEntries(links.map(({ to, delay }) => [to, oneWayTime.write(delay, ticks)]));
    const rows = Map.groupBy(built, ({ from }) => from);
    return { oneWay: Object.fromEntries([...rows].map(([from, links]) => [from, rowOf(links)])) };
  },
};

type Table<Cell> = Readonly<Record<string, Readonly<Record<string, Cell>>>>;

function oneWayLinks(
  table: Table<z.output<typeof oneWayTime.schema>>,
  context: BuildContext,
  path: Path,
): ZoneLink[] {
  const entries = entriesOfMap(table, oneWayTime, context, path);
  return linksOf(entries, context, path, (there, back) => [there, back]);
}

function roundTripLinks(
  table: string | Table<z.output<typeof roundTripTime.schema>>,
  context: BuildContext,
  path: Path,
): ZoneLink[] {
  const { values } = context;
  const entries =
    typeof table === 'string'
      ? entriesOfText(table, values, path)
      : entriesOfMap(table, roundTripTime, context, path);
  if (entries === undefined) return [];
  const format = (ticks: number) => formatDuration(Number(ticks.toPrecision(3)), values.tickMicros);
  const constant = (ticks: number): Delay => ({ distribution: 'constant', ticks });
  let hasWarned = false;
  return linksOf(entries, context, path, (there, back, pair) => {
    // Rounding each half by itself could add up to a whole tick.
    const wanted = (there + back) / 2;
    const total = Math.max(2, Math.round(wanted));
    const first = Math.min(total - 1, Math.max(1, Math.round(there / 2)));
    if (!hasWarned && Math.abs(total - wanted) > ROUNDING_MAX * wanted) {
      hasWarned = true;
      const problem = `the round trip between ${pair} takes ${format(total)} instead of ${format(wanted)}`;
      values.warn(path, `${problem}, because each way takes whole ticks; set a shorter \`tick\``);
    }
    return [constant(first), constant(total - first)];
  });
}

/**
 * Returns both links of each pair of zones. An entry that is missing equals that of the way back.
 * @param delaysOf converts the two entries of a pair
 */
function linksOf<T>(
  entries: Entries<T>,
  { values, zones = {} }: BuildContext,
  path: Path,
  delaysOf: (there: T, back: T, pair: string) => readonly [Delay, Delay],
): ZoneLink[] {
  const all = Object.keys(zones).sort();
  const absent = all.find((zone) => !entries.has(zone));
  if (absent !== undefined && all.length > 1) {
    const unused = entries.names.filter((name) => !all.includes(name));
    const similar = nearestWord(absent, unused);
    const fix =
      similar === undefined
        ? 'add it, or use the names of the table in `cluster.zones`'
        : `is it ${quoteInput(similar)}? Use the same name in \`cluster.zones\``;
    values.report(path, `has no zone ${absent}; ${fix}`);
    return [];
  }
  const known = values.problems.length;
  return all.flatMap((from, i) =>
    all.slice(i + 1).flatMap((to) => {
      // One mistake in a table tends to affect many pairs.
      if (values.problems.length > known) return [];
      const given = [entries.get(from, to), entries.get(to, from)];
      const [there = given[1], back = given[0]] = given;
      if (there === undefined || back === undefined) {
        values.report(path, `has no time between ${from} and ${to}; add one in either direction`);
        return [];
      }
      const delays = delaysOf(there, back, `${from} and ${to}`);
      return [
        { from, to, delay: delays[0] },
        { from: to, to: from, delay: delays[1] },
      ];
    }),
  );
}

function entriesOfMap<Cell, T>(
  table: Table<Cell>,
  kind: ValueKind<Cell, T>,
  context: BuildContext,
  path: Path,
): Entries<T> {
  const { values, zones } = context;
  const rows = new Map(Object.entries(table).map(([from, row]) => [from, Object.entries(row)]));
  const names = [...new Set([...rows].flatMap(([from, row]) => [from, ...row.map(([to]) => to)]))];
  // Unlike a pasted table, a map is written for its cluster, so another name is likely a mistake.
  for (const name of names)
    if (zones !== undefined && !Object.hasOwn(zones, name))
      values.warn(path, `${quoteInput(name)} is not in \`cluster.zones\`, so it is ignored`);
  for (const [zone, row] of rows)
    if (row.some(([to]) => to === zone))
      values.warn([...path, zone, zone], 'is ignored, because `latency` applies within a zone');
  return {
    names,
    has: (zone) => names.includes(zone),
    get(from, to) {
      const cell = rows.get(from)?.find(([name]) => name === to)?.[1];
      return cell === undefined ? undefined : kind.build(cell, context, [...path, from, to]);
    },
  };
}

/** Returns the round trips in ticks, or undefined after reporting a problem. */
function entriesOfText(
  pasted: string,
  values: ValueResolver,
  path: Path,
): Entries<number> | undefined {
  const { tickMicros } = values;
  const table =
    tickMicros === undefined
      ? 'is in milliseconds, which `tick: course` lacks; write a map of times in ticks'
      : splitTable(pasted);
  if (typeof table === 'string') {
    values.report(path, table);
    return undefined;
  }
  const { columns, rows } = table;
  const rowNames = rows.map(({ name }) => name);
  const indexOf = (zone: string, names: readonly string[], what: string) => {
    const isZone = (name: string) => isNameOf(zone, name);
    const index = names.findIndex(isZone);
    if (index !== names.findLastIndex(isZone)) values.report(path, `has two ${what} for ${zone}`);
    return index;
  };
  const names = [...rowNames, ...columns];
  return {
    names,
    has: (zone) => names.some((name) => isNameOf(zone, name)),
    get(from, to) {
      const row = rows[indexOf(from, rowNames, 'rows')];
      const cell = row?.cells[indexOf(to, columns, 'columns')] ?? '';
      if (EMPTY_CELL.test(cell)) return undefined;
      const ms = Number(MILLISECONDS.exec(cell)?.[1]);
      if (ms > 0) return (1000 * ms) / tickMicros!;
      const expected = 'expected milliseconds above 0, such as 69.4, or - for an empty cell';
      values.report(path, `has ${quoteInput(cell)} from ${from} to ${to}: ${expected}`);
      return NaN;
    },
  };
}

/** A zone's name has no spaces, so `east-us` and `eastus` both stand for "East US". */
function isNameOf(zone: string, name: string): boolean {
  const plain = (each: string) => each.toLowerCase().replaceAll(/[^a-z\d]/g, '');
  return plain(zone) === plain(name);
}
