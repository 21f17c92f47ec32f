/** Forks copies of a three-node cluster and runs them beside the original. */

import { cpSync, readFileSync } from 'node:fs';
import type { RunningNode } from '../../../src/server/running-node';
import { runCliCommand } from '../../support/run-cli';
import { TempDirectory, tempDirectoryPerTest } from '../../support/cli-program';
import { call, until } from '../../support/node-client';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';

const NUMBERS = [1, 2, 3];
const a = tempDirectoryPerTest();
const cluster = new TempDirectory();
const live = new RealNodes();
let copies: RealNodes;

const forkCommand = (number: number) =>
  `./Application fork --data-dir drill/${number} --cluster-name drill`;

async function succeeds(command: string): Promise<void> {
  expect(await runCliCommand(a.here, command)).toMatchObject({ code: 0, stderr: '' });
}

function healthy(nodes: readonly RunningNode[]): Promise<void> {
  return until(() =>
    nodes.every((node) => {
      const { owners, movement } = node.status().ring!;
      return (
        node.healthProblem() === undefined &&
        owners.length === nodes.length &&
        movement === undefined
      );
    }),
  );
}

/** Starts three nodes, of which the second and third join the first. */
async function startAll(
  nodes: RealNodes,
  directory: string,
  ports: readonly number[] = [],
): Promise<void> {
  const started: RunningNode[] = [];
  for (const number of NUMBERS) {
    const port = ports[number - 1];
    started.push(
      await nodes.start(number, {
        directory: `${directory}/${number}`,
        ...(port === undefined ? {} : { port }),
      }),
    );
  }
  await healthy(started);
}

beforeAll(async () => {
  await startAll(live, cluster.at('data'));
  await call(live.ports[0]!, 'SET', 'other', 'to be damaged');
  await call(live.ports[0]!, 'SET', 'key', 'backed up');
  await until(() => cluster.read('data/1/log').includes('backed up'));
  await live.stop();
  cpSync(cluster.at('data'), cluster.at('backup'), { recursive: true });
  await startAll(live, cluster.at('data'), live.ports);
  await call(live.ports[0]!, 'SET', 'key', 'live');
});
afterAll(async () => {
  await live.end();
  cluster.remove();
});
beforeEach(() => {
  copies = new RealNodes();
  cpSync(cluster.at('backup'), a.here.at('drill'), { recursive: true });
});
afterEach(() => copies.end());

async function expectSeparate(): Promise<void> {
  const port = copies.ports.at(-1)!;
  expect(await call(port, 'GET', 'key')).toBe('backed up');
  expect(await call(port, 'SET', 'key', 'drill')).toBe('OK');
  for (const number of NUMBERS)
    expect(await call(live.ports[number - 1]!, 'GET', 'key')).toBe('live');
}

test('forked copies form a cluster beside the live one', async () => {
  for (const number of NUMBERS) await succeeds(`${forkCommand(number)} --yes`);
  await startAll(copies, a.here.at('drill'));
  await expectSeparate();
});

test.each(['intact', 'damaged'])(
  'one %s copy serves alone, even with --join naming a live node',
  async (state) => {
    await succeeds(`${forkCommand(1)} --yes`);
    if (state === 'damaged') {
      const log = readFileSync(a.here.at('drill/1/log'));
      log[log.indexOf('to be damaged')]! ^= 1;
      a.here.write('drill/1/log', log);
      await succeeds('./Application salvage --data-dir drill/1 --yes');
    }
    const join = [{ host: LOOPBACK, port: live.ports[1]! }];
    const node = await copies.start(1, { directory: a.here.at('drill/1'), join });
    await succeeds(
      `./Application owners force-remove node2 node3 --port ${copies.ports[0]!} --yes`,
    );
    await healthy([node]);
    await expectSeparate();
  },
);
