import type { FaultStep } from '../../../src/scenario/model/fault-plan';
import { cluster } from '../../../src/api/cluster';
import { LOG_DEFAULTS } from '../../../src/hash-table/storage/storage-options';
import { InputError } from '../../../src/common/input-error';
import { scenarioValidatorWith } from '../../../src/scenario/validate/saved-scenario';
import type { StorageInput } from '../../../src/scenario/builder/storage';
import { toYaml } from '../../../src/scenario/formats/yaml/write';
import { scenarioOf } from '../../support/yaml-files';
import { PROTOCOLS } from '../../../src/membership/protocols';
import { clusterInTicks } from '../../support/cluster-in-ticks';

const FILE = 'duration: 60s\ncluster: { nodes: 5, replication: {}, storage: STORAGE }\n';
const file = (storage: string, rest = '') => scenarioOf(FILE.replace('STORAGE', storage) + rest);

test('`storage` is omitted by default, which means memory', () => {
  expect(clusterInTicks({ nodes: 3, store: true }).cluster.storage).toBeUndefined();
  expect(file('{ kind: memory }').cluster.storage).toEqual({ kind: 'memory' });
});

test.each([
  ['{ kind: log }', { kind: 'log' }, LOG_DEFAULTS],
  [
    '{ kind: log, fsync: never, checksum: false, snapshotEvery: 7, renameBeforeTruncate: false }',
    { kind: 'log', fsync: 'never', checksum: false, snapshotEvery: 7, renameBeforeTruncate: false },
    {
      ...LOG_DEFAULTS,
      fsync: 'never',
      checksum: false,
      snapshotEvery: 7,
      renameBeforeTruncate: false,
    },
  ],
  [
    '{ kind: log, fsync: batch, batchTime: 20ms, batchRecords: 8 }',
    { kind: 'log', fsync: 'batch', batchTicks: 20, batchRecords: 8 },
    { ...LOG_DEFAULTS, fsync: 'batch', batchTicks: 20, batchRecords: 8 },
  ],
] as const)('%s is the same in files and in code', (text, given: StorageInput, expected) => {
  const read = file(text);
  expect(read.cluster.storage).toEqual(expected);
  const built = clusterInTicks({
    nodes: 5,
    store: { operationTimeoutTicks: 500, clock: 'wall' },
    storage: given,
  });
  expect(built.cluster.storage).toEqual(expected);
  for (const scenario of [read, { ...built, tickMicros: 1000 }]) {
    expect(scenarioOf(toYaml(scenario), 'another')).toEqual(scenario);
    expect(() => {
      scenarioValidatorWith(PROTOCOLS)(JSON.parse(JSON.stringify(scenario)), 'scenario');
    }).not.toThrow();
  }
});

test('the batch time defaults to 10 ms, or 2 ticks with `tick: course`', () => {
  const storage = '{ kind: log, fsync: batch }';
  expect(file(storage).cluster.storage).toMatchObject({ batchTicks: 10, batchRecords: 100 });
  const course = FILE.replace('60s', '60 ticks').replace('STORAGE', storage);
  expect(scenarioOf(`tick: course\n${course}`).cluster.storage).toMatchObject({ batchTicks: 2 });
});

test('storage options and faults are the same in code as in YAML', () => {
  const fluent = cluster({
    name: 'x',
    nodes: 5,
    duration: '60s',
    replication: {},
    storage: { kind: 'log', fsync: 'batch', batchTime: '20ms' },
    disk: { latency: '1ms', fsync: '9ms' },
  })
    .at('5s')
    .crash({ nodes: 'n3', restartAfter: '1s', unsynced: 'torn' })
    .at('9s')
    .disk({ nodes: 'n2', rot: 'log', bytes: [3, 8] });
  const steps = `disk: { latency: 1ms, fsync: 9ms }
faults:
  - { at: 5s, crash: { nodes: n3, restartAfter: 1s, unsynced: torn } }
  - { at: 9s, disk: { nodes: n2, rot: log, bytes: [3, 8] } }
`;
  const read = file('{ kind: log, fsync: batch, batchTime: 20ms }', steps);
  expect({ ...fluent }).toEqual({ ...read, name: 'x' });
  expect(read).toMatchObject({ disk: { latencyTicks: 1, fsyncTicks: 9 } });
  expect(read.faults).toEqual([
    expect.objectContaining({ crash: { nodes: [3] }, restartAfter: 1000, unsynced: 'torn' }),
    expect.objectContaining({ disk: { nodes: [2] }, rot: 'log', bytes: [3, 8] }),
  ]);
  expect(scenarioOf(toYaml(read), 'another')).toEqual(read);
  expect(() => {
    scenarioValidatorWith(PROTOCOLS)(JSON.parse(JSON.stringify(read)), 'scenario');
  }).not.toThrow();
});

