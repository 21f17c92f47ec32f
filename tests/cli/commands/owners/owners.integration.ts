/** Replacing owners, and recovering from lost owners and lost votes, on real nodes. */

import { cpSync, rmSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { RespClient } from '../../../../src/server/client/resp-client';
import { readIdentity } from '../../../../src/server/host/identity-file';
import { RunningNode } from '../../../../src/server/running-node';
import { readSettings } from '../../../../src/server/config/settings';
import { runCli } from '../../../support/run-cli';
import { CA, NODE_TLS } from '../../../support/certificates';
import { tempDirectoryPerTest } from '../../../support/cli-program';
import { range } from '../../../support/course-logs';
import { freePort } from '../../../support/free-port';
import { LOOPBACK, RealNodes } from '../../../support/real-nodes';

const a = tempDirectoryPerTest();
const settings = readSettings(
  'quick',
  Buffer.from(
    'cluster: { replication: { timeout: 1s, offerRetry: 500ms }, redis: { multiKeyTransactions: true } }',
  ),
);
const KEYS = range(1, 30).map((i) => `key${i}`);
const HEALTHY = 'All ring members are up, and no ring change is in progress.';

const running = new Map<number, RunningNode>();
const ports = new Map<number, number>();
let founders: number[] = [];

afterEach(() => stop(...running.keys()));

const contactOf = (node: number) => ({ host: LOOPBACK, port: ports.get(node)! });
const folderOf = (node: number) => a.here.at(`node${node}`);

async function start(...nodes: number[]): Promise<void> {
  const startOne = async (node: number) => {
    const started = await RunningNode.start({
      id: `node${node}`,
      ...contactOf(node),
      directory: folderOf(node),
      join: founders.map(contactOf),
      bootstrapExpect: founders.includes(node) ? founders.length : undefined,
      settings,
      log: () => undefined,
      onPeerFailure: () => undefined,
      onExit: () => undefined,
    });
    running.set(node, started);
  };
  await Promise.all(nodes.map(startOne));
}

async function stop(...nodes: number[]): Promise<void> {
  for (const node of nodes) {
    await running.get(node)!.stop();
    running.delete(node);
  }
}

async function createCluster(size: number): Promise<void> {
  for (const node of range(1, 5)) ports.set(node, await freePort());
  founders = range(1, size);
  await start(...founders);
  await until(() => [...running.values()].every((node) => node.healthProblem() === undefined));
  await untilStatus(HEALTHY);
  expect(await redis(1, 'MSET', ...KEYS.flatMap((key) => [key, key]))).toBe('OK');
  await until(() => copies() === 3);
}

/** The average number of copies of a key on running nodes. */
function copies(): number {
  const counts = [...running.values()].map((node) => node.status().store!.keys);
  return counts.reduce((sum, count) => sum + count) / KEYS.length;
}

async function redis(node: number, ...words: string[]): Promise<string> {
  const client = await RespClient.connect(contactOf(node));
  const { bytes } = await client.send(...words);
  client.close();
  return String(bytes);
}

/** Runs `owners` against node1; `text` is the output on one line. */
async function owners(...words: string[]) {
  const { code, stdout, stderr } = await runCli(
    a.here,
    'owners',
    ...words,
    '--port',
    String(ports.get(1)),
  );
  expect(stdout).not.toMatch(/.{81}/);
  return { code, text: (stdout + stderr).replace(/\s+/g, ' ') };
}

async function expectOwners(command: string, code: number, text: string): Promise<void> {
  expect(await owners(...command.split(' '))).toEqual({
    code,
    text: expect.stringContaining(text) as string,
  });
}

async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await condition())) await pause(50);
}

function untilStatus(text: string): Promise<void> {
  return until(async () => (await owners()).text.includes(text));
}

async function expectAllKeys(node: number): Promise<void> {
  for (const key of KEYS) expect(await redis(node, 'GET', key)).toBe(key);
}

