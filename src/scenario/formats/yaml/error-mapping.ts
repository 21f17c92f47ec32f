import type { InputError } from '../../../common/input-error';
import { fileKeyOf } from '../../../membership/core/parameter-values';
import type { Path, Problem } from '../../schema/core/tree';

/**
 * Maps top-level option names in validation errors to the corresponding key paths in a scenario
 * file.
 */
const SECTION_PATHS: Readonly<Record<string, Path>> = {
  network: ['network'],
  disk: ['disk'],
  workload: ['workload'],
  apps: ['apps'],
  faults: ['faults'],
  schedule: ['schedule'],
  expect: ['expect'],
  expectFailure: ['expectFailure'],
  durationTicks: ['duration'],
  store: ['cluster', 'replication'],
  nodeOrder: ['cluster', 'order'],
};
const CLUSTER_FIELDS = [
  'preset',
  'nodes',
  'start',
  'starts',
  'later',
  'zones',
  'membership',
  'parameters',
  'ring',
  'coordinator',
  'storage',
  'redis',
  'cpu',
  'knobs',
];

/**
 * Maps `Scenario` field names to scenario file keys, for names that differ by more than the `Ticks`
 * suffix.
 */
const FILE_KEYS: Readonly<Record<string, string>> = {
  replicas: 'n',
  readQuorum: 'r',
  writeQuorum: 'w',
  operationTimeoutTicks: 'timeout',
  graceTicks: 'tombstoneGrace',
  retentionTicks: 'tombstoneRetention',
  maxMessageBytes: 'maxMessageSize',
  delay: 'latency',
  zoneDelay: 'zoneLatency',
  batchTicks: 'batchTime',
};

/** Maps an error about a field of a `Scenario` to the corresponding key of a scenario file. */
export function toFileProblem({ location, problem, message }: InputError): Problem {
  const path = toFilePath(location.path);
  if (path === undefined) return { path: [], text: message };
  const { detail } = location;
  return { path, text: detail === '' ? problem : `${detail}: ${problem}` };
}

function toFilePath([root, ...inner]: Path): Path | undefined {
  const section = String(root);
  const path =
    SECTION_PATHS[section] ?? (CLUSTER_FIELDS.includes(section) ? ['cluster', section] : undefined);
  const keys = inner.map((key) =>
    typeof key === 'number' ? key : (FILE_KEYS[key] ?? fileKeyOf(key)),
  );
  // A file has the clients' options directly under `workload`.
  if (section === 'workload' && keys[0] === 'clients' && keys.length > 1) keys.shift();
  return path && [...path, ...keys];
}
