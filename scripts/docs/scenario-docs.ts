/**
 * Entry point of `make schema`. Generates the scenario reference and the JSON Schema from the key
 * declarations, and updates the tables of the membership and results pages.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeMessages } from '../../src/node/node';
import { TOKENS_MAX } from '../../src/scenario/formats/yaml/document';
import { YAML_BYTES_MAX } from '../../src/scenario/formats/yaml/read';
import type { JsonSchema as Schema } from '../../src/scenario/schema/json-schema';
import { jsonSchema, publishedSchema } from '../../src/scenario/schema/schema';
import { withTables } from './protocol-docs';
import { withTypes } from './type-docs';

const BYTES = YAML_BYTES_MAX.toLocaleString('en');
const TOKENS = TOKENS_MAX.toLocaleString('en');

const KINDS = nodeMessages
  .kinds()
  .map(({ name }) => `\`${name}\``)
  .join(', ');

const HEAD = `# Scenario files

Most scenarios need only the keys of this example. Its first line enables completion and validation in editors.
\`make schema\` generates this page.

\`\`\`yaml
# yaml-language-server: $schema=../scenario.schema.json
name: a minority is cut off and heals
duration: 60s # virtual time
cluster:
  nodes: 5 # named n1 to n5
  replication: { n: 3, r: 2, w: 2 } # replicas per key, and read and write quorums
network:
  latency: 1ms..20ms # the seed picks a value in this range
  loss: 1%
workload:
  clients: 3 # named c1 to c3
  ratePerClient: 50/s
  keys: 20
faults: # --faults adds generated ones
  - { at: 10s, partition: { groups: [[n1, n2], [n3, n4, n5]], for: 15s } }
  - { at: 30s, crash: { nodes: n3, restartAfter: 5s } }
expect: # the run fails if a check does
  - viewsAgree
  - acknowledgedWritesSurvive
\`\`\`

## Syntax

- **Times** need a unit: \`100us\`, \`2.5ms\`, \`15s\`, \`5min\`, \`1h\` or \`7 ticks\`. A time must be a multiple of \`tick\`;
  default values are rounded up to the next multiple.
- **Rates** look like \`50/s\` or \`1/20ms\`, **sizes** like \`1400B\`, \`4KiB\` or \`1MB\`, and **percentages** like \`2.5%\`.
- **Ranges** such as \`1ms..20ms\` can replace any quantity or integer. A range is sampled once per run,
  independently of all others, and \`run\` reports the value. Ranges in a repeating step are sampled on
  each occurrence: \`{ every: 2s..20s, crash: { random: 1, restartAfter: 1s..120s } }\`.
- **Latencies** are a time, or a map with a \`distribution\`: \`constant\` (with \`delay\`), \`uniform\` (\`min\`, \`max\`),
  \`exponential\` (\`floor\`, \`mean\`) or \`tail\` (like \`uniform\`, but a \`slowShare\` of the messages takes up to \`slow\`).
- **Step ids** default to the action and trigger, as in \`crash at 12s\`; a second such step is \`crash at 12s (2)\`. Give
  duplicate steps an explicit \`id\`, so that reordering them does not change their random choices.
- **Strings** are never converted to numbers or booleans: \`007\`, \`1e3\` and \`yes\` are valid store keys.
- **Nodes** are written \`n3\`, \`3:0\` or \`3.0.0.0:0\`.
- **Message kinds** for \`link\` steps are ${KINDS}, plus those of a custom protocol.
- **Limits**: a scenario file can have up to ${BYTES} bytes, ${TOKENS} YAML tokens (about 8,000 fault steps)
  and about 30 levels of nesting.

Each scenario in \`testcases/twins/\` differs from its namesake in \`testcases/\` in one setting, so that a check fails.

In headings and tables, \`crash.wipe\` means the key \`wipe\` inside \`crash\`, and \`[]\` marks a list.
A *time* can be zero, whereas a *duration* is at
least one tick. A *count* is a nonnegative 32-bit integer. Booleans default to false unless stated otherwise.
Keys marked † need \`preset: production\`.
`;

/** Title of the section that documents the node selectors shared by all actions. */
const NODES = 'Nodes';
const NODES_INTRO =
  'Select nodes with `n3`, `[n1, n2]`, `random`, `introducers`, or a map with exactly one of the selectors below. The options of a fault action go in the same map as the selector: `crash: { nodes: n3, wipe: true }`.';
const ANOMALIES_HEAD =
  '## Anomaly switches\n\nThese keys exist only to demonstrate [anomalies](../guides/anomalies.md).\n';
const TOP_LEVEL = 'Top level';

