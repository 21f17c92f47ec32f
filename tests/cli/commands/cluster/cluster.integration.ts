import { once } from 'node:events';
import { RespClient } from '../../../../src/server/client/resp-client';
import { tempDirectoryPerTest } from '../../../support/cli-program';
import { killClusters, startCluster } from '../../../support/cluster-command';
import { freePorts } from '../../../support/free-port';

const a = tempDirectoryPerTest();

afterAll(killClusters);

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
