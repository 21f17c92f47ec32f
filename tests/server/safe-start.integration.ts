/** Starts that would expose the data, or change a backup. */

import { execFileSync } from 'node:child_process';
import { planNodes, serveArgs } from '../../src/cli/commands/cluster/cluster-plan';
import { NO_KEY } from '../../src/server/net/password-keys';
import type { ServeOptions } from '../../src/server/running-node';
import { tempDirectoryPerTest } from '../support/cli-program';
import { call } from '../support/node-client';
import { RealNodes } from '../support/real-nodes';
import { runCli } from '../support/run-cli';

const password = 'client password';
const secret = 'a secret of enough characters';

const a = tempDirectoryPerTest();
let nodes: RealNodes;

beforeEach(() => {
  nodes = new RealNodes();
});

afterEach(() => nodes.end());

async function restart(options: Partial<ServeOptions> = {}): Promise<void> {
  await nodes.stop();
  await nodes.start(1, { directory: a.here.at('data', '1'), ...options });
}

test.each([undefined, secret])('removing a password takes a flag (secret: %s)', async (secret) => {
  await restart({ password, secret });
  for (const options of [{ secret }, {}])
    await expect(restart(options)).rejects.toThrow(/--password-file.*--remove-password/);
  await restart({ secret, removePassword: true });
  await restart({ secret });
  expect(await call(nodes.ports.at(-1)!, 'PING')).toBe('PONG');
});

test('a fork and a local cluster keep needing the password', async () => {
  await restart({ password });
  await nodes.stop();
  const fork = ['fork', '--data-dir', 'data/1', '--cluster-name', 'drill', '--yes'];
  expect(await runCli(a.here, ...fork)).toMatchObject({ code: 0 });
  await expect(restart()).rejects.toThrow('had a password');
  const plan = (removePassword: boolean) => planNodes(a.here.at('data'), 1, 1, { removePassword });
  await expect(plan(false)).rejects.toThrow(/RINGSIM_PASSWORD.*--remove-password/);
  expect((await plan(true)).flatMap(serveArgs)).toContain('--remove-password');
});

test('with a secret, only a node that is already a member may lack the password', async () => {
  await nodes.start(1, { password, secret });
  await expect(nodes.start(2, { secret })).rejects.toThrow('the cluster has a client password');
  await (await nodes.start(2, { password, secret })).stop();
  await nodes.start(2, { secret, removePassword: true });
  expect(await call(nodes.ports.at(-1)!, 'SET', 'k', 'v')).toBe('OK');
});

test('a node that loses its secret still demands a proof from its peers', async () => {
  await restart({ password, secret });
  await nodes.start(2, { password, secret });
  await restart({ password });
  const { keys } = JSON.parse(a.here.read('data', '1', 'peer-keys.json')) as { keys: string[] };
  expect(keys).toHaveLength(2);
  expect(keys).not.toContain(NO_KEY);
});

test('a backup that is made of hard links does not change', async () => {
  await restart();
  await call(nodes.ports.at(-1)!, 'SET', 'k', 'old');
  await nodes.stop();
  execFileSync('cp', ['-al', 'data/1', 'backup'], { cwd: a.here.path });
  await restart();
  expect(await call(nodes.ports.at(-1)!, 'GETSET', 'k', 'new')).toBe('old');
  // A start updates the watermark, which a running node does only after a second.
  await restart();
  expect(await call(nodes.ports.at(-1)!, 'SET', 'k', 'newer')).toBe('OK');
  await restart({ directory: a.here.at('backup') });
  expect(await call(nodes.ports.at(-1)!, 'GET', 'k')).toBe('old');
});