test.each([
  [{ kind: 'logg' }, 'storage.kind: cannot be "logg": expected memory, log or lsm'],
  [
    { kind: 'log', fsync: 'often' },
    'storage.fsync: cannot be "often": expected always, batch or never',
  ],
  [{ kind: 'log', batchTicks: 3 }, "storage.batchTicks: applies only with fsync: 'batch'"],
  [
    { kind: 'log', fsync: 'never', batchRecords: 3 },
    "storage.batchRecords: applies only with fsync: 'batch'",
  ],
  [{ kind: 'log', fsync: 'batch', batchTicks: 0 }, 'storage.batchTicks: cannot be 0'],
  [{ kind: 'log', fsync: 'batch', batchRecords: 0 }, 'storage.batchRecords: cannot be 0'],
  [{ kind: 'log', checksum: 'no' }, 'storage.checksum: cannot be "no": expected true or false'],
  [
    { kind: 'log', renameBeforeTruncate: 0 },
    'storage.renameBeforeTruncate: cannot be 0: expected true or false',
  ],
  [
    { kind: 'log', snapshotEvery: 0 },
    'storage.snapshotEvery: cannot be 0: expected an integer from 1 to 10000000',
  ],
  [
    { kind: 'log', fsync: 'batch', batchTicks: 10 },
    'storage.batchTicks: cannot be 10: must be less than the operation timeout of 10 ticks',
  ],
])('%j is rejected', (storage, problem) => {
  const build = () => clusterInTicks({ nodes: 3, store: true, storage: storage as StorageInput });
  expect(build).toThrow(InputError);
  expect(build).toThrow(problem);
});

test('rejects storage without a store, and a negative fsync latency', () => {
  expect(() => clusterInTicks({ nodes: 3, storage: { kind: 'log' } })).toThrow(
    'storage: needs a store',
  );
  expect(() => clusterInTicks({ nodes: 3, disk: { fsyncTicks: -1 } })).toThrow(
    'disk.fsyncTicks: cannot',
  );
});

test.each<[object, string]>([
  [
    { crash: { nodes: [1] }, unsynced: 'some' },
    'unsynced: cannot be "some": expected lost or torn',
  ],
  [{ disk: { nodes: [1] }, rot: 'disk' }, 'rot: cannot be "disk": expected log, snapshot or table'],
  [{ disk: { nodes: [1] }, rot: 'table' }, "rot: needs storage: { kind: 'lsm' }"],
  [{ disk: { nodes: [1] }, stallTicks: 1 }, "stallTicks: needs storage: { kind: 'lsm' }"],
  [{ disk: { nodes: [1] }, slowTicks: 1, bytes: [0, 1] }, 'bytes: applies only with `rot`'],
  [
    { disk: { nodes: [1] }, rot: 'log', bytes: [5, 4] },
    'bytes: cannot be 4: expected an integer from 5',
  ],
  [{ disk: { nodes: [1] }, rot: 'log', bytes: [-1, 4] }, 'bytes[0]: cannot be -1'],
])('a step %j is rejected', (action, problem) => {
  const faults = [{ id: 'f', at: 5, ...action } as unknown as FaultStep];
  const options = { nodes: 3, store: true, storage: { kind: 'log' } } as const;
  expect(() => clusterInTicks({ ...options, faults })).toThrow(`faults, f: ${problem}`);
});

test.each<[object, string]>([
  [{ crash: { nodes: [1] }, unsynced: 'lost' }, 'unsynced'],
  [{ disk: { nodes: [1] }, rot: 'log' }, 'rot'],
])('%j requires log storage', (action, name) => {
  const faults = [{ id: 'f', at: 5, ...action } as unknown as FaultStep];
  const why = `faults, f: ${name}: needs storage: { kind: 'log' }, because memory storage has no files`;
  expect(() => clusterInTicks({ nodes: 3, store: true, faults })).toThrow(why);
  const storage = { kind: 'memory' } as const;
  expect(() => clusterInTicks({ nodes: 3, store: true, storage, faults })).toThrow(why);
});

test.each([
  ['{ kind: log, fsnc: never }', 'unknown key "fsnc", did you mean fsync?'],
  ['{ fsync: never }', 'cluster.storage.kind: is missing: expected one of memory, log'],
  [
    '{ kind: memory, checksum: true }',
    'cluster.storage.checksum: applies only with `kind: log` or `kind: lsm`',
  ],
  ['{ kind: log, batchTime: 1ms }', 'cluster.storage.batchTime: applies only with `fsync: batch`'],
  [
    '{ kind: log, fsync: always, batchRecords: 1 }',
    'cluster.storage.batchRecords: applies only with `fsync: batch`',
  ],
  ['{ kind: log, fsync: batch, batchTime: 500ms }', 'storage.batchTime: cannot be 500'],
  [
    '{ kind: log, snapshotEvery: 0 }',
    'cluster.storage.snapshotEvery: cannot be "0": expected an integer from 1 to 10000000, or a range such as 1..10000000',
  ],
])('in a file %s is rejected', (storage, problem) => {
  expect(() => file(storage)).toThrow(problem);
});

test('rejects lsm storage with full anti-entropy', () => {
  const replication = 'replication: { antiEntropy: { kind: full, every: 1s } }';
  const text = `duration: 60s\ncluster: { nodes: 5, ${replication}, storage: { kind: lsm } }\n`;
  expect(() => scenarioOf(text)).toThrow('cluster.storage.kind: cannot be lsm with `full`');
});

test('rejects storage without a store in YAML, and gives the fix', () => {
  const text = 'duration: 60s\ncluster: { nodes: 5, storage: { kind: log } }\n';
  expect(() => scenarioOf(text)).toThrow(
    'cluster.storage: needs a store: add `replication: {}` under `cluster`',
  );
});

test('`bytes` requires `rot` and two offsets', () => {
  const steps = (fields: string) => `faults: [{ at: 5s, disk: { nodes: n2, ${fields} } }]\n`;
  expect(() => file('{ kind: log }', steps('bytes: [1, 2]'))).toThrow(
    'faults[0]: bytes: applies only with `rot`',
  );
  expect(() => file('{ kind: log }', steps('rot: log, bytes: [1]'))).toThrow('needs two offsets');
});
