/** The life of a TCP client, a server and the sockets that it accepts. */

import { type Choices, compareGenerated } from './compare-generated';

const PRELUDE = `const net = require('net'), { once } = require('events');
  const storage = new (require('async_hooks').AsyncLocalStorage)();
  const HOST = '127.0.0.1';
  const QUIET_ROUND_TRIPS = 4;
  const EVENTS = ['connectionAttempt', 'connect', 'ready', 'end', 'finish', 'drain', 'error', 'close', 'listening', 'drop'];
  const STATE = ['readyState', 'connecting', 'pending', 'destroyed', 'readableEnded', 'writableEnded', 'writableFinished',
    'bytesRead', 'bufferSize', 'readableLength'];
  const brief = (value) => value instanceof Error ? (value.code ?? value.message) + ' ' + value.syscall
    : Buffer.isBuffer(value) ? value.toString() : Object(value) === value ? 'object' : String(value ?? '-');

  async function start(log, serverOptions, clientOptions) {
    const echo = net.createServer((socket) => socket.pipe(socket)).listen(0, HOST);
    await once(echo, 'listening');
    const probe = net.connect(echo.address().port, HOST);
    await once(probe, 'connect');

    const actors = [];
    let notes = 0;
    function watch(it) {
      const lines = [];
      const note = (name) => (...args) => void (notes++, lines.push(name + ' ' + brief(args[0]) + ' in ' + storage.getStore()));
      for (const name of EVENTS) it.on(name, note(name));
      actors.push({ it, note, lines });
      return it;
    }
    const server = watch(net.createServer({ ...serverOptions, noDelay: true }));
    server.on('connection', actors[0].note('connection')).on('connection', watch);
    watch(new net.Socket({ ...clientOptions, noDelay: true }));

    // Loopback delivers in order, so a round trip of the probe follows all earlier segments.
    async function settle() {
      for (let quiet = 0; quiet < QUIET_ROUND_TRIPS; ) {
        const before = notes;
        probe.write('.');
        await once(probe, 'data');
        quiet = notes === before ? quiet + 1 : 0;
      }
      // The simulator delays the immediates of a turn that has too many.
      await new Promise((resolve) => setTimeout(resolve));
    }
    let steps = 0;
    return {
      // The probe's own port refuses connections, and no other process can take it.
      port: () => server.address()?.port ?? probe.localPort,
      async step(name, act) {
        const actor = { server: actors[0], client: actors[1], accepted: actors.slice(2).at(-1) }[name];
        steps++;
        if (!actor) return;
        await new Promise((resolve) => setImmediate(() => {
          try { storage.run(steps, act, actor.it, actor.note); } catch (error) { actor.note('threw')(error); }
          resolve();
        }));
        await settle();
        // Only the events of one emitter have a defined order.
        for (const [index, { lines }] of actors.entries()) if (lines.length > 0) log(steps, index, ...lines.splice(0));
      },
      stop() {
        for (const { it } of actors.slice(1)) log(stateOf(it)), it.removeAllListeners().on('error', () => {}).destroy();
        server.close(), echo.close(), probe.end();
      },
    };
  }
  // The manual lists bytesWritten after a failed write as a difference.
  const stateOf = (socket) => STATE.map((name) => socket[name]) + ',' + (socket.destroyed || !!socket.errored || socket.bytesWritten);`;

const LISTEN = "it.listen(0, HOST, note('listened'))";
/** The manual lists `connect` and `resetAndDestroy` between `end` and 'finish' as differences. */
const NOT_ENDING = 'it.writableEnded === it.writableFinished';
const CONNECT = `it.pending && !it.connecting && ${NOT_ENDING} && it.connect(port(), HOST, note('connected'))`;
const SERVER_CALLS = [
  LISTEN,
  "it.close(note('closed'))",
  "it.getConnections((_, count) => note('connections')(count))",
  'it.maxConnections = 1',
  "note('state')([it.listening, it.address()?.address].join())",
];
const WRITES = [
  "note('write')(it.write('a', note('written')))",
  "note('write')(it.write('0123456789', note('written')))",
  "it.end('z', note('ended'))",
];
const READ = "it.listenerCount('data') || it.on('data', note('data'))";
const ADDRESSES =
  "note('addresses')([it.remoteAddress, it.remoteFamily, it.connecting || it.localAddress].join())";
const CALLS = [
  READ,
  'it.pause()',
  'it.resume()',
  "note('read')(it.read())",
  'it.cork()',
  'it.uncork()',
  "note('state')(stateOf(it))",
];
const CLOSES = [
  "it.end(note('ended'))",
  'it.end()',
  'it.destroy()',
  "it.destroy(new Error('mine'))",
  'it.destroySoon()',
  `${NOT_ENDING} && it.resetAndDestroy()`,
];

const step = (actor: string, calls: string[]) =>
  `await step('${actor}', (it, note) => { ${calls.join('; ')} });`;

function socketCalls(random: Choices): string[] {
  const calls = random.list(0, 2, () => random.pick(CALLS));
  const insert = (call: string) => calls.splice(random.integer(0, calls.length), 0, call);
  // On real loopback, a closed peer's reset arrives at once, and would fail a second write.
  if (random.chance(0.5)) insert(random.pick(WRITES));
  if (random.chance(0.25)) insert(random.pick(CLOSES));
  if (random.chance(0.15)) calls.unshift(ADDRESSES);
  if (!random.chance(0.15)) return calls;
  const event = random.pick(['connect', 'data', 'end', 'finish', 'error', 'close']);
  if (random.chance(0.3)) insert(`storage.enterWith('${event}')`);
  return [`it.once('${event}', () => { ${calls.join('; ')} })`];
}

function program(random: Choices): string {
  const options = () => ({
    allowHalfOpen: random.chance(0.5),
    highWaterMark: random.pick([4, 1024]),
  });
  const both = [{ ...options(), pauseOnConnect: random.chance(0.2) }, options()];
  const serverCalls = (min: number) => random.list(min, 2, () => random.pick(SERVER_CALLS));
  const connect = () => {
    const calls = random.chance(0.4) ? socketCalls(random).join('; ') : '';
    // Node.js sends nothing for a socket that is destroyed in the tick of its `connect`.
    return step('client', [
      CONNECT,
      /destroy|end/.test(calls) ? `process.nextTick(() => { ${calls} })` : calls,
    ]);
  };
  const sockets = ['client', 'accepted'];
  return [
    `const { step, port, stop } = await start(log, ...${JSON.stringify(both)});`,
    step('server', [LISTEN, ...(random.chance(0.3) ? serverCalls(1) : [])]),
    ...(random.chance(0.15) ? [step('client', socketCalls(random))] : []),
    connect(),
    ...sockets.filter(() => random.chance(0.6)).map((actor) => step(actor, [READ])),
    ...random.list(2, 10, () => {
      if (random.chance(0.8)) return step(random.pick(sockets), socketCalls(random));
      return random.chance(0.5) ? connect() : step('server', serverCalls(1));
    }),
    'stop();',
  ].join('\n');
}

compareGenerated(PRELUDE, 800, program, { settings: 'network: { splitReads: false }', pinned: 40 });
