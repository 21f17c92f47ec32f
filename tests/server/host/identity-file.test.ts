import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Identity } from '../../../src/node/cluster/identity';
import {
  readIdentity,
  readStoredIdentity,
  resetDirectory,
  writeIdentity,
} from '../../../src/server/host/identity-file';
import { IdentityWriter } from '../../../src/server/host/identity-writer';
import { guardsPerTest } from '../support/guards';
import { tempDirectoryPerTest } from '../../support/cli-program';

const a = tempDirectoryPerTest();
const guardOf = guardsPerTest();

const COMMON = {
  cluster: 'c',
  number: 1,
  id: 'node1',
  boot: 4,
  storageId: 131_075,
  isMember: true,
  peers: [{ number: 2, id: 'node2', host: 'localhost', port: 7002, boot: 3, hasLeft: true }],
  settings: { 'replication.n': '3' },
};
const IDENTITY: Identity = { ...COMMON, founders: [2], history: [], restores: 0 };

test('migrates format 1', () => {
  a.here.write('node.json', JSON.stringify({ format: 1, founder: 2, ...COMMON }));
  expect(readIdentity(a.here.path)).toEqual(IDENTITY);
});

test.each([{}, { isAtomic: true }, { zone: 'a' }, { founderZones: [{ node: 2, zone: 'a' }] }])(
  'an identity with %j is written in format 4',
  async (fields) => {
    await writeIdentity(a.here.path, { ...IDENTITY, ...fields });
    expect(JSON.parse(readFileSync(join(a.here.path, 'node.json'), 'utf8'))).toMatchObject({
      format: 4,
    });
    expect(readIdentity(a.here.path)).toMatchObject(fields);
  },
);

test.each([
  [{ format: 5 }, 'Upgrade ringsim'],
  [{ format: 2, ...IDENTITY, boot: 'four' }, 'is damaged'],
  [null, 'is damaged'],
])('rejects invalid contents (%#)', (json, problem) => {
  a.here.write('node.json', JSON.stringify(json));
  expect(() => readIdentity(a.here.path)).toThrow(problem);
});

test('the writer skips superseded versions and confirms only durable ones', async () => {
  const writer = new IdentityWriter(await guardOf(a.here.path), () => undefined);
  const seen: number[] = [];
  for (const boot of [5, 6, 7])
    writer.save({ ...IDENTITY, boot }, () => seen.push(readIdentity(a.here.path)!.boot));
  await writer.close();
  expect(seen).toEqual([5, 7, 7]);
});

test('each reset keeps the old files in a new subdirectory', async () => {
  const candidate = { id: 'node1', storageId: 9, rejoin: [] };
  for (const name of ['set-aside-1', 'set-aside-2']) {
    await writeIdentity(a.here.path, IDENTITY);
    a.here.write('log', name);
    await resetDirectory(a.here.path, candidate);
    expect(readdirSync(a.here.at(name))).toEqual(['log', 'node.json']);
    expect(readIdentity(a.here.at(name))).toEqual(IDENTITY);
  }
  expect(readStoredIdentity(a.here.path)).toEqual(candidate);
  expect(a.here.list()).not.toContain('log');
});
