/** Which socket an address reaches. */

import { join } from 'node:path';
import { loadScenario, runScenario } from '../../../src';
import { writeFiles } from '../process/test-machine';
import { compareWithNode } from './compare-with-node';

const PRELUDE = `const dgram = require('dgram'), net = require('net'), { once } = require('events');
  const ready = (socket) => once(socket, 'listening').then(() => socket, ({ code }) => code);
  const listen = (port, host) => ready(net.createServer((socket) => socket.end(host)).listen(port, host));
  const bind = (port, host, reuseAddr) => ready(dgram.createSocket({ type: 'udp4', reuseAddr }).bind(port, host));
  const dial = (port, host) => net.connect(port, host).toArray().then((parts) => parts.join(''), ({ code }) => code);`;

compareWithNode(PRELUDE, {
  'each address has its own TCP ports': `
    const first = await listen(0, '127.0.0.1'), { port } = first.address(), second = await listen(port, '127.0.0.2');
    log(await listen(port, '127.0.0.2'), await dial(port, '127.0.0.1'), await dial(port, '127.0.0.2'));
    await second[Symbol.asyncDispose]();
    log(await dial(port, '127.0.0.1'), await dial(port, '127.0.0.2'));
    first.close();`,
  'a datagram reaches the last socket that shares its address': `
    const sockets = [await bind(0, '127.0.0.1', true)], { port } = sockets[0].address();
    sockets.push(await bind(port, '127.0.0.1', true), await bind(port, '127.0.0.2'));
    const receiverOf = (host) => (sockets[0].send('a', port, host), Promise.race(sockets.map((each, i) => once(each, 'message').then(() => i))));
    log(await bind(port, '127.0.0.1'), await receiverOf('127.0.0.1'), await receiverOf('127.0.0.2'));
    sockets[1].close();
    log(await receiverOf('127.0.0.1'));
    for (const each of sockets) await each[Symbol.asyncDispose]();`,
  'a timeout that is too long for a timer does not fire': `
    const socket = new net.Socket().setTimeout(2 ** 32, () => log('timeout'));
    await new Promise((resolve) => setTimeout(resolve, 5));
    socket.destroy();`,
});

function simulate(server: string, client: string) {
  const directory = writeFiles({
    'server.js': `${PRELUDE} (async () => { ${server} })();`,
    'client.js': `${PRELUDE} (async () => { ${client} })();`,
    's.yaml': 'apps: [{ name: web, run: server.js }, { run: client.js, client: true }]',
  });
  const { events } = runScenario(loadScenario(join(directory, 's.yaml')));
  return events.where({ kind: 'appLogged' }).map(({ text }) => text.trim());
}

test('a server can listen only on its own addresses', () => {
  const output = simulate(
    `await listen(80, 'web'); await listen(80, 'localhost');
    console.log(await listen(80), await listen(81, 'client'), await bind(81, '192.0.2.1'), await dial(80));`,
    `console.log(await dial(80, '127.0.0.1'), await dial(80, 'web'));`,
  );
  expect(output).toEqual(['EADDRINUSE EADDRNOTAVAIL EADDRNOTAVAIL localhost', 'ECONNREFUSED web']);
});

test('a broadcast or a multicast reaches every socket that shares a port', () => {
  const output = simulate(
    `for (const name of 'ab') (await bind(7, '', true)).on('message', (text) => console.log(name + text)).addMembership('239.0.0.1');`,
    `const socket = await bind(0);
    socket.setBroadcast(true);
    ['255.255.255.255', '239.0.0.1', 'web'].forEach((host, i) => socket.send(String(i), 7, host));
    setTimeout(() => socket.close(), 1000);`,
  );
  expect(output.toSorted()).toEqual(['a0', 'a1', 'b0', 'b1', 'b2']);
});
