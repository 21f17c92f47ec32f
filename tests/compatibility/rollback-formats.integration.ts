/**
 * Pins what a rollback to 0.13 depends on, without needing the git history. Before you change
 * an expectation, run rollback.slow.ts and review "Roll back" in docs/operations/upgrade.md.
 */

import { readFileSync } from 'node:fs';
import { PROTOCOL } from '../../src/node/cluster/greeting';
import { INTERNAL_KEY_PREFIX } from '../../src/hash-table/data/record';
import { TABLE_FORMAT_VERSION, versionOf } from '../../src/hash-table/storage/file-header';
import { SystemRecords } from '../../src/hash-table/storage/system-records';
import { RespClient } from '../../src/server/client/resp-client';
import { readSettings } from '../../src/server/config/settings';
import { tempDirectoryPerTest } from '../support/cli-program';
import { until } from '../support/node-client';
import { LOOPBACK, RealNodes } from '../support/real-nodes';

const CONFIG = 'cluster: { replication: { tombstoneGrace: 4s, offerRetry: 200ms } }';

const a = tempDirectoryPerTest();

afterEach(() => jest.restoreAllMocks());

test('the peer protocol and the table have the tested versions', () => {
  expect(PROTOCOL).toBe(4);
  expect(TABLE_FORMAT_VERSION).toBe(1_001);
});

test('a node that has purged a tombstone stores only what 0.13 can read', async () => {
  const put = jest.spyOn(SystemRecords.prototype, 'put');
  const nodes = new RealNodes();
  try {
    const password = 'rollback';
    const settings = readSettings('config.yaml', Buffer.from(CONFIG));
    const node = await nodes.start(1, { directory: a.here.at('data'), settings, password });
    const peer = await nodes.start(2, { settings, password });
    for (const each of [node, peer])
      await until(
        () => each.status().ring?.owners.length === 2 && each.healthProblem() === undefined,
      );
    const client = await RespClient.connect(
      { host: LOOPBACK, port: nodes.ports[0]! },
      { password },
    );
    const replies = [await client.send('INCR', 'key'), await client.send('DEL', 'key')];
    client.close();
    expect(replies).toMatchObject([{ isError: false }, { isError: false }]);
    await until(() => node.status().store?.tombstones === 0);
  } finally {
    await nodes.end();
  }

  expect(JSON.parse(a.here.read('data', 'node.json'))).toMatchObject({ format: 4 });
  expect(JSON.parse(a.here.read('data', 'peer-keys.json'))).toMatchObject({ format: 1 });
  expect(versionOf(readFileSync(a.here.at('data', 'log')))).toBe(1);
  // An earlier release loads an unknown internal record as a client's key, and replicates it.
  const records = new Map(
    put.mock.calls.map(([name, record]) => [name.slice(INTERNAL_KEY_PREFIX.length), record]),
  );
  expect([...records.keys()].sort()).toEqual(['identity', 'promise/key', 'purged', 'ring']);
  expect(records.get('purged')?.value).toMatch(/^\d+$/);
});