/** Enumerations with more values than this are not listed in the value column. */
const ENUM_MAX = 4;

/** Maps whose keys are documented in another section. */
const DOCUMENTED_ELSEWHERE = [
  'expectFailure[]',
  'network.latency',
  'workload.announcements[]',
  'cluster.starts',
  'faults[].link.latency',
  'expect[].sometimes',
];

/** Maps nested in these get their own section. All others are listed in their parent's table. */
const SECTION_PARENTS = [TOP_LEVEL, 'cluster'];

/** The membership reference documents all other keys of this map. */
const MEMBERSHIP = 'cluster.membership';
const MEMBERSHIP_KEYS = ['protocol', 'preset', 'introducers'];
const MEMBERSHIP_LINK = 'See [Membership protocols](membership.md) for the protocol parameters.\n';

/** Checks and operation shares all take the same type of value, so their tables omit it. */
const CHECKS = 'expect[]';
const CHECK_OPTIONS = 'Some checks take options, as in `viewsAgree: { within: 10s }`:\n';
const MIX = 'workload.mix';
const NEEDS_PRESET = ' Needs `preset: production`.';

/** The terms that the introduction defines for common ranges. */
const RANGE_NAMES: Readonly<Record<string, string>> = {
  'time, at least 1 tick': 'duration',
  'time, 0 or more': 'time',
  'rate, positive': 'rate',
  '0% to 100%': 'percentage',
  '0 to 2147483647': 'count',
};

type Row = readonly [key: string, description: string, value: string, defaultValue: string];

/** Returns the text of the scenario reference page. */
export function scenarioDocs(schema: Schema): string {
  const link = mapIn(itemOf(schema.properties!['faults']!))!.properties!['link']!;
  const nodes = mapIn(mapIn(link)!.properties!['from']!)!;
  const selectors = Object.keys(nodes.properties!);
  const keysOf = (path: string, map: Schema) =>
    path === MEMBERSHIP
      ? MEMBERSHIP_KEYS
      : Object.keys(map.properties!).filter(
          (key) => !selectsNodes(map) || !selectors.includes(key),
        );
  const rowsOf = (path: string, map: Schema, prefix = ''): Row[] =>
    keysOf(path, map).flatMap((key) => {
      const child = childOf(path, map, key);
      if (child && hasSection(path, child.path)) {
        return isOnlyMap(child.field) ? [] : [keyRow(map, key)];
      }
      const nested = child ? rowsOf(child.path, child.map, `${prefix}${child.segment}.`) : [];
      return [keyRow(map, key, prefix), ...nested];
    });
  const anomalies: Row[] = [];
  const ordinaryRowsOf = (path: string, map: Schema) =>
    rowsOf(path, map).filter(([key, ...cells]) => {
      const isAnomaly = cells[0].includes('causes anomaly');
      if (isAnomaly) anomalies.push([`\`${path}.${key.slice(1)}`, ...cells]);
      return !isAnomaly;
    });
  const sectionsOf = (path: string, map: Schema, intro: readonly string[] = []): string[] => [
    `## ${path}\n`,
    ...intro,
    ...(path === MEMBERSHIP ? [MEMBERSHIP_LINK] : []),
    ...tablesOf(path, ordinaryRowsOf(path, map)),
    ...keysOf(path, map).flatMap((key) => {
      const child = childOf(path, map, key);
      if (!child || !hasSection(path, child.path)) return [];
      return sectionsOf(
        child.path,
        child.map,
        isOnlyMap(child.field) ? [introOf(child.field)] : [],
      );
    }),
  ];
  return [
    HEAD,
    ...sectionsOf(TOP_LEVEL, schema),
    `## ${NODES}\n\n${NODES_INTRO}\n`,
    tableOf(selectors.map((key) => keyRow(nodes, key))),
    ANOMALIES_HEAD,
    tableOf(anomalies),
  ].join('\n');
}

function hasSection(parent: string, path: string): boolean {
  return SECTION_PARENTS.includes(parent) || path === MIX;
}

/** Such a key has no shorthand form, so its section can replace its row. */
function isOnlyMap(field: Schema): boolean {
  return itemOf(field).properties !== undefined;
}

function introOf({ 'x-is': description = '', 'x-default': value }: Schema): string {
  return value === undefined ? `${description}\n` : `${description} Default: ${value}.\n`;
}

/** Returns the map nested under a key, unless there is none or another section documents it. */
function childOf(
  parent: string,
  { properties }: Schema,
  key: string,
): { path: string; segment: string; field: Schema; map: Schema } | undefined {
  const field = properties![key]!;
  const map = mapIn(itemOf(field));
  const segment = field.type === 'array' ? `${key}[]` : key;
  const path = parent === TOP_LEVEL ? segment : `${parent}.${segment}`;
  return map && !DOCUMENTED_ELSEWHERE.includes(path) ? { path, segment, field, map } : undefined;
}

