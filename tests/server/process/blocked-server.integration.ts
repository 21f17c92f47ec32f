/** Servers whose resolver, log or disk hangs, and servers that are signaled twice. */

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, openSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { DUPLICATE_SIGNAL_MS } from '../../../src/os/stop-signals';
import { ServeProcess, type StartOptions } from '../lsm/serve-process';
import { APPLICATION, tempDirectoryPerTest } from '../../support/cli-program';
import { freePort } from '../../support/free-port';
import { until } from '../../support/node-client';

const a = tempDirectoryPerTest();
const ONE_THREAD = ['env', 'UV_THREADPOOL_SIZE=1'];
let node: ServeProcess;
let peer: ServeProcess;
const others: ChildProcess[] = [];

beforeEach(() => {
  [node, peer] = [new ServeProcess('n1'), new ServeProcess('n2')];
  execFileSync('mkfifo', [a.here.at('fifo')]);
});
afterEach(async () => {
  for (const child of others.splice(0)) child.kill('SIGKILL');
  await Promise.all([node.remove(), peer.remove()]);
});

const start = (options: StartOptions = {}, server = node) =>
  server.start({ storage: 'kind: log', timeout: '2s', ...options });
const quoted = (name: string) => JSON.stringify(a.here.at(name));
const preload = (code: string) => ['--require', a.here.at(a.here.write('preload.cjs', code))];

/** Code that holds a thread of the pool forever, as a system call that hangs does. */
const hang = () => `require('fs').open(${quoted('fifo')}, () => {})`;

/** Resolves every name to loopback, except that `gone*` hangs while the file `outage` exists. */
const fakeResolver = () => `
  const fs = require('fs');
  require('dns').lookup = (name, options, done) => {
    if (name.startsWith('gone') && fs.existsSync(${quoted('outage')})) {
      fs.appendFileSync(${quoted('outage')}, process.pid + ' ');
      return ${hang()};
    }
    const found = options.all ? [[{ address: '127.0.0.1', family: 4 }]] : ['127.0.0.1', 4];
    if (name.endsWith('.test')) fs.stat('/', () => done(null, ...found));
    else setImmediate(done ?? options, null, ...found);
  };`;

async function set(): Promise<string> {
  const client = await node.connect();
  const { bytes } = await client.send('SET', 'k', 'v');
  client.close();
  return String(bytes);
}

async function terminate(): Promise<unknown[]> {
  node.child!.kill('SIGTERM');
  return once(node.child!, 'close');
}

const childrenOf = (pid: number) =>
  readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean).map(Number);

function isRunning(pid: string): boolean {
  try {
    return !readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z ');
  } catch {
    return false;
  }
}

describe('lookups that hang', () => {
  beforeEach(() => a.here.write('outage', ''));

  test('hold up neither other names, the disk nor the exit, and leave no process', async () => {
    await start({}, peer);
    const names = [...Array.from({ length: 40 }, (_, i) => `gone${i}.test`), 'peer.test'];
    await start({
      wrapper: ONE_THREAD,
      nodeFlags: preload(fakeResolver()),
      serveFlags: ['--join', names.map((name) => `${name}:${peer.port}`).join()],
    });
    expect(await set()).toBe('OK');
    expect(await terminate()).toEqual([0, null]);
    await until(() => !a.here.read('outage').trim().split(' ').some(isRunning));
  });

  test('do not keep a proxy from noticing that the name has recovered', async () => {
    await start();
    const flags = ['--host', '127.0.0.1', '--port', String(await freePort())];
    const words = [APPLICATION, 'proxy', ...flags, '--join', `gone.test:${node.port}`];
    const proxy = spawn(process.execPath, [...preload(fakeResolver()), ...words]);
    others.push(proxy);
    let log = '';
    proxy.stdout.on('data', (text) => (log += String(text)));
    await until(() => a.here.read('outage') !== '');
    rmSync(a.here.at('outage'));
    await until(() => log.includes('is ready'));
    proxy.kill('SIGTERM');
    expect(await once(proxy, 'close')).toEqual([0, null]);
  });
});

test('a node logs and resolves names even if it cannot start processes', async () => {
  await start({}, peer);
  await start({
    nodeFlags: preload(`process.execPath = '/missing'; ${fakeResolver()}`),
    serveFlags: ['--join', `peer.test:${peer.port}`],
  });
  expect(await terminate()).toEqual([0, null]);
  expect(node.log).toMatch(/starting n1.*n1 stopped/s);
});

test('the log continues after its helper is killed', async () => {
  await start();
  const { pid } = node.child!;
  process.kill(childrenOf(pid!)[0]!, 'SIGKILL');
  await until(() => childrenOf(pid!).length === 0);
  expect(await terminate()).toEqual([0, null]);
  expect(node.log).toContain('n1 stopped');
});

