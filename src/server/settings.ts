/** The settings of a real cluster: those of scenario files under `cluster`, with defaults that keep what is acknowledged. */

import { PROTOCOLS } from '../node/membership/protocols';
import { InputErrors } from '../scenario/input-error';
import type { Scenario } from '../scenario/scenario';
import { textOf } from '../scenario/text-encoding';
import { type Problem, YamlDocument } from '../scenario/yaml/document';
import { merged } from '../scenario/yaml/preset';
import { YAML_BYTES_MAX } from '../scenario/yaml/read';
import { readTree, refusal } from '../scenario/yaml/read-tree';
import { pathText } from '../scenario/yaml/values';
import { defaultMaxMemory } from './memory-limit';
import { simulatedOnly } from './simulated-only';

/** A tick is a millisecond. How many nodes there are is not known; it only has to be enough for every `n`. */
const DEFAULTS = '{ duration: 1s, cluster: { nodes: 1000, preset: production } }';

export type ClusterSettings = Scenario['cluster'];

export function defaultSettings(): ClusterSettings {
  return readSettings('settings', new Uint8Array());
}

/**
 * Lays what a file has under `cluster` over the defaults.
 * @throws InputErrors, `file:line:column: path: what is wrong`, a line each
 */
export function readSettings(file: string, bytes: Uint8Array): ClusterSettings {
  if (bytes.length > YAML_BYTES_MAX) {
    throw new InputErrors([`${file}:1:1: larger than ${YAML_BYTES_MAX} bytes: no settings`]);
  }
  const yaml = new YamlDocument(textOf(file, bytes));
  const linesOf = (problems: readonly Problem[]) =>
    problems.map((problem) => {
      const place = `${file}:${yaml.lineAndColumn(yaml.offsetOfProblem(problem))}`;
      const path = pathText(problem.path);
      return `${place}: ${path === '' ? '' : `${path}: `}${problem.text}`;
    });
  const source = { place: file, name: '', protocols: PROTOCOLS, linesOf };
  const problems = [...yaml.problems, ...simulatedOnly(yaml.tree)];
  if (problems.length > 0) throw refusal(source, problems);
  const tree = merged(new YamlDocument(DEFAULTS).tree, yaml.tree);
  const { scenarioFor, drawnFor } = readTree({ ...source, tree, problems });
  const ranges = drawnFor('1').map(({ path }) => ({
    path,
    text: 'is one value here; simulations draw from ranges',
  }));
  if (ranges.length > 0) throw refusal(source, ranges);
  const { cluster } = scenarioFor('1');
  return { ...cluster, store: { maxMemoryBytes: defaultMaxMemory(), ...cluster.store! } };
}