function selectsNodes(schema: Schema): boolean {
  return mapIn(schema)?.properties?.['noReplicaOf'] !== undefined;
}

function itemOf(schema: Schema): Schema {
  return schema.items ?? schema;
}

/** Returns the schema itself if it is a map, or else its first alternative that is one. */
function mapIn(schema: Schema): Schema | undefined {
  if (schema.properties !== undefined) return schema;
  return schema.anyOf?.map(mapIn).find((found) => found !== undefined);
}

function keyRow({ properties, required = [] }: Schema, key: string, prefix = ''): Row {
  const field = properties![key]!;
  const defaultValue = field['x-default'] ?? (required.includes(key) ? 'required' : '');
  const description = field['x-is'] ?? '';
  return [
    `\`${prefix}${key}\`${description.includes(NEEDS_PRESET) ? '†' : ''}`,
    description.replace(NEEDS_PRESET, ''),
    valueOf(field),
    defaultValue === 'false' ? '' : defaultValue,
  ];
}

function tablesOf(path: string, rows: readonly Row[]): string[] {
  const descriptionsOf = (some: readonly Row[]) =>
    formatTable(
      ['Key', 'Description'],
      some.map((cells) => cells.slice(0, 2)),
    );
  if (rows.length === 0) return [];
  if (path === MIX) return [descriptionsOf(rows)];
  if (path !== CHECKS) return [tableOf(rows)];
  const options = rows.filter(([key]) => key.includes('.'));
  const checks = rows.filter((cells) => !options.includes(cells));
  return [descriptionsOf(checks), CHECK_OPTIONS, tableOf(options)];
}

/** Gives the defaults their own column only if most keys have one. */
function tableOf(rows: readonly Row[]): string {
  const isDefault = (text: string) => text !== '' && text !== 'required';
  if (2 * rows.filter(([, , , text]) => isDefault(text)).length > rows.length) {
    return formatTable(['Key', 'Description', 'Value', 'Default'], rows);
  }
  return formatTable(
    ['Key', 'Description', 'Value'],
    rows.map(([key, description, value, text]) => {
      const note = isDefault(text) ? `default: ${text}` : text;
      return [key, description, note === '' ? value : `${value}; ${note}`];
    }),
  );
}

/** Keys that are documented identically share the row of the first one. */
function formatTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const keysByText = new Map<string, string[]>();
  for (const [key = '', ...cells] of rows) {
    const text = cells.join(' | ');
    keysByText.set(text, [...(keysByText.get(text) ?? []), key]);
  }
  const body = [...keysByText].map(([text, keys]) => row([keys.join(', '), text]));
  return [row(head), `|${'---|'.repeat(head.length)}`, ...body, ''].join('\n');
}

function row(cells: readonly string[]): string {
  return `| ${cells.join(' | ')} |`;
}

/** Summarizes the accepted values for the value column. */
function valueOf(schema: Schema): string {
  if (selectsNodes(schema)) return `[nodes](#${NODES.toLowerCase()})`;
  if (schema.anyOf !== undefined) return [...new Set(schema.anyOf.map(valueOf))].join(', or ');
  if (schema.enum !== undefined && schema.enum.length > ENUM_MAX) return 'name';
  if (schema.enum !== undefined) return schema.enum.map((word) => `\`${word}\``).join(', ');
  if (schema.items !== undefined) return `list (${valueOf(schema.items)})`;
  if (schema.type === 'object') return 'map';
  if (schema.type === 'boolean') return 'boolean';
  const unit = schema['x-unit'];
  if (unit === 'node') return unit;
  const parts = [unit === '%' ? undefined : unit, schema['x-range']];
  const text = parts.filter((part) => part !== undefined).join(', ');
  return text === '' ? 'string' : (RANGE_NAMES[text] ?? text);
}

if (require.main === module) {
  const top = join(__dirname, '..');
  writeFileSync(join(top, 'scenario.schema.json'), JSON.stringify(publishedSchema(), null, 2));
  const reference = join(top, 'docs', 'reference');
  writeFileSync(join(reference, 'scenarios.md'), scenarioDocs(jsonSchema()));
  const membership = join(reference, 'membership.md');
  writeFileSync(membership, withTables(readFileSync(membership, 'utf8')));
  const results = join(reference, 'results.md');
  writeFileSync(results, withTypes(readFileSync(results, 'utf8'), top));
}
