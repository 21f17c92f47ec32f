/** Servers whose resolver hangs, or cannot start. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { APPLICATION } from '../../support/cli-program';
import { freePort } from '../../support/free-port';
import { until } from '../../support/node-client';
import {
  a,
  hang,
  node,
  ONE_THREAD,
  others,
  peer,
  preload,
  quoted,
  set,
  start,
  terminate,
} from './blocked-nodes';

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
