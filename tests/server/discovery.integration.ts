/** `--join` with names and port ranges on loopback sockets. The simulator tests cover the decisions. */

import { once } from 'node:events';
import { createServer, type LookupFunction, type Server } from 'node:net';
import { parseJoinList } from '../../src/cli/flags/join-list';
import { defaultSettings } from '../../src/server/config/settings';
import { Metrics } from '../../src/server/metrics/metrics';
import { RunningNode, type ServeOptions } from '../../src/server/running-node';
import { NODE_TLS } from '../support/certificates';
import { tempDirectoryPerTest } from '../support/cli-program';
import { freePort, freePorts } from '../support/free-port';
import { until } from '../support/node-client';
import { LOOPBACK } from '../support/real-nodes';
import { runCli } from '../support/run-cli';

const a = tempDirectoryPerTest();
const nodes: RunningNode[] = [];
const listeners: Server[] = [];

async function cleanUp(): Promise<void> {
  await Promise.all(nodes.splice(0).map((node) => node.stop()));
  for (const listener of listeners.splice(0)) listener.close();
}

function serve(id: string, port: number, options: Partial<ServeOptions>): RunningNode {
  const ignore = () => undefined;
  const node = new RunningNode({
    id,
    directory: a.here.at(id),
    host: LOOPBACK,
    port,
    join: [],
    settings: defaultSettings(),
    log: ignore,
    onPeerFailure: ignore,
    onExit: ignore,
    ...options,
  });
  nodes.push(node);
  return node;
}

/** Holds a port so that no other program can use it, and closes each connection to it. */
async function reserve(port: number) {
  const reserved = { connections: 0, server: createServer() };
  reserved.server.on('connection', (socket) => {
    reserved.connections++;
    socket.destroy();
  });
  listeners.push(reserved.server);
  await once(reserved.server.listen(port, LOOPBACK), 'listening');
  return reserved;
}

const areHealthy = () => nodes.every((node) => node.healthProblem() === undefined);

test('nodes form a cluster over TLS once a name resolves to all of them', async () => {
  const hosts = ['127.0.0.2', '127.0.0.3', '127.0.0.4'];
  let answer: string[] = [];
  const lookup: LookupFunction = (_name, _options, done) => {
    const found = answer.map((address) => ({ address, family: 4 }));
    setImmediate(done, found.length === 0 ? new Error('not found') : null, found);
  };
  const port = await freePort();
  // The certificate matches the name, but none of the addresses.
  const options = { join: parseJoinList([`localhost:${port}`]), certificates: NODE_TLS };
  try {
    for (const host of hosts) serve(host, port, { ...options, host, lookup, bootstrapExpect: 3 });
    await until(() => nodes[0]!.healthProblem()!.startsWith('waiting for localhost'));
    answer = hosts;
    await until(areHealthy);
    expect(nodes.map((node) => node.status().ring!.owners.length)).toEqual([3, 3, 3]);
  } finally {
    await cleanUp();
  }
});

test('a port range forms a cluster, stays within its bounds and reports a second cluster', async () => {
  const first = await freePorts(7);
  const join = parseJoinList([`${LOOPBACK}:${first + 1}-${first + 5}`]);
  const failures: string[] = [];
  try {
    const [below, unused, spare, above] = await Promise.all(
      [0, 2, 4, 6].map((i) => reserve(first + i)),
    );
    for (const i of [1, 3, 5]) {
      serve(`node${i}`, first + i, {
        join,
        bootstrapExpect: 3,
        createMetrics: () => new Metrics(),
        onPeerFailure: (_, rejection = '') => failures.push(rejection),
      });
    }
    await until(areHealthy);
    expect(nodes[0]!.status().ring!.owners).toHaveLength(3);
    expect(failures).toEqual([]);

    await once(spare!.server.close(), 'close');
    serve('other', first + 4, {});
    await until(() => nodes[0]!.active!.foreignNodes().length > 0);
    expect(failures).toContain('node1 and other belong to different clusters');
    expect(await nodes[0]!.metrics()).toContain('\nringsim_foreign_nodes 1\n');
    const { stdout } = await runCli(a.here, 'owners', '--host', LOOPBACK, '--port', `${first + 1}`);
    expect(stdout).toContain(
      `Another cluster is running at these --join addresses: ${LOOPBACK}:${first + 4}`,
    );
    expect([below!.connections, above!.connections]).toEqual([0, 0]);
    expect(unused!.connections).toBeGreaterThan(0);
  } finally {
    await cleanUp();
  }
});
