/** A node that cannot write who it is. */

import { mkdirSync, rmdirSync } from 'node:fs';
import { readIdentity } from '../../src/server/host/identity-file';
import { folderPerTest } from '../support/cli-program';
import { freePort } from '../support/free-port';
import { RealNodes } from '../support/real-nodes';

const a = folderPerTest();

/** Looks until it is so. */
async function until(isSo: () => boolean): Promise<void> {
  while (!isSo()) await new Promise((resolve) => setTimeout(resolve, 20));
}

test('does not start, and leaves no half of it', async () => {
  const port = await freePort();
  // Makes node.json longer than the 512 bytes that the limit allows.
  const id = 'n'.repeat(253);
  const serve = `./Application serve --node-id ${id} --port ${port} --data-dir data`;
  const { stdout } = a.here.shell(`(ulimit -f 1; ${serve} 2>&1; echo "exit code $?") | cat`);
  expect(stdout).toMatch(/node\.json: cannot be written: .*\nexit code 2\n$/);
  expect(readIdentity(a.here.at('data'))).toBeUndefined();
});

test('goes on where it runs, and writes later whom it has met', async () => {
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
