import { readError, writeError } from '../../src/node/redis/commands/error-replies';
import { failure, putCommand, type Result } from '../../src/hash-table/requests/command';
import { nodeStore } from '../../src/server/node-store';
import type { ServingNode } from '../../src/server/serving-node';

const MIB = 1_048_576;

/** A node whose memory is full, mostly with tombstones. */
const store = nodeStore({
  status: () => ({
    store: {
      keys: 5,
      expiring: 0,
      tombstones: 900,
      tombstoneBytes: 3 * MIB,
      memory: { usedBytes: 4 * MIB, maxBytes: 4 * MIB },
      purgeBlockedBy: ['n2'],
    },
    ring: { owners: ['n1', 'n2', 'n3'] },
  }),
  isUp: (node: number) => node !== 3,
  idOf: (node: number) => `node${node}`,
  execute: (_name: string, _command: unknown, done: (result: Result) => void) => {
    done(failure('fail', 'out of memory'));
  },
} as unknown as ServingNode);

test('INFO shows the memory that tombstones use', () => {
  expect(store.info()).toMatchObject({
    Memory: { records_memory: 4 * MIB, tombstones: 900, tombstones_memory: 3 * MIB },
  });
});

test('the OOM error shows what uses the memory, and which nodes block purges', () => {
  let reply;
  store.submit(putCommand('k', 'v'), (result) => (reply = writeError(result)));
  expect(reply).toMatch(/^-OOM .* 5 keys in 1\.0 MiB and 900 tombstones in 3\.0 MiB/);
  expect(reply).toContain('cannot be purged without node2 and node3; if that node is down');
});

test.each([
  [2, '; data on node2 is damaged or missing; RING STATUS shows the fix'],
  [undefined, ''],
])('a lack of quorum names the damaged node, if there is one: %s', (damaged, detail) => {
  const conditionsOf = (node: number) => (node === damaged ? ['needsSalvage'] : []);
  let reply;
  nodeStore({
    ringFacts: () => ({ members: [1, 2, 3], conditionsOf }),
    idOf: (node: number) => `node${node}`,
    execute: (_name: string, _command: unknown, done: (result: Result) => void) => {
      done(failure('unknown', 'no quorum'));
    },
  } as unknown as ServingNode).submit(putCommand('k', 'v'), (end) => (reply = readError(end)));
  expect(reply).toBe(`-UNAVAILABLE the value could not be read: no quorum${detail}\r\n`);
});
