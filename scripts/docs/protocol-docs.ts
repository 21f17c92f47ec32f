/** Generates the tables of `docs/reference/membership.md` from the parameter declarations. */

import type { Parameter } from '../../src/membership/core/parameters';
import { type AnyProtocol, PROTOCOLS } from '../../src/membership/protocols';
import { fileKeyOf } from '../../src/membership/core/parameter-values';
import { withConditions } from '../../src/scenario/schema/conditions';

/**
 * Matches a generated table, between `<!-- parameters of phi -->` and `<!-- end -->`. Protocols with
 * the same parameters can share a table: `<!-- parameters of swim and lifeguard -->`.
 */
const GENERATED = /(<!-- parameters of ([\w ]+) -->\n)[^]*?(<!-- end -->)/g;

/** A table column that lists one set of default values. */
interface Column {
  readonly title: string;
  readonly format: (parameter: string) => string;
}

/** Returns the document with its parameter tables regenerated. */
export function withTables(document: string): string {
  return document.replace(GENERATED, (_, begin: string, names: string, end: string) => {
    return `${begin}\n${tableOf(names.split(' and '))}\n${end}`;
  });
}

function tableOf(names: readonly string[]): string {
  const columns = names.flatMap((name) => columnsOf(names.length > 1 ? name : 'Default', name));
  const { parameters } = PROTOCOLS.get(names[0]!)!;
  const rows = Object.entries<Parameter>(parameters).map(([parameter, declared]) => [
    `\`${fileKeyOf(parameter)}\``,
    withConditions(declared.what, `cluster.membership.${fileKeyOf(parameter)}`),
    rangeOf(declared),
    ...columns.map(({ format }) => format(parameter)),
  ]);
  const head = ['Parameter', 'Description', 'Value', ...columns.map(({ title }) => title)];
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |\n`;
  return [line(head), `|${'---|'.repeat(head.length)}\n`, ...rows.map(line)].join('');
}

/** Returns a column for the defaults, which equal the first preset, and one for each other preset. */
function columnsOf(title: string, name: string): Column[] {
  const { parameters, presets = {} } = PROTOCOLS.get(name)!;
  const declared = new Map(Object.entries<Parameter>(parameters));
  const [, ...others] = distinctPresets(presets);
  return [
    { title, format: (parameter) => String(declared.get(parameter)!.default) },
    ...others.map((preset) => ({
      title: preset,
      format: (parameter: string) =>
        presetValue(presets[preset]!, parameter, declared.get(parameter)!),
    })),
  ];
}

/** Omits presets that differ from an earlier one in at most one value; the page describes those. */
function distinctPresets(presets: NonNullable<AnyProtocol['presets']>): string[] {
  const found: string[] = [];
  for (const [name, preset] of Object.entries<object>(presets)) {
    const isSimilar = (other: string) => {
      const values = Object.entries(presets[other]!);
      return values.filter(([key, value]) => value !== valueAt(preset, key)).length < 2;
    };
    if (!found.some(isSimilar)) found.push(name);
  }
  return found;
}

function valueAt(preset: object, parameter: string): unknown {
  return (preset as Readonly<Record<string, unknown>>)[parameter];
}

function rangeOf(declared: Parameter): string {
  switch (declared.kind) {
    case 'time':
      return declared.min === 0 ? 'time, or 0' : 'time';
    case 'count':
    case 'number':
      return `${declared.min} to ${declared.max}`;
    case 'flag':
      return 'boolean';
    case 'word': {
      const words = declared.words.map((word) => `\`${word}\``).join(', ');
      return declared.countMax === undefined ? words : `${words}, or 1 to ${declared.countMax}`;
    }
  }
}

/** Formats a value of a preset. Presets give times in milliseconds. */
function presetValue(preset: object, parameter: string, declared: Parameter): string {
  const value = valueAt(preset, parameter);
  return declared.kind === 'time' ? `${String(value)}ms` : String(value);
}
