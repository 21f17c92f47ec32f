import { compareWithNode } from './compare-with-node';

const PRELUDE = `const dgram = require('dgram'), dns = require('dns'), { once } = require('events');
  const HOST = '127.0.0.1';
  const create = (options) => dgram.createSocket({ type: 'udp4', ...options });
  const bound = async (options) => { const socket = create(options).bind(0, HOST); await once(socket, 'listening'); return socket; };
  const call = (socket, method, ...args) => new Promise((resolve) => socket[method](...args, (...results) => resolve(results)));
  const codeOf = (work) => { try { return work(); } catch (error) { return error.code; } };
  const brief = ([error, size]) => error ? [error.code, error.errno, error.syscall, error.address] : size;
  /** Returns what a socket receives while \`use\` runs. Loopback keeps the order, so a marker ends the list. */
  async function received(use, options) {
    const [sender, receiver, marker] = [await bound(options), await bound(), await bound()];
    const { port } = receiver.address(), { port: last } = marker.address(), messages = [];
    const done = new Promise((resolve) => receiver.on('message', (bytes, from) => from.port === last ? resolve() : messages.push(bytes)));
    await use(sender, port);
    await new Promise(setImmediate);
    marker.send('', port, HOST);
    await done;
    for (const socket of [sender, receiver, marker]) codeOf(() => socket.close());
    return messages;
  }`;

compareWithNode(PRELUDE, {
  'the forms of send': `return received(async (socket, port) => {
    const view = new DataView(new Uint8Array([1, 2, 3]).buffer, 1);
    for (const args of [['é', port], ['a', String(port), HOST], ['b', port, null], ['c', port, ''], ['d', port, undefined],
      ['abcd', 1, 2, port], [view, 1, 1, port, HOST], [new Uint16Array([258]), port], [view, port], [['e', view], port], [[], port]])
      log(await call(socket, 'send', ...args));
    socket.send('f', port, HOST, undefined);
    socket.sendto('ghi', 1, 1, port, HOST);
  });`,
  'invalid arguments': `return received((socket, port) => {
    for (const args of [[1, port], [[1], port], [new ArrayBuffer(1), port], ['a'], ['a', 0], ['a', 65536], ['a', 1.5], ['a', port, 1],
      ['a', 2, 0, port], ['a', 0, 2, port]])
      log(codeOf(() => socket.send(...args)));
    for (const type of [undefined, 'tcp', {}]) log(codeOf(() => dgram.createSocket(type)));
    log(codeOf(() => socket.connect(0)), codeOf(() => socket.connect(port, 1)), codeOf(() => socket.bind()));
  });`,
  'a buffer is read after send returns': `return received((socket, port) => {
    const buffer = Buffer.alloc(1);
    for (const letter of 'abc') buffer.write(letter), socket.send(buffer, port, HOST);
  });`,
  'close discards a datagram that has not left': `return received(async (socket, port) => {
    await call(socket, 'send', 'awaited', port, HOST);
    socket.send('lost', port, HOST, log);
    await call(socket, 'close');
    const binding = create().bind(0, HOST).on('listening', () => log('listening'));
    binding.send('also lost', port, HOST, log);
    await call(binding, 'close');
  });`,
  'a datagram that is too large': `return received(async (socket, port) => {
    log(brief(await call(socket, 'send', Buffer.alloc(65508), port, HOST)));
    socket.send(Buffer.alloc(65508), port, HOST);
  });`,
  'a broadcast needs permission': `return received(async (socket, port) => {
    log(brief(await call(socket, 'send', 'a', port, '127.255.255.255')), brief(await call(socket, 'connect', port, '127.255.255.255')));
  });`,
  'a connected socket': `return received(async (socket, port) => {
    await attempt(() => socket.remoteAddress());
    await attempt(() => socket.disconnect());
    log(await call(socket, 'connect', port, HOST), { ...socket.remoteAddress(), port: 0 });
    await attempt(() => socket.connect(port));
    log(await call(socket, 'send', 'a'), await call(socket, 'send', 'abc', 1, 1), codeOf(() => socket.send('a', 0, 1, port)));
    socket.disconnect();
    log(codeOf(() => socket.send('a')));
  });`,
  'a connected socket learns that a port is closed': `
    const [socket, other] = [await bound(), await bound()];
    await call(socket, 'connect', other.address().port, HOST);
    other.close();
    socket.send('a');
    log(await once(socket, 'error'));
    socket.close();`,
  'a port can be bound once': `
    const first = await bound(), second = create(), { port } = first.address();
    log(brief(await once(second.bind(port, HOST, () => log('stale callback')), 'error')));
    first.close();
    await call(second, 'bind', { port, address: HOST });
    log({ ...second.address(), port: second.address().port === port });
    second.close();`,
  'settings need a bound socket': `
    const socket = create().bind(0, HOST);
    const calls = [['address'], ['setBroadcast', true], ['setTTL', 5], ['setTTL', 0], ['setTTL', '1'], ['setMulticastTTL', 0], ['setMulticastTTL', 256],
      ['setMulticastLoopback', false], ['setMulticastInterface', HOST], ['setMulticastInterface'], ['setRecvBufferSize', 8192], ['getRecvBufferSize'],
      ['setSendBufferSize', -1], ['setSendBufferSize', 9000], ['getSendBufferSize'], ['getSendQueueSize']];
    const all = (from) => calls.slice(from).map(([method, ...args]) => [method, codeOf(() => socket[method](...args))]);
    log(all(0));
    await once(socket, 'listening');
    log(all(1), socket.unref() === socket, socket.ref() === socket);
    for (const method of ['addMembership', 'dropMembership']) log(codeOf(() => socket[method]()), codeOf(() => socket[method]('text')));
    socket.close();`,
  'a closed socket': `
    const controller = new AbortController(), socket = await bound({ signal: controller.signal });
    controller.abort();
    await once(socket, 'close');
    for (const method of ['close', 'bind', 'address']) await attempt(() => socket[method]());
    await attempt(() => socket.send('a', 1));`,
  'a lookup of its own': `
    const lookup = (name, family, done) => process.nextTick(done, name === 'unknown' ? new Error('no such name') : null, HOST);
    return received(async (socket, port) => {
      log(await call(socket, 'send', 'a', port, 'peer'), await call(socket, 'send', 'b', port, 'unknown'));
      socket.send('c', port, 'unknown');
      log(await once(socket, 'error'));
    }, { lookup });`,
  'dns.lookup': `
    log(await call(dns, 'lookup', HOST), await call(dns, 'lookup', HOST, { all: true }), await dns.promises.lookup('::1'));
    log(await dns.promises.lookup('localhost', 4), await require('util').promisify(dns.lookup)(HOST));`,
});
