import { defaultSettings, readSettings } from '../../../src/server/config/settings';

const read = (text: string) => readSettings('c.yaml', new TextEncoder().encode(text));

test('a config file overrides only the settings that it names', () => {
  const { store, storage, ring, ...others } = defaultSettings();
  const found = read('cluster: { replication: { n: 5, r: 3, w: 3 }, storage: { fsync: batch } }');
  expect(found).toEqual({
    ...others,
    ring,
    store: { ...store, replicas: 5, readQuorum: 3, writeQuorum: 3 },
    storage: { ...storage, fsync: 'batch', batchTicks: 10 },
  });
  expect(read('cluster: {}')).toEqual(defaultSettings());
});

test.each([
  ['cluster:\n  replication: { qourum: strict }', 'c.yaml:2:18: cluster.replication.qourum: unkn'],
  ['cluster: { replication: { r: 1 } }', 'c.yaml:1:25: cluster.replication.quorum: strict needs R'],
  [
    'cluster: { knobs: { hintsPerBatch: 1 } }',
    'cluster.knobs: this setting applies only to simulations',
  ],
  ['cluster: { nodes: 3 }', 'c.yaml:1:12: cluster.nodes: this setting applies only to simulations'],
  ['duration: 1s', 'c.yaml:1:1: duration: this key is not allowed in a config file'],
  ['cluster: { ring: auto }', 'c.yaml:1:18: cluster.ring: the value must be a map'],
  [
    'cluster: { replication: { dedupe: false } }',
    'cluster.replication.dedupe: this value can lose acknowledged writes',
  ],
  [
    'cluster: { replication: { timeout: 1s..2s } }',
    'cluster.replication.timeout: must be a single value',
  ],
  ['cluster: { storage: { kind: memory } }', 'memory storage loses all data on restart'],
  ['cluster: { membership: { protocol: heartbeat, incarnations: clock } }', 'their boot count'],
  ['cluster: { replication: { dedupe: FALSE } }', 'this value can lose acknowledged writes'],
  ['cluster: { replication: { forgetUnheard: True } }', 'this value can lose acknowledged writes'],
  ['cluster:\n  storage:\n    kind:', 'c.yaml:3:10: cluster.storage.kind: is missing'],
  ['cluster: { replication: ~ }', 'cluster.replication: has no value'],
  ['cluster: { membership: null }', 'cluster.membership: has no value'],
  ['cluster:', 'cluster: is missing'],
  ['null', 'c.yaml:1:1: '],
  ['- cluster', 'c.yaml:1:1: '],
])('rejects %j with its location', (text, problem) => {
  expect(() => read(text)).toThrow(problem);
});

test('rejects a file larger than 1 MiB', () => {
  expect(() => read(' '.repeat(1_048_577))).toThrow(
    'c.yaml:1:1: the config file exceeds the size limit of 1048576 bytes',
  );
});
