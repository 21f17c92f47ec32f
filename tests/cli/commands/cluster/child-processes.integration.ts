/** `cluster`: the node plan and the child processes. */

import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import net, { createServer } from 'node:net';
import { planNodes } from '../../../../src/cli/commands/cluster/cluster-plan';
import { writeIdentity } from '../../../../src/server/host/identity-file';
import { runCli } from '../../../support/run-cli';
import { type TempDirectory, tempDirectoryPerTest } from '../../../support/cli-program';
import { stopClusters, startCluster } from '../../../support/cluster-command';
import { freePorts } from '../../../support/free-port';

const a = tempDirectoryPerTest();

afterEach(() => jest.restoreAllMocks());

afterAll(stopClusters);

/** Writes the identity file of a node with the given peers. */
function store(
  here: TempDirectory,
  number: number,
  peers: readonly number[],
  id = `node${number}`,
): Promise<void> {
  mkdirSync(here.at('data', String(number)), { recursive: true });
  return writeIdentity(here.at('data', String(number)), {
    cluster: 'c',
    number,
    id,
    founders: [1],
    history: [],
    restores: 0,
    boot: 1,
    storageId: number,
    isMember: true,
    peers: peers.map((peer) => {
      return { number: peer, id: `node${peer}`, host: 'localhost', port: 7000 + peer, boot: 1 };
    }),
  });
}

/** Each planned node as its ID, its port and the ports that it joins. */
async function planIn(here: TempDirectory, count: number, first = 7001): Promise<string[]> {
  const plan = await planNodes(here.at('data'), count, first);
  return plan.map(({ id, port, join }) => [id, port, ...join].join(' '));
}

test('every node gets the same join list, and stored nodes keep their ids on new ports', async () => {
  expect(await planIn(a.here, 2)).toEqual(['node1 7001 7001 7002', 'node2 7002 7001 7002']);
  await store(a.here, 1, [2], 'my1');
  expect(await planIn(a.here, 2, 81)).toEqual(['my1 81 81 82', 'node2 82 81 82']);
});

test('rejects fewer nodes than the directory holds', async () => {
  await store(a.here, 1, [2]);
  await store(a.here, 2, [1]);
  await expect(planIn(a.here, 1)).rejects.toThrow(
    /^cluster: the directory .*data contains a cluster of 2 nodes; start at least 2 nodes instead of 1$/,
  );
});

test('rejects a damaged identity file', async () => {
  await store(a.here, 1, []);
  a.here.write('data/1/node.json', '{');
  const { code, stderr } = await runCli(a.here, 'cluster', '--port', String(await freePorts(3)));
  expect(stderr).toMatch(/^data\/1\/node.json: cannot be read: .*JSON.* Restore it .*\n$/);
  expect(code).toBe(2);
});

test('reports a port in use before starting any node', async () => {
  const taken = createServer().listen(0, 'localhost');
  await once(taken, 'listening');
  const { port } = taken.address() as { readonly port: number };
  const { code, stderr } = await runCli(a.here, 'cluster', '--port', String(port));
  taken.close();
  expect(stderr).toBe(`localhost:${port}: address already in use; choose another --port\n`);
  expect(code).toBe(2);
  expect(a.here.list()).toEqual([]);
});

test.each([
  [['0'], 'nodes: must be an integer from 1 to 20, got "0"'],
  [['3', '4'], './Application: the cluster command takes one argument, the number of nodes'],
  [['--port', '65535'], '--port: must be an integer from 1 to 65533, got "65535"'],
  [['--grpc', '--port', '65500'], '--port: must be an integer from 1 to 65433, got "65500"'],
  [['--config', 'absent.yaml'], 'absent.yaml:1:1: cannot be read: no such file or directory'],
])('rejects %j', async (args, problem) => {
  // Accepted arguments must not start nodes on the default ports.
  jest.spyOn(net, 'createServer').mockImplementation(() => {
    throw new Error('unexpected listen');
  });
  expect(await runCli(a.here, 'cluster', ...args)).toMatchObject({
    code: 2,
    stderr: `${problem}\n`,
  });
});

test('starts a node, relays its log and stops it on SIGTERM', async () => {
  const port = await freePorts(1);
  const { program, lines, printed } = startCluster(a.here, 1, port);
  await printed(/^To connect: /);
  program.kill('SIGTERM');
  expect(await once(program, 'close')).toEqual([0, null]);
  expect(lines[0]).toBe(`1 node on port ${port}, data in data. Data is not replicated.`);
  expect(lines.join('\n')).toMatch(/^node1: .*node1 stopped\./m);
  expect(lines.at(-1)).toMatch(
    /^All nodes stopped\. To restart them with their data: .* cluster 1 /,
  );
});
