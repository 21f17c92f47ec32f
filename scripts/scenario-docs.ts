/**
 * Entry point of `make schema`. Generates the scenario reference, the JSON Schema, the input types
 * and the validators from the key declarations, and updates the tables of the protocol and result
 * pages.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeMessages } from '../src/node/node';
import { TOKENS_MAX } from '../src/scenario/formats/yaml/document';
import { YAML_BYTES_MAX } from '../src/scenario/formats/yaml/read';
import { jsonSchema, type JsonSchema as Schema } from '../src/scenario/schema/schema';
import { withTables } from './protocol-docs';
import { withTypes } from './type-docs';
import { validatorsSource, inputTypesSource } from './scenario-types';

const BYTES = YAML_BYTES_MAX.toLocaleString('en');
const WORDS = TOKENS_MAX.toLocaleString('en');

const KINDS = nodeMessages
  .kinds()
  .map(({ name }) => `\`${name}\``)
  .join(', ');

const HEAD = `# Scenario files

A scenario file describes a cluster, its workload, the faults to inject and the checks to run. The first line of this
example enables completion and validation in editors. \`make schema\` generates this page.

\`\`\`yaml
# yaml-language-server: $schema=../scenario.schema.json
name: a minority is cut off and heals
duration: 60s
cluster: { nodes: 5, replication: { n: 3, r: 2, w: 2 } }
# A range is sampled once per run. To vary latency per message, use a distribution:
# latency: { distribution: uniform, min: 1ms, max: 20ms }
network: { latency: 1ms..20ms, loss: 1% }
workload: { clients: 3, ratePerClient: 50/s, keys: 20 }
faults:
  - { at: 10s, partition: { groups: [[n1, n2], [n3, n4, n5]], for: 15s } }
  - { at: 12s, crash: { replica: primary, of: "user:7", restartAfter: 20s } }
expect:
  - viewsAgree: { within: 10s }
  - acknowledgedWritesSurvive
\`\`\`

\`\`\`sh
./Application validate testcases/minority.yaml
./Application run testcases/minority.yaml --seed 7
./Application run testcases/minority.yaml --seeds 1..3
./Application init my-scenario
\`\`\`

\`validate\` reports every error in a file without running it. \`init\` writes a commented scenario and a jest test.
See [commands.md](commands.md#run) for the exit codes of \`run\`.

## Syntax

- **Times** need a unit: \`100us\`, \`2.5ms\`, \`15s\`, \`5min\`, \`1h\` or \`7 ticks\`. They must be a multiple of \`tick\`;
  defaults are rounded up.
- **Rates** look like \`50/s\` or \`1/20ms\`, **sizes** like \`1400B\`, \`4KiB\` or \`1MB\`, and **percentages** like \`2.5%\`.
- **Ranges** such as \`1ms..20ms\` can replace any quantity or integer. The seed samples a setting once per run, and \`run\`
  reports the value (\`drawn\` in JSON). Ranges in a repeating step are sampled on each occurrence:
  \`{ every: 2s..20s, crash: { random: 1, restartAfter: 1s..120s } }\`.
- **Random streams** are named after their key, step, operation or check, so adding to a file changes no other sample.
- **Step ids** default to the action and trigger: \`crash at 12s\`, then \`crash at 12s (2)\`. Give such duplicates an \`id\`
  to keep their samples independent of their order.
- **Strings** are never converted: \`007\`, \`1e3\` and \`yes\` are valid store keys.
- **Nodes** are written \`n3\`, \`3:0\` or \`3.0.0.0:0\`.
- **Message kinds** for \`link\` steps are ${KINDS}, plus those of a custom protocol.
- **Limits**: ${BYTES} bytes, ${WORDS} YAML tokens (about 8,000 fault steps) and about 30 levels of nesting.

## Behavior

**Ring ownership.** Under the \`operator\` policy, strict quorums (\`r + w > n\`) always intersect. Under \`auto\`, a read
can miss an acknowledged write while views differ. \`addOwner\` and \`removeOwner\` need a majority of the owners, so the
minority side of a partition applies its commands after the partition heals. Changes run one at a time. A joining node
that stays down for 150 times \`offerRetry\` (30 s) is removed, with a \`moveRefused\` event, so that the next change can
start. \`./Application ring\` prints a ring.

**Retries.** By default, each attempt of a write gets a new version. If the first attempt succeeds and a retry reaches
fewer than \`w\` replicas, the retry can later overwrite writes acknowledged in between. \`workload.stamp: client\`
prevents this; see \`testcases/retries.yaml\`.

**Negative tests.** Each scenario in \`testcases/twins/\` breaks one setting of the same-named scenario in \`testcases/\`.
Its \`expectFailure\` names the check that then fails on every seed.
`;

/** Title of the section that documents the node selectors shared by all actions. */
const NODES = 'Nodes';
const NODES_IS =
  'Select nodes with `n3`, `[n1, n2]`, `random`, `introducers`, or a map with exactly one of these selectors. Put the options of an action in the same map: `crash: { nodes: n3, wipe: true }`.';
