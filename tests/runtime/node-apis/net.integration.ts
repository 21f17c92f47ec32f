import { expectSameAsNode } from '../process/test-machine';
import { compareWithNode } from './compare-with-node';

const PRELUDE = `const net = require('net'), { once } = require('events');
  const HOST = '127.0.0.1';
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
  const closed = (emitter) => new Promise((resolve) => emitter.once('close', resolve));
  async function listen(...args) {
    const server = net.createServer(...args).listen(0, HOST);
    await once(server, 'listening');
    return [server, server.address().port];
  }
  /** Returns a client and the server's socket. */
  async function pair(options = {}) {
    const [server, port] = await listen(options);
    const client = net.connect({ port, host: HOST, ...options });
    const [[socket]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
    server.close();
    return [client, socket];
  }
  /** Returns the events of a socket until it closes, with its chunks joined. */
  function watch(socket) {
    const seen = [];
    socket.on('data', (chunk) => seen.push((seen.at(-1)?.startsWith?.('data ') ? seen.pop() : 'data ') + chunk));
    for (const name of ['connect', 'ready', 'end', 'timeout']) socket.on(name, () => seen.push(name));
    socket.on('error', (error) => seen.push(error));
    return closed(socket).then((hadError) => [...seen, 'close ' + hadError]);
  }
  const withoutPort = (error, port) => Object.assign(error, { port: error.port === port, message: error.message.replace(port, 'PORT') });`;

