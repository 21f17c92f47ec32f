/** Runs the same programs with the same faults as real processes on loopback, and in the simulator. */

import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { loadScenario, runScenario } from '../../../src';
import { writeFiles } from '../process/test-machine';

const PRELUDE = `const fs = require('fs'), net = require('net');`;
const children: ChildProcess[] = [];

afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
});

/** Starts code as a process. It has `log`, and connects to or listens on `HOST` and `PORT`. */
function start(code: string, port = '0', prefix: string[] = []) {
  const script = `${PRELUDE} const log = console.log, HOST = '127.0.0.1', PORT = ${port}; ${code}`;
  const [command, ...args] = [...prefix, process.execPath, '-e', script];
  const child = spawn(command, args, { cwd: writeFiles({}), stdio: ['ignore', 'pipe', 'inherit'] });
  children.push(child);
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const stateOf = () => readFileSync(`/proc/${child.pid!}/stat`, 'utf8').split(' ')[2];
  return {
    child,
    next: async () => String((await lines.next()).value),
    async reach(state: 'S' | 'T') {
      while (stateOf() !== state) await sleep(1);
    },
  };
}

/** n1 runs the server, and n2 runs the client from 100 ms on. Returns their output. */
function simulate(server: string, client: string, yaml: string, seed = 1): string[] {
  const directory = writeFiles({
    'plugin.js': `${PRELUDE} const { fields, protocol } = require('ringsim');
      module.exports = protocol({ name: 'p', events: { logged: { fields: { line: fields.json() } } },
        create(host) {
          const log = (line) => host.record({ kind: 'logged', line: String(line) });
          const HOST = '10.0.0.1', PORT = 7;
          if (host.self === 1) setTimeout(() => { ${server} }, 2); else setTimeout(() => { ${client} }, 100);
          return {};
        } });`,
    'x.yaml': `protocol: plugin.js\nduration: 5s\ncluster: { nodes: 2 }\n${yaml}`,
  });
  const { events } = runScenario(loadScenario(join(directory, 'x.yaml')), { seed });
  return events.where({ kind: 'storeEvent' }).map(({ fields }) => String(fields['line']));
}

const listen = (handler: string) =>
  `const server = net.createServer((socket) => { ${handler} }).listen(PORT, HOST, () => log(server.address().port));`;

test('a paused process gets connections, and reads only after its overdue timers', async () => {
  const server = listen(
    `socket.on('data', () => log('data')); setTimeout(log, 1000, 'timer'); log('accepted');`,
  );
  const client = `const socket = net.connect(PORT, HOST);
    setTimeout(() => net.connect(PORT, HOST, () => socket.write('x', () => log('connected'))), 500);`;
  const real = start(server);
  const port = await real.next();
  const socket = start(
    `const socket = net.connect(PORT, HOST); process.on('SIGUSR2', () =>
    net.connect(PORT, HOST, () => socket.write('x', () => log('connected')))); log('ready');`,
    port,
  );
  await socket.next();
  const lines = [await real.next()];
  await real.reach('S');
  real.child.kill('SIGSTOP');
  await real.reach('T');
  socket.child.kill('SIGUSR2');
  lines.push(await socket.next());
  // The pause must outlast the timer.
  await sleep(1000);
  real.child.kill('SIGCONT');
  lines.push(await real.next());
  const simulated = simulate(
    server,
    client,
    'faults: [{ at: 200ms, pause: { nodes: n1, for: 2s } }]',
  );
  expect(lines).toEqual(['accepted', 'connected', 'timer']);
  const later = simulated.slice(3).filter((line) => line !== 'accepted');
  expect([...simulated.slice(1, 3), ...later.slice(0, 2)]).toEqual([...lines, 'data']);
});

test('a crash loses the part of a write that the kernel had not accepted', async () => {
  const size = 24 << 20;
  const server = listen(`let bytes = 0;
    setTimeout(() => socket.on('data', (data) => (bytes += data.length)), 1000);
    socket.on('error', () => {}).on('close', () => log(bytes < ${size}));`);
  const client = `const socket = net.connect(PORT, HOST, () => { socket.write(Buffer.alloc(${size})); log('writing'); KILL });`;
  const real = start(server);
  const writer = start(
    client.replace('KILL', `process.kill(process.pid, 'SIGKILL');`),
    await real.next(),
  );
  const yaml = 'faults: [{ at: 200ms, crash: n2 }]';
  expect(simulate(server, client.replace('KILL', ''), yaml).slice(1)).toEqual([
    await writer.next(),
    await real.next(),
  ]);
});

test('a write that fits only in part returns a short count, and writeFile throws', async () => {
  const code = `log(fs.writeSync(fs.openSync('a', 'w'), Buffer.alloc(100000)) < 100000);
    try { fs.writeFileSync('b', Buffer.alloc(100000)); } catch ({ syscall }) { log(syscall); }
    log(fs.statSync('b').size > 0);`;
  const real = start(code, '0', ['prlimit', '--fsize=1000']);
  const expected = [await real.next(), await real.next(), await real.next()];
  expect(simulate(code, '', 'faults: [{ at: 1ms, disk: { nodes: n1, full: true } }]')).toEqual(
    expected,
  );
});

test('a later file call can finish first', async () => {
  const code = `(async () => {
    for (let i = 0, order = []; i < 1e6; i++, order = []) {
      await Promise.all([0, 1, 2, 3].map((n) => fs.promises.stat('.').then(() => order.push(n))));
      if (order.join('') !== '0123') return log('overtaken');
    }
  })();`;
  expect(simulate(code, '', 'disk: { reorder: true }')).toEqual([await start(code).next()]);
});

test('ephemeral ports are unprivileged, and vary between processes', async () => {
  const code = listen('').replace('PORT', '0');
  const real = await Promise.all([1, 2, 3].map(() => start(code).next()));
  for (const ports of [real, [1, 2, 3].flatMap((seed) => simulate(code, '', '', seed))]) {
    expect(new Set(ports).size).toBe(3);
    expect(Math.min(...ports.map(Number))).toBeGreaterThan(1023);
  }
});
