/** A wrong --advertise and a canceled join, on real nodes. */

import { setTimeout as pause } from 'node:timers/promises';
import { ReplicatedStore } from '../../../../src/hash-table/replicated-store';
import type { StartupEvent } from '../../../../src/node/cluster/cluster-events';
import { readIdentity } from '../../../../src/server/host/identity-file';
import type { RunningNode } from '../../../../src/server/running-node';
import { tempDirectoryPerTest } from '../../../support/cli-program';
import { freePort } from '../../../support/free-port';
import { LOOPBACK, RealNodes } from '../../../support/real-nodes';
import { runCli } from '../../../support/run-cli';

const a = tempDirectoryPerTest();
let nodes: RealNodes;
let first: RunningNode;

beforeEach(async () => {
  nodes = new RealNodes();
  first = await nodes.start(1);
});

afterEach(async () => {
  jest.restoreAllMocks();
  await nodes.end();
});

async function until(holds: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await holds())) await pause(50);
}

async function owners(...words: string[]) {
  const flags = ['--host', LOOPBACK, '--port', String(nodes.ports[0])];
  const { code, stdout, stderr } = await runCli(a.here, 'owners', ...words, ...flags);
  return { code, text: `${stdout}${stderr}`.replace(/\s+/g, ' ') };
}

test('an unreachable node changes nothing, is reported, and joins at the right address', async () => {
  const advertise = { host: LOOPBACK, port: await freePort() };
  const address = `${LOOPBACK}:${advertise.port}`;
  let logged = '';
  const second = await nodes.start(2, {
    advertise,
    log: (event) => {
      if (event.kind === 'startup') logged = (event as StartupEvent).text;
    },
  });
  await until(() => logged.includes('--advertise'));
  expect(logged).toContain(`node1 cannot reach this node at ${address}`);
  // The first node learns of it from the next keep-alive message.
  await until(async () => (await owners()).text.includes('cannot reach'));
  expect((await owners()).text).toMatch(`peers cannot reach them: node2 at ${address}`);
  expect(await owners('add', 'node2')).toEqual({
    code: 2,
    text: expect.stringContaining(`cannot reach node2 at ${address}`) as string,
  });
  expect(first.status().ring!.epoch).toBe(1);

  await second.stop();
  await nodes.start(2);
  await until(() => first.status().ring!.owners.length === 2);
});

test('a stuck join causes a warning, and stays canceled until an operator adds the node', async () => {
  await Promise.all([nodes.start(2), nodes.start(3)]);
  await until(() => first.status().ring!.owners.length === 3);
  // eslint-disable-next-line @typescript-eslint/unbound-method -- it is applied to its receiver
  const { onMessage } = ReplicatedStore.prototype;
  const stall = jest.spyOn(ReplicatedStore.prototype, 'onMessage');
  stall.mockImplementation(function (this: ReplicatedStore, from, message) {
    return message.kind === 'streamKeys' || onMessage.call(this, from, message);
  });
  const fourth = await nodes.start(4);
  await until(() => first.status().ring!.movement !== undefined);
  await fourth.stop();
  stall.mockRestore();
  await until(() => first.healthWarning() !== undefined);
  expect(first.healthWarning()).toMatch(/with one more failure.*owners remove node4$/);
  expect(first.healthProblem()).toBeUndefined();
  expect((await owners()).text).toContain('would lose its quorum with one more failure');

  expect((await owners('remove', 'node4')).code).toBe(0);
  expect(first.healthWarning()).toBeUndefined();
  const directory = a.here.at('empty');
  await until(async () => !(await owners()).text.includes('node4'));
  const empty = await nodes.start(4, { directory });
  await until(() => readIdentity(directory)!.isMember);
  expect(empty.healthProblem()).toBe('not a ring owner');
  await until(async () => (await owners()).text.includes('node4 up not an owner'));
  expect((await owners('add', 'node4')).code).toBe(0);
});
