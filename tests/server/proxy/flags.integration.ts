import { type ChildProcess, spawn } from 'node:child_process';
import { Redis } from 'ioredis';
import { APPLICATION } from '../../support/cli-program';
import { freePort } from '../../support/free-port';
import { until } from '../../support/node-client';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';

const nodes = new RealNodes();
let proxy: ChildProcess | undefined;
let redis: Redis | undefined;

afterAll(async () => {
  redis?.disconnect();
  proxy?.kill('SIGKILL');
  await nodes.end();
});

test("the proxy's flags disable scripts and allow transactions on several keys", async () => {
  await nodes.start(1);
  const port = await freePort();
  proxy = spawn(process.execPath, [
    ...[APPLICATION, 'proxy', '--no-scripting', '--multi-key-transactions'],
    ...['--host', LOOPBACK, '--port', String(port), '--join', `${LOOPBACK}:${nodes.ports[0]}`],
  ]);
  let output = '';
  proxy.stdout!.on('data', (chunk) => (output += String(chunk)));
  await until(() => output.includes('is ready for clients'));
  redis = new Redis(port, LOOPBACK);
  await expect(redis.eval('return 1', 1, 'a')).rejects.toThrow('scripting is disabled');
  expect(await redis.multi().incr('a').incrby('b', 2).exec()).toEqual([
    [null, 1],
    [null, 2],
  ]);
});
