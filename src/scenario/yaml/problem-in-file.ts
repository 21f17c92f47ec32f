import type { InputError } from '../input-error';
import { fileWord } from '../membership';
import type { Path, Problem } from './tree';

/** The file path of each top-level field that validation errors can name. */
const PARTS: Readonly<Record<string, Path>> = {
  network: ['network'],
  disk: ['disk'],
  workload: ['workload'],
  faults: ['faults'],
  expect: ['expect'],
  expectFailure: ['expectFailure'],
  durationTicks: ['duration'],
  store: ['cluster', 'replication'],
  nodeOrder: ['cluster', 'order'],
};
const OF_THE_CLUSTER = [
  'preset',
  'nodes',
  'start',
  'starts',
  'later',
  'membership',
  'ring',
  'coordinator',
  'storage',
];

/** File keys that differ from their `Scenario` field by more than the `Ticks` suffix. */
const WORDS: Readonly<Record<string, string>> = {
  replicas: 'n',
  readQuorum: 'r',
  writeQuorum: 'w',
  operationTimeoutTicks: 'timeout',
  graceTicks: 'tombstoneGrace',
  maxMessageBytes: 'maxMessageSize',
  delay: 'latency',
  batchTicks: 'batchTime',
};

/** Maps an error about a field of a `Scenario` to the corresponding key of a scenario file. */
export function problemInFile({ location, problem, message }: InputError): Problem {
  const [root, ...inner] = location.path;
  const section = String(root);
  const path =
    PARTS[section] ?? (OF_THE_CLUSTER.includes(section) ? ['cluster', section] : undefined);
  if (path === undefined) return { path: [], text: message };
  const keys = inner.map((key) => (typeof key === 'number' ? key : (WORDS[key] ?? fileWord(key))));
  const { detail } = location;
  return { path: [...path, ...keys], text: detail === '' ? problem : `${detail}: ${problem}` };
}