const TOP_LEVEL = 'Top level';

/** Enumerations with more values than this are not listed in the value column. */
const ENUM_MAX = 4;

/** Returns the text of the scenario reference page. */
export function scenarioDocs(schema: Schema): string {
  const link = mapIn(itemOf(schema.properties!['faults']!))!.properties!['link']!;
  const nodes = mapIn(mapIn(link)!.properties!['from']!)!;
  const selectors = Object.keys(nodes.properties!);
  const text: string[] = [HEAD];
  const describe = (path: string, map: Schema) => {
    const { properties = {}, required = [] } = map;
    const keys = Object.keys(properties).filter(
      (key) => !selectsNodes(map) || !selectors.includes(key),
    );
    if (keys.length === 0) return;
    text.push(`## ${path}\n`, tableOf(keys, properties, required));
    for (const key of keys) {
      const field = properties[key]!;
      const inner = mapIn(itemOf(field));
      const segment = field.type === 'array' ? `${key}[]` : key;
      const name = path === TOP_LEVEL ? segment : `${path}.${segment}`;
      if (inner !== undefined && !DOCUMENTED_ELSEWHERE.includes(name)) describe(name, inner);
    }
  };
  describe(TOP_LEVEL, schema);
  text.push(`## ${NODES}\n\n${NODES_IS}\n`, tableOf(selectors, nodes.properties!, []));
  return text.join('\n');
}

/** Maps that have the same keys as an earlier section. */
const DOCUMENTED_ELSEWHERE = ['expectFailure[]', 'faults[].link.latency'];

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

function tableOf(
  keys: readonly string[],
  properties: Readonly<Record<string, Schema>>,
  required: readonly string[],
): string {
  const rows = keys.map((key) => {
    const field = properties[key]!;
    const given = field['x-default'] ?? (required.includes(key) ? 'required' : '');
    return row([`\`${key}\``, field['x-is'] ?? '', valueOf(field), given]);
  });
  return [
    row(['Key', 'Description', 'Value', 'Default']),
    row(['-', '-', '-', '-']),
    ...rows,
    '',
  ].join('\n');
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
  if (schema.properties !== undefined) return 'map';
  if (schema.type === 'boolean') return 'boolean';
  const range = schema['x-range'];
  const unit = schema['x-unit'];
  if (unit === 'node') return unit;
  if (unit === undefined && range === undefined) return 'string';
  if (unit === undefined) return range!;
  return range === undefined || unit === '%' ? (range ?? unit) : `${unit}, ${range}`;
}

if (require.main === module) {
  const schema = jsonSchema();
  const top = join(__dirname, '..');
  writeFileSync(join(top, 'scenario.schema.json'), JSON.stringify(schema, null, 2));
  writeFileSync(join(top, 'docs', 'scenarios.md'), scenarioDocs(schema));
  writeFileSync(join(top, 'src', 'scenario', 'generated', 'input-types.ts'), inputTypesSource());
  writeFileSync(join(top, 'src', 'scenario', 'generated', 'validators.ts'), validatorsSource());
  const protocols = join(top, 'docs', 'protocols.md');
  writeFileSync(protocols, withTables(readFileSync(protocols, 'utf8')));
  const results = join(top, 'docs', 'results.md');
  writeFileSync(results, withTypes(readFileSync(results, 'utf8'), top));
}
