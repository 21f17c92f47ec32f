/** Generates `docs/guides/anomalies.md` by running the scenarios in `testcases/anomalies`. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { runToEnd } from '../../src/run/run-to-end';
import { Expectations } from '../../src/analysis/checks/expectations';
import type { Verdict } from '../../src/history/verdict';
import type { Scenario } from '../../src/scenario/model/scenario';
import { readYaml } from '../../src/scenario/formats/yaml/read';
import { anomaliesIn, type Anomaly } from './anomaly-files';
import { RunDiagram } from './run-diagram';

const SEED = '1';

const INTRODUCTION = `# Anomalies

This catalog shows the classic failures of Dynamo-style stores and gossip membership. Each entry is a pair of
scenarios that differ in one setting. The \`.fault.yaml\` scenario fails its check with every seed,
and the \`.cure.yaml\` scenario passes:

\`\`\`sh
./Application explain testcases/anomalies/S01-stale-read.fault.yaml
./Application run testcases/anomalies/S01-stale-read.cure.yaml --seeds 100
\`\`\`

Each entry names the [check](../reference/scenarios.md#expect) that fails and the setting that fixes it. Settings are
under \`cluster\` in the scenario file, except for \`workload\`. N is the number of replicas per key, and R and W are
the read and write quorums; the [glossary](../glossary.md) defines the other terms.

Each diagram follows one key, with a column for each node (n1) or client (c1). The column is blank while the node is
down. Most keys start with the value \`v0\`, whose write is omitted, and similar events within 20 ms share a row.
\`make docs\` generates the diagrams with seed ${SEED}.

| Mark | Meaning |
| --- | --- |
| \`update v1\`, \`=ok v1\` | The node starts to coordinate a write, or returns its outcome |
| \`read v1\` | The node returns the result of a read |
| \`=unknown\` | The write ends without a quorum, but may still take effect |
| \`v1.6\` | A generated value, written by client 1 in its request 6 |
| \`has v1\`, \`has none\` | The replica's value after a request, or the lack of one |
| \`has v1 (2)\` | The second version with that value, as after a retry |
| \`rejects\` | The replica rejects a write |
| \`purge\` | The replica discards the key's tombstone |
| \`hand off\` | The node drops a key that it no longer owns |
| \`copy v1\`, \`hint v1\` | The node stores a value copied from another replica, or a hint for another replica |
| \`cache v1\`, \`hit v1\` | The client caches a value, or returns it from its cache |
| \`ring 2\` | The node switches to version (epoch) 2 of the ring |
| \`/3\`, \`!3\` | A message to n3 is blocked by a cut link (\`/\`), or dropped for another reason (\`!\`) |
| \`..\` | Further events are omitted |
`;

/** Returns the Markdown text of the anomalies guide. */
export function anomalyDocs(anomalies: readonly Anomaly[]): string {
  return [INTRODUCTION, ...anomalies.map(formatSection)].join('\n');
}

function formatSection({ name, fault, cure }: Anomaly): string {
  const scenario = parseScenario(fault);
  const verdict = runAndCheck(scenario);
  if (verdict.verdict !== 'fail' || runAndCheck(parseScenario(cure)).verdict !== 'pass') {
    throw new Error(`${name}: the fault scenario must fail and the cure scenario must pass`);
  }
  const diagram = new RunDiagram(verdict.evidence, scenario.tickMicros);
  runToEnd(scenario, SEED, [diagram]);
  const { path, values } = changedSetting(fault, cure);
  const [id] = name.split('-');
  // The first comment line of a cure only names the fault scenario.
  const [, ...fix] = headerComment(cure);
  return [
    `## ${id}: ${scenario.name.replace(/^./, (letter) => letter.toUpperCase())}`,
    '',
    ...headerComment(fault),
    '',
    `\`testcases/anomalies/${name}.fault.yaml\` fails \`${verdict.check}\`:`,
    '',
    '```text',
    ...(diagram.lines() ?? verdict.reason.replace(/(\\u0000){2,}/, '$1...').split('; ', 1)),
    '```',
    '',
    `**Fix:** change \`${path}\` from \`${values[0]}\` to \`${values[1]}\`.`,
    ...fix,
    '',
  ].join('\n');
}

/** Runs a scenario and returns the result of its first check. */
function runAndCheck(scenario: Scenario): Verdict {
  const expectations = new Expectations(scenario);
  const run = runToEnd(scenario, SEED, expectations.sinks);
  return expectations.finish(run)[0]!.verdict;
}

function parseScenario(text: string): Scenario {
  return readYaml('anomaly.yaml', new TextEncoder().encode(text)).scenarioFor(SEED);
}

/** Returns the lines of a scenario's opening comment, without the schema directive. */
function headerComment(text: string): string[] {
  const lines = text.split('\n').slice(1);
  const end = lines.findIndex((line) => !line.startsWith('#'));
  return lines.slice(0, end).map((line) => line.slice(2));
}

/** Returns the `cluster` or `workload` setting in which two scenario files differ, with both values. */
function changedSetting(fault: string, cure: string): { path: string; values: string[] } {
  const settingsOf = (text: string) => {
    const { cluster, workload } = parse(text) as Record<string, object>;
    return { ...cluster, workload };
  };
  const { path, values } = differences(settingsOf(fault), settingsOf(cure), [])[0]!;
  return {
    path: path.join('.'),
    values: values.map((value) => JSON.stringify(value).replaceAll('"', '').replaceAll(',', ', ')),
  };
}

function differences(a: unknown, b: unknown, path: readonly string[]): Difference[] {
  if (JSON.stringify(a) === JSON.stringify(b)) return [];
  const isMap = (value: unknown) => typeof value === 'object' && !Array.isArray(value);
  if (!isMap(a) || !isMap(b)) return [{ path, values: [a, b] }];
  return Object.keys(a as object).flatMap((key) => {
    const part = (value: unknown) => (value as Record<string, unknown>)[key];
    return differences(part(a), part(b), [...path, key]);
  });
}

interface Difference {
  readonly path: readonly string[];
  readonly values: readonly [unknown, unknown];
}

if (require.main === module) {
  const root = join(__dirname, '..');
  const anomalies = anomaliesIn(join(root, 'testcases', 'anomalies'));
  writeFileSync(join(root, 'docs', 'guides', 'anomalies.md'), anomalyDocs(anomalies));
}
