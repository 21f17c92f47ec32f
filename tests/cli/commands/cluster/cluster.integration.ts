import { once } from 'node:events';
import { RespClient } from '../../../../src/server/client/resp-client';
import { tempDirectoryPerTest } from '../../../support/cli-program';
import { stopClusters, startCluster } from '../../../support/cluster-command';
import { freePorts } from '../../../support/free-port';
import { runCli } from '../../../support/run-cli';

const a = tempDirectoryPerTest();

afterAll(stopClusters);

async function isListening(port: number): Promise<boolean> {
  try {
    (await RespClient.connect({ host: 'localhost', port })).close();
    return true;
  } catch {
    return false;
  }
}

test('nodes exit with the command on SIGKILL or SIGTERM, and restart with their data in a larger cluster', async () => {
  const port = await freePorts(2);
  const first = startCluster(a.here, 1, port);
  await first.printed(/^To connect: /);
  const client = await RespClient.connect({ host: 'localhost', port });
  await client.send('SET', 'k', 'v');
  client.close();
  first.program.kill('SIGKILL');
  await once(first.program, 'close');
  while (await isListening(port));

  const second = startCluster(a.here, 2, port);
  await second.printed(/^To connect: /);
  const other = await RespClient.connect({ host: 'localhost', port: port + 1 });
  expect(String((await other.send('GET', 'k')).bytes)).toBe('v');
  other.close();
  second.program.kill('SIGTERM');
  expect(await once(second.program, 'close')).toEqual([0, null]);
  expect(second.lines.join('\n')).toMatch(/^node2: .*node2 stopped\./m);
  expect(second.lines.at(-1)).toMatch(
    /^All nodes stopped\. To restart them with their data: .* cluster 2 /,
  );
});

test('applies a config file, and serves load over gRPC and the client library', async () => {
  const port = await freePorts(2, 100);
  a.here.write('sharded.yaml', 'cluster: { replication: { n: 1, r: 1, w: 1 } }');
  const flags = ['--grpc', '--config', 'sharded.yaml'];
  const { program, lines, printed } = startCluster(a.here, 2, port, ...flags);
  await printed(/^To connect: /);
  expect(lines[0]).toMatch(/ Data is not replicated\.$/);

  const load = (protocol: string, at: number, ...more: string[]) =>
    runCli(
      a.here,
      'load',
      '--protocol',
      protocol,
      '--port',
      `${at}`,
      '--ops',
      '300',
      '--keys',
      '20',
      ...more,
    );
  for (const [protocol, at] of Object.entries({ grpc: port + 101, client: port })) {
    const { stdout } = await load(protocol, at, '--delete-ratio', '0.2');
    expect(stdout).toMatch(/^reads +[1-9].*\nwrites +[1-9].*\ndeletes +[1-9].*\nall +300 /m);
    expect(stdout).toMatch(/^[0-9]+ reads returned no value.*\n[0-9]+ deletes had no effect/m);
  }
  expect((await load('grpc', port + 100, '--read-ratio', '0')).code).toBe(0);
  const wrongPort = await load('grpc', port);
  expect(wrongPort.stderr).toContain("check that this is the node's --grpc-port");

  const writer = await RespClient.connect({ host: 'localhost', port });
  for (let i = 0; i < 20; i++) await writer.send('SET', `key:${i}`, 'v');
  writer.close();
  let copies = 0;
  for (const each of [port, port + 1]) {
    const client = await RespClient.connect({ host: 'localhost', port: each });
    copies += Number(/keys=([0-9]+)/.exec(String((await client.send('INFO')).bytes))![1]);
    client.close();
  }
  expect(copies).toBe(20);
  program.kill('SIGTERM');
  await once(program, 'close');
  expect(lines.at(-1)).toMatch(/ --grpc --config sharded.yaml$/);
});
