/** A `serve` process, and the commands around it, on a machine that misbehaves. */

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tempDirectoryPerTest } from '../support/cli-program';
import { TAMPERING } from './support/tampering';
import { ServeProcess, type StartOptions } from './lsm/serve-process';

const a = tempDirectoryPerTest();
let node: ServeProcess;

beforeEach(() => {
  node = new ServeProcess();
});
afterEach(() => node.remove());

const start = (options: StartOptions = {}) =>
  node.start({ storage: 'kind: log', timeout: '2s', ...options });
const preload = (code: string) => ['--require', a.here.at(a.here.write('preload.cjs', code))];

async function send(...command: string[]): Promise<string> {
  const client = await node.connect();
  const { bytes } = await client.send(...command);
  client.close();
  return String(bytes);
}

test('with its data and its log on a full disk, a node reports that and serves reads', async () => {
  await start({ wrapper: ['sh', '-c', 'exec "$@" > /dev/full 2>&1', 'sh'] });
  const limitFiles = (size: number | string) =>
    execFileSync('prlimit', [`--pid=${node.child!.pid!}`, `--fsize=${size}:`]);
  const value = 'v'.repeat(10_000);
  expect(await send('SET', 'k', value)).toBe('OK');
  limitFiles(statSync(join(node.directory, 'log')).size);
  expect(await send('SET', 'other', 'v')).not.toBe('OK');
  expect(await node.metric('ringsim_disk_full')).toBe(1);
  expect(await send('RING', 'STATUS')).toMatch(/ring_health:degraded.*are full: n1/s);
  expect(await send('GET', 'k')).toBe(value);
  await node.untilHealthy();
  limitFiles('unlimited');
  expect(await send('SET', 'later', 'v')).toBe('OK');
  expect(await node.metric('ringsim_disk_full')).toBe(0);
});

test('without fsync, a node stops if its WAL is shortened, and then reports the loss', async () => {
  const options = { storage: 'kind: log, fsync: never', timeout: '2s' };
  await node.start(options);
  await send('SET', 'k', 'v'.repeat(10_000));
  TAMPERING.shortened(join(node.directory, 'log'));
  expect(await once(node.child!, 'close')).toEqual([1, null]);
  await node.spawn(options);
  await node.until(() => node.log.includes('ready for clients'));
  expect(node.log).toContain('"log" is damaged');
});

test('a node stops if its peer keys are removed', async () => {
  const file = join(node.folder, 'password');
  writeFileSync(file, 'a long enough password', { mode: 0o600 });
  await node.start({ storage: 'kind: log', serveFlags: ['--password-file', file] });
  TAMPERING.removed(join(node.directory, 'peer-keys.json'));
  expect(await once(node.child!, 'close')).toEqual([1, null]);
  expect(node.log).toContain('the file peer-keys.json was removed');
});

test('a node that restarts on a full disk waits for space for its lock and its identity', async () => {
  await start();
  await send('SET', 'k', 'v');
  await node.kill('SIGTERM');
  const failOnce = `const { prototype } = require('net').Server, { listen } = prototype;
    prototype.listen = function (...args) {
      if (!String(args[0]).endsWith('/lock')) return listen.apply(this, args);
      prototype.listen = listen;
      throw Object.assign(new Error('no space'), { code: 'ENOSPC' });
    };`;
  const wrapper = ['prlimit', '--fsize=0:'];
  await node.spawn({ storage: 'kind: log', wrapper, nodeFlags: preload(failOnce) });
  await node.until(() => node.log.includes('waiting for disk space to write node.json'));
  expect(node.log).toContain('waiting for disk space to create the lock');
  execFileSync('prlimit', [`--pid=${node.child!.pid!}`, '--fsize=unlimited:']);
  await node.untilHealthy();
  expect(await send('GET', 'k')).toBe('v');
});

test('a node needs no process report, and exits although a timer is left', async () => {
  // The report makes blocking reverse lookups.
  await start({
    nodeFlags: preload('process.report.getReport = null; setInterval(() => {}, 1000);'),
  });
  await node.kill('SIGTERM');
  expect(node.child!.exitCode).toBe(0);
});

test('kv fails if its output is closed, and says how far it got', async () => {
  await start();
  const kv = `./Application kv --host 127.0.0.1 --port ${node.port}`;
  const { stderr } = a.here.shell(
    `seq -f 'put k%g v' 50000 | (${kv}; echo "exit $?" >&2) | head -1`,
  );
  const [, keys] = /the first (\d+) lines were executed\nexit 2\n$/.exec(stderr) ?? [];
  expect(await node.metric('ringsim_keys')).toBe(Number(keys));
});

test('dump reads a directory that it cannot write to, but salvage does not', async () => {
  await start();
  await send('SET', 'k', 'v');
  await node.kill('SIGTERM');
  // Permissions do not apply to root, so the lock's failure is injected.
  const flags = preload(`require('net').Server.prototype.listen = () => {
    throw Object.assign(new Error('read-only file system'), { code: 'EROFS' });
  };`);
  const run = (...args: string[]) =>
    a.here.runWith({ NODE_OPTIONS: flags.join(' ') }, ...args, '--data-dir', node.directory);
  const dump = run('dump', '--out', 'backup');
  expect(dump.lastLine).toBe('Dumped 1 key to backup');
  expect(dump.stderr).toContain('cannot be locked');
  expect(run('salvage', '--yes').stderr).toContain('read-only file system');
});