test('two of five owners are dead', async () => {
  await createCluster(5);
  await expectOwners('force-remove node4 --yes', 2, 'node4 is up');
  await expectOwners('force-remove node9 --yes', 2, 'unknown node node9');
  await expectOwners('reset-votes --yes', 2, 'reset-votes is not needed');
  await stop(4, 5);
  for (const node of [1, 2, 3]) {
    await until(async () => (await redis(node, 'RING', 'STATUS')).includes('down:node4 node5'));
  }
  expect(await redis(1, 'RING', 'REMOVE', 'node4')).toContain('Ring change started');
  expect(await redis(2, 'RING', 'STATUS')).toContain('ring_health:blocked');
  expect((await owners()).text).toContain(`owners force-remove node4 node5 --port ${ports.get(1)}`);
  await expectOwners('force-remove node4 --yes', 2, 'node5 is down');
  await expectOwners('force-remove node4 node5', 2, 'of the key space is at risk');
  expect(await redis(1, 'RING', 'FORCE-REMOVE', 'node4', 'node5')).toContain('PLAN|CONFIRM');
  await expectOwners('force-remove node4 node5 --yes', 0, 'Removed from the ring: node4 node5.');
  expect(copies()).toBe(3);
  await untilStatus(HEALTHY);
  await expectAllKeys(1);
});

test('only a backup of one of three owners survives, and the other two return later', async () => {
  await createCluster(3);
  await stop(1, 2, 3);
  cpSync(folderOf(1), a.here.at('backup'), { recursive: true });
  // node2 and node3 remember a later boot of node1 than the backup does.
  await start(1, 2, 3);
  await untilStatus(HEALTHY);
  await stop(1, 2, 3);
  rmSync(folderOf(1), { recursive: true });
  cpSync(a.here.at('backup'), folderOf(1), { recursive: true });
  await start(1);
  expect((await owners()).text).toContain('no quorum of ring members is available');
  await expectOwners('force-remove node2 node3 --yes', 0, 'only 1 of 3 replicas');
  await expectAllKeys(1);
  expect(await redis(1, 'SET', 'key1', 'later')).toBe('OK');
  await start(2, 3);
  await untilStatus('force-removed but are still running: node2 node3.');
  expect(await redis(1, 'GET', 'key1')).toBe('later');
  expect(copies()).toBe(3);
  await stop(3);
  await expectOwners('add node2', 0, 'node2 is now an owner.');
  await start(4);
  await untilStatus(HEALTHY);
  expect(copies()).toBe(3);
  expect(await redis(2, 'GET', 'key1')).toBe('later');
});

test('two of three owners were wiped and lost their votes', async () => {
  await createCluster(3);
  await stop(2, 3);
  for (const node of [2, 3]) rmSync(folderOf(node), { recursive: true });
  await start(2, 3);
  await until(() => copies() === 3);
  await untilStatus('owners reset-votes');
  await expectOwners('reset-votes', 2, 'not confirmed');
  await expectOwners('reset-votes --yes', 0, 'All ring members can vote on ring changes again.');
  await untilStatus(HEALTHY);
  await expectAllKeys(2);
  await start(4);
  await untilStatus('node4 up owner');
});

test('a spare replaces an owner, which keeps serving clients without owning tokens', async () => {
  const nodes = new RealNodes();
  try {
    a.here.write('password', 'client password\n');
    a.here.write('ca.pem', CA.toString());
    const access = { password: 'client password', certificates: NODE_TLS };
    const first = await nodes.start(1, access);
    const second = await nodes.start(2, access);
    const directory = a.here.at('spare');
    await nodes.start(3, { ...access, directory, isSpare: true });
    await until(() => second.status().ring!.owners.join(' ') === 'n1 n2');
    await until(() => second.status().members.length === 3);
    // A spare that has become a member does not request ownership.
    await until(() => readIdentity(directory)!.isMember);
    expect(second.status().ring!.owners).toEqual(['n1', 'n2']);
    const port = String(nodes.ports[1]);
    const node = ['--host', '127.0.0.1', '--port', port, '--tls-ca', 'ca.pem'];
    const refused = await runCli(a.here, 'owners', ...node);
    expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining('NOAUTH') as string });
    const flags = [...node, '--password-file', 'password'];
    const { code, stdout } = await runCli(a.here, 'owners', 'replace', 'node2', 'node3', ...flags);
    expect(stdout).toContain('node3 has replaced node2. You can stop node2');
    expect(code).toBe(0);
    expect(first.status().ring!.owners).toEqual(['n1', 'n3']);
    expect((await runCli(a.here, 'owners', ...flags)).stdout).toMatch(/^node2 +up +not an owner$/m);
  } finally {
    await nodes.end();
  }
});
