import { defaultSettings, readSettings } from '../../../src/server/config/settings';

const read = (text: string) => readSettings('c.yaml', new TextEncoder().encode(text));

test('what a file says is laid over the defaults', () => {
  const { store, storage, ring, ...others } = defaultSettings();
  const found = read('cluster: { replication: { n: 5, r: 3, w: 3 }, storage: { fsync: batch } }');
  expect(found).toEqual({
    ...others,
    ring,
    store: { ...store, replicas: 5, readQuorum: 3, writeQuorum: 3 },
    storage: { ...storage, fsync: 'batch', batchTicks: 10 },
  });
  expect(read('cluster:')).toEqual(defaultSettings());
});

test.each([
  ['cluster:\n  replication: { qourum: strict }', 'c.yaml:2:18: cluster.replication.qourum: unkn'],
  ['cluster: { replication: { r: 1 } }', 'c.yaml:1:25: cluster.replication.quorum: strict needs R'],
  ['cluster: { nodes: 3 }', 'c.yaml:1:12: cluster.nodes: nodes of a real cluster come and go'],
  ['duration: 1s', 'c.yaml:1:1: duration: belongs to simulations'],
  ['cluster: { ring: auto }', 'c.yaml:1:18: cluster.ring: needs a map'],
  ['cluster: { replication: { dedupe: false } }', 'cluster.replication.dedupe: loses what was'],
  ['cluster: { replication: { timeout: 1s..2s } }', 'cluster.replication.timeout: is one value'],
  ['cluster: { storage: { kind: memory } }', 'a node that starts again would have lost all'],
  ['cluster: { membership: { protocol: heartbeat, incarnations: clock } }', 'their boot count'],
  ['- cluster', 'c.yaml:1:1: '],
])('%j is refused, with the place', (text, problem) => {
  expect(() => read(text)).toThrow(problem);
});

test('what nobody writes by hand is not read', () => {
  expect(() => read(' '.repeat(1_048_577))).toThrow('c.yaml:1:1: larger than 1048576 bytes');
});