describe('a full pipe that another process has made blocking', () => {
  let pipe: number;

  beforeEach(async () => {
    pipe = openSync(a.here.at('fifo'), constants.O_RDWR | constants.O_NONBLOCK);
    const code = `process.on('SIGUSR2', () => {
      for (const stream of [process.stdout, process.stderr]) stream._handle.setBlocking(true);
      for (let i = 0; i < 20; i++) console.error('x'.repeat(100000));
      require('fs').writeFileSync(${quoted('logged')}, '');
    });`;
    const redirect = ['sh', '-c', 'exec "$@" > "$0" 2>&1', a.here.at('fifo')];
    await start({ wrapper: [...ONE_THREAD, ...redirect], nodeFlags: preload(code) });
    expect(() => {
      for (;;) writeSync(pipe, '\n');
    }).toThrow('EAGAIN');
    node.child!.kill('SIGUSR2');
    await until(() => a.here.list().includes('logged'));
  });
  afterEach(() => {
    closeSync(pipe);
  });

  test('holds up neither writes nor the exit', async () => {
    expect(await set()).toBe('OK');
    expect(await terminate()).toEqual([0, null]);
  });

  test('gets a megabyte of the backlog once it is read', async () => {
    const reader = spawn('cat', [a.here.at('fifo')]);
    others.push(reader);
    let log = '';
    reader.stdout.on('data', (text) => (log += String(text)));
    await until(() => log.length > 1_000_000);
    node.child!.kill('SIGHUP');
    await until(() => log.includes('received SIGHUP'));
    expect(log.match(/^x{100000}$/gm)).toHaveLength(11);
  });
});

describe('a node whose fsync hangs', () => {
  beforeEach(async () => {
    const code = `const fs = require('fs'), { fdatasync } = fs;
      fs.fdatasync = (...args) => fs.existsSync(${quoted('stalled')}) ? ${hang()} : fdatasync(...args);`;
    await start({ nodeFlags: preload(code) });
    a.here.write('stalled', '');
    expect(await set()).not.toBe('OK');
  });

  test('ignores a duplicate signal, and ends when its time is up', async () => {
    node.child!.kill('SIGTERM');
    await until(() => node.log.includes('is stopping'));
    expect(await terminate()).toEqual('execve' in process ? [1, null] : [null, 'SIGKILL']);
    expect(node.log).toContain('could not close its files in time');
    expect(node.log.match(/is stopping/g)).toHaveLength(1);
  });

  test('is killed by a later signal', async () => {
    node.child!.kill('SIGTERM');
    await until(() => node.log.includes('is stopping'));
    await pause(2 * DUPLICATE_SIGNAL_MS);
    expect(await terminate()).toEqual([null, 'SIGTERM']);
  });
});

test('a node is killed if a write to its WAL hangs, but not if it is busy, suspended or debugged', async () => {
  const code = `const fs = require('fs'), { writeSync } = fs;
    fs.writeSync = (...args) =>
      fs.existsSync(${quoted('stalled')}) ? fs.openSync(${quoted('fifo')}) : writeSync(...args);`;
  const busy = `process.on('SIGUSR2', () => { while (!require('fs').existsSync(${quoted('done')})); });`;
  const breakpoint = `process.on('SIGUSR2', () => require('fs').openSync(${quoted('fifo')}));`;
  const wrapper = ['env', 'NODE_OPTIONS=--inspect=127.0.0.1:0'];
  const [suspended, debugged] = [new ServeProcess('n3'), new ServeProcess('n4')];
  try {
    await start({ nodeFlags: preload(code) });
    await start({ nodeFlags: preload(busy) }, peer);
    await start({}, suspended);
    await start({ nodeFlags: preload(breakpoint), wrapper }, debugged);
    debugged.child!.kill('SIGUSR2');
    peer.child!.kill('SIGUSR2');
    suspended.child!.kill('SIGSTOP');
    // Their time would be up first.
    await pause(3000);
    a.here.write('stalled', '');
    await expect(set()).rejects.toThrow();
    await until(() => node.child!.signalCode === 'SIGKILL');
    expect(node.log).toContain('n1 hangs in a system call');
    expect(debugged.child).toMatchObject({ exitCode: null, signalCode: null });
    a.here.write('done', '');
    suspended.child!.kill('SIGCONT');
    for (const spared of [peer, suspended]) {
      await spared.kill('SIGTERM');
      expect(spared.child!.exitCode).toBe(0);
      expect(spared.log).not.toContain('hangs');
    }
  } finally {
    await Promise.all([suspended.remove(), debugged.remove()]);
  }
});
