/** Fixtures for servers in which a system call hangs. */

import { type ChildProcess, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { ServeProcess, type StartOptions } from '../lsm/serve-process';

export const a = tempDirectoryPerTest();
export const ONE_THREAD = ['env', 'UV_THREADPOOL_SIZE=1'];
export let node: ServeProcess;
export let peer: ServeProcess;
/** Further processes to kill after the test. */
export const others: ChildProcess[] = [];

beforeEach(() => {
  node = new ServeProcess('n1');
  peer = new ServeProcess('n2');
  execFileSync('mkfifo', [a.here.at('fifo')]);
});
afterEach(async () => {
  for (const child of others.splice(0)) child.kill('SIGKILL');
  await Promise.all([node.remove(), peer.remove()]);
});

export const start = (options: StartOptions = {}, server = node) =>
  server.start({ storage: 'kind: log', timeout: '2s', ...options });
export const quoted = (name: string) => JSON.stringify(a.here.at(name));
export const preload = (code: string) => [
  '--require',
  a.here.at(a.here.write('preload.cjs', code)),
];

/** Code that holds a thread of the pool forever, as a system call that hangs does. */
export const hang = () => `require('fs').open(${quoted('fifo')}, () => {})`;

export async function set(): Promise<string> {
  const client = await node.connect();
  const { bytes } = await client.send('SET', 'k', 'v');
  client.close();
  return String(bytes);
}

export async function terminate(): Promise<unknown[]> {
  node.child!.kill('SIGTERM');
  return once(node.child!, 'close');
}
