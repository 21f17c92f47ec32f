/** Servers whose log or fsync hangs, and servers that are signaled twice. */

import { spawn } from 'node:child_process';
import { closeSync, constants, openSync, readFileSync, writeSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { DUPLICATE_SIGNAL_MS } from '../../../src/os/stop-signals';
import { until } from '../../support/node-client';
import {
  a,
  hang,
  node,
  ONE_THREAD,
  others,
  preload,
  quoted,
  set,
  start,
  terminate,
} from './blocked-nodes';

const childrenOf = (pid: number) =>
  readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean).map(Number);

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
