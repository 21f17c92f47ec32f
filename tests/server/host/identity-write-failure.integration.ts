/** Failures to write the identity file, node.json. */

import { mkdirSync, rmdirSync } from 'node:fs';
import { readIdentity } from '../../../src/server/host/identity-file';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { freePort } from '../../support/free-port';
import { until } from '../../support/node-client';
import { RealNodes } from '../../support/real-nodes';

const a = tempDirectoryPerTest();

test('a new node that cannot write node.json exits and leaves no partial file', async () => {
  const port = await freePort();
  // Makes node.json longer than the 512 bytes that the limit allows.
  const id = 'n'.repeat(253);
  const serve = `./Application serve --node-id ${id} --port ${port} --data-dir data`;
  const { stdout } = a.here.shell(`(ulimit -f 1; ${serve} 2>&1; echo "exit code $?") | cat`);
  expect(stdout).toMatch(/node\.json: cannot be written: .*\nexit code 2\n$/);
  expect(readIdentity(a.here.at('data'))).toBeUndefined();
});

test('a running node that cannot write node.json stays up and saves its peers later', async () => {
  const nodes = new RealNodes();
  const directory = a.here.at('first');
  const inTheWay = a.here.at('first', 'node.json.new');
  try {
    await nodes.start(1, { directory });
    mkdirSync(inTheWay);
    const second = await nodes.start(2);
    await until(() => second.status().members.length === 2);
    expect(readIdentity(directory)!.peers).toEqual([]);
    rmdirSync(inTheWay);
    await until(() => readIdentity(directory)!.peers.length === 1);
  } finally {
    await nodes.end();
  }
});