compareWithNode(PRELUDE, {
  'an echo': `const [server, port] = await listen((socket) => socket.pipe(socket));
    const client = net.connect(port, HOST);
    client.write('one ');
    client.end('two');
    log(await watch(client), client.bytesRead, client.bytesWritten);
    await closed(server.close());`,
  'the states of a socket': `const [server, port] = await listen((socket) => socket.resume());
    const client = new net.Socket();
    const state = () => log(client.readyState, client.connecting, client.pending, client.destroyed);
    state();
    client.connect(port, HOST), state();
    await once(client, 'connect'), state();
    client.end(), state();
    await closed(client), state();
    server.close();`,
  addresses: `const [client, socket] = await pair();
    log(client.remoteAddress, client.localAddress, client.remoteFamily, socket.remoteAddress);
    log(client.localPort === socket.remotePort, client.remotePort === socket.address().port);
    log(new net.Socket().address(), new net.Socket().remoteAddress, net.createServer().address());
    client.destroy(), socket.destroy();`,
  'the lookup of a name': `const [server, port] = await listen();
    const client = net.connect({ port, host: 'localhost', family: 4 }).on('lookup', log);
    await closed(client.end());
    server.close();`,
  'a lookup of its own': `const [server, port] = await listen((socket) => socket.pipe(socket));
    for (const options of [{}, { family: 4 }, { autoSelectFamily: false }, { host: HOST }]) {
      const lookup = (name, query, done) => {
        log(name, query);
        setTimeout(() => (query.all ? done(null, [{ address: HOST, family: 4 }]) : done(null, HOST, 4)), 1);
      };
      log(await watch(net.connect({ port, host: 'db.example', lookup, ...options }).on('lookup', log).end('early')));
    }
    server.close();`,
  'a lookup that fails': `const connect = (lookup, family) => net.connect({ port: 7, host: 'db.example', lookup, family });
    log(await watch(connect((name, query, done) => done(new Error('no such name')))));
    log(await watch(connect((name, query, done) => done(null, 'nonsense', 4), 4)));
    log(await watch(connect((name, query, done) => done(null, HOST, 4))));
    log(await watch(connect((name, query, done) => setTimeout(done, 1, null, HOST, 4), 4).destroy()));
    await sleep(5);`,
  'a local port': `const [[server, port], [spare, localPort]] = [await listen(), await listen()];
    const codeOf = async (socket) => (await watch(socket)).map((seen) => (seen.code ? [seen.code, seen.syscall] : seen));
    log(await codeOf(net.connect({ port, host: HOST, localPort })));
    await closed(spare.close());
    const client = net.connect({ port, host: HOST, localPort });
    const [[socket]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
    log(client.localPort === localPort, socket.remotePort === localPort);
    log(await codeOf(net.connect({ port, host: HOST, localPort })));
    client.destroy(), socket.destroy(), server.close();`,
  'a closed port': `const [server, port] = await listen();
    await closed(server.close());
    const client = net.connect(port, HOST);
    client.write('x', (error) => log(error.code));
    const [error, ...rest] = await watch(client);
    return [withoutPort(error, port), rest];`,
  'a port in use': `const [server, port] = await listen();
    const second = net.createServer().listen(port, HOST);
    const [error] = await once(second, 'error');
    log(withoutPort(error, port), second.listening, server.listening);
    await attempt(() => server.listen(0, HOST));
    server.close();`,
  'bad arguments': `for (const work of [() => net.connect(70000, HOST), () => net.connect({}), () => net.createServer().listen(-1, HOST), () => new net.Socket().write(7), () => new net.Socket().setTimeout(-1), () => new net.Socket().setTimeout('1')])
      try { work(); log('passed'); } catch ({ name, code }) { log(name, code); }`,
  'a write without a connection': `const socket = new net.Socket();
    socket.write('x');
    return once(socket, 'error');`,
  'end closes both directions': `const [client, socket] = await pair();
    client.end('bye');
    return Promise.all([watch(client), watch(socket)]);`,
  allowHalfOpen: `const [client, socket] = await pair({ allowHalfOpen: true });
    socket.on('end', () => setTimeout(() => (log(socket.readyState), socket.end('late')), 20));
    client.end('early');
    return Promise.all([watch(client), watch(socket)]);`,
  'destroy sends what was written': `const [client, socket] = await pair();
    client.write('last');
    client.destroy();
    return Promise.all([watch(client), watch(socket)]);`,
  'destroy discards what the kernel has not taken': `for (const [method, isLater] of [['write', false], ['end', false], ['write', true]]) {
      const [client, socket] = await pair();
      const written = new Promise((resolve) => client[method](Buffer.alloc(16 << 20), resolve));
      if (isLater) await once(socket, 'readable');
      client.destroy();
      log(await closed(socket.resume()), socket.bytesRead > 0, socket.bytesRead < 16 << 20, (await written)?.code);
    }`,
  'destroy with an error': `const [client, socket] = await pair();
    client.destroy(new Error('mine'));
    return Promise.all([watch(client), watch(socket)]);`,
  'destroy while connecting': `const [server, port] = await listen((socket) => socket.resume());
    const client = net.connect(port, HOST);
    client.write('x', (error) => log(error));
    log(await watch(client.destroy()));
    server.close();`,
  destroySoon: `const [client, socket] = await pair({ allowHalfOpen: true });
    client.write('last'), client.destroySoon();
    socket.on('end', () => setTimeout(() => socket.end(), 20));
    return Promise.all([watch(client), watch(socket)]);`,
  resetAndDestroy: `const [client, socket] = await pair();
    client.resetAndDestroy();
    return Promise.all([watch(client), watch(socket)]);`,
  'writes to a destroyed peer': `const [client, socket] = await pair({ allowHalfOpen: true });
    const seen = watch(client);
    socket.destroy();
    for (let i = 0; i < 2; i++) await sleep(30), client.write('x', (error) => log(error?.code));
    return seen;`,
  'a write after end': `const [client, socket] = await pair();
    client.end(), client.write('x'), socket.resume();
    return (await watch(client)).map((each) => each.code ?? each);`,
  'a write after the peer has ended': `const [client, socket] = await pair();
    socket.end();
    await watch(client);
    return new Promise((resolve) => log(client.write('x', resolve)));`,
  'an idle timeout leaves the socket open': `const [client, socket] = await pair();
    client.setTimeout(20, () => (log(client.timeout, client.readyState), client.end('still')));
    return Promise.all([watch(client), watch(socket)]);`,
  backpressure: `const [client, socket] = await pair();
    const chunk = Buffer.alloc(1 << 20, 'abc');
    let [written, read] = [0, 0];
    for (let i = 0; i < 8; i++) client.write(chunk, () => written++);
    await sleep(100);
    log(written < 8, client.writableNeedDrain, socket.bytesRead < chunk.length);
    socket.on('data', ({ length }) => (read += length));
    await once(client, 'drain');
    await Promise.all([closed(client.end()), closed(socket)]);
    return [written, read];`,
  'a reset fails a write that waits': `const [client, socket] = await pair();
    const failed = new Promise((resolve) => client.on('error', () => {}).write(Buffer.alloc(8 << 20), resolve));
    await sleep(50);
    socket.destroy();
    await failed, await closed(client);
    return client.errored.code;`,
  'every byte value, cork and an encoding': `const [client, socket] = await pair();
    client.cork(), client.write(Uint8Array.from({ length: 256 }, (_, i) => i)), client.write('c3a9', 'hex'), client.end();
    let text = '';
    for await (const chunk of socket.setEncoding('hex')) text += chunk;
    return text;`,
  'a server closes after its connections': `const [server, port] = await listen({ pauseOnConnect: true });
    const client = net.connect(port, HOST);
    const [socket] = await once(server, 'connection');
    log(socket.isPaused(), await new Promise((resolve) => server.getConnections((_, count) => resolve(count))));
    server.close((...args) => log('closed', args));
    await sleep(20), log(server.listening);
    client.end(), socket.resume();
    await closed(server);
    return new Promise((resolve) => server.close(resolve));`,
  maxConnections: `const [server, port] = await listen();
    server.maxConnections = 1;
    const first = net.connect(port, HOST);
    await once(server, 'connection');
    server.on('drop', ({ localPort }) => log(localPort === port));
    log(await watch(net.connect(port, HOST)));
    first.destroy(), server.close();`,
  'a closed socket connects again': `const [server, port] = await listen((socket) => socket.end('hello'));
    const client = new net.Socket();
    for (let i = 0; i < 2; i++) log(await watch(client.removeAllListeners('data').connect(port, HOST)));
    server.close();`,
  'an abort signal': `const [server, port] = await listen((socket) => socket.resume());
    const controller = new AbortController();
    const client = net.connect({ port, host: HOST, signal: controller.signal }, () => controller.abort());
    log((await watch(client)).map((each) => each.code ?? each));
    server.close();`,
});

test('a process exits although its sockets hold unread input', () => {
  expectSameAsNode({
    'main.js': `${PRELUDE}
      process.on('exit', () => console.log('exit'));
      pair().then((sockets) => sockets.forEach((socket) => socket.end('unread')));`,
  });
});
