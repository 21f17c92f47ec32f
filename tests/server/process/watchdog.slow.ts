/** The watchdog of a real server. */

import { setTimeout as pause } from 'node:timers/promises';
import { ServeProcess } from '../lsm/serve-process';
import { until } from '../../support/node-client';
import { a, node, peer, preload, quoted, set, start } from './blocked-nodes';

test('a node is killed if a write to its WAL hangs, but not if it is busy, suspended or debugged', async () => {
  const code = `const fs = require('fs'), { writeSync } = fs;
    fs.writeSync = (...args) =>
      fs.existsSync(${quoted('stalled')}) ? fs.openSync(${quoted('fifo')}) : writeSync(...args);`;
  // It never yields, but uses only a fifth of a core.
  const busy = `process.on('SIGUSR2', () => {
    while (!require('fs').existsSync(${quoted('done')})) {
      for (const start = process.cpuUsage(); process.cpuUsage(start).user < 10000; );
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 40);
    }
  });`;
  const breakpoint = `process.on('SIGUSR2', () => require('fs').openSync(${quoted('fifo')}));`;
  const wrapper = ['env', 'NODE_OPTIONS=--inspect=127.0.0.1:0'];
  const suspended = new ServeProcess('n3');
  const debugged = new ServeProcess('n4');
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
