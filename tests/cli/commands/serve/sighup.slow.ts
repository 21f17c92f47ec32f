import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { RespClient } from '../../../../src/server/client/resp-client';
import { NODE_TLS, SERVER_ONLY_TLS } from '../../../support/certificates';
import { APPLICATION, tempDirectoryPerTest } from '../../../support/cli-program';
import { freePort } from '../../../support/free-port';
import { until } from '../../../support/node-client';
import { LOOPBACK } from '../../../support/real-nodes';

const a = tempDirectoryPerTest();
const TLS = ['--tls-cert', 'cert', '--tls-key', 'key', '--tls-ca', 'ca'];
const NODE = ['serve', '--node-id', 'node1', '--data-dir', 'data'];
const children: ChildProcess[] = [];

afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
});

function start(port: number, ...args: string[]) {
  const words = [APPLICATION, ...args, '--host', LOOPBACK, '--port', String(port)];
  const child = spawn(process.execPath, words, { cwd: a.here.path });
  children.push(child);
  let output = '';
  child.stdout.on('data', (chunk) => (output += String(chunk)));
  return { child, logs: (text: string) => until(() => output.includes(text)) };
}

function write(pems: typeof NODE_TLS): void {
  for (const [name, pem] of Object.entries(pems)) a.here.write(name, String(pem));
}

test('a node without TLS survives SIGHUP', async () => {
  const { child, logs } = start(await freePort(), ...NODE);
  await logs('is ready');
  child.kill('SIGHUP');
  await logs('received SIGHUP');
  child.kill('SIGTERM');
  expect(await once(child, 'exit')).toEqual([0, null]);
});

test('a proxy reloads its certificate, and the CA with which it verifies the nodes', async () => {
  write(NODE_TLS);
  const nodePort = await freePort();
  const port = await freePort();
  const proxy = start(port, 'proxy', '--join', `${LOOPBACK}:${nodePort}`, ...TLS);
  await proxy.logs('listening');
  write(SERVER_ONLY_TLS);
  proxy.child.kill('SIGHUP');
  await proxy.logs('reloaded the TLS files');
  start(nodePort, ...NODE, ...TLS);
  await proxy.logs('is ready');
  const client = await RespClient.connect({ host: LOOPBACK, port }, SERVER_ONLY_TLS);
  expect(String((await client.send('SET', 'k', 'v')).bytes)).toBe('OK');
  client.close();
});
