/** The HTTP client, `fetch` and the HTTP server, each against a TCP peer that misbehaves. */

import { type Choices, compareGenerated } from './compare-generated';

const PRELUDE = `const http = require('http'), net = require('net'), { once } = require('events');
  const storage = new (require('async_hooks').AsyncLocalStorage)();
  const host = '127.0.0.1', QUIET_ROUND_TRIPS = 4;
  const OUTGOING = 'socket continue information abort drain finish error close', INCOMING = 'aborted end error close';
  const brief = (value) => value instanceof Error ? [value.name, value.code ?? value.message, brief(value.cause)].join(' ').trim()
    : value instanceof Object && !Buffer.isBuffer(value) && !Array.isArray(value) ? '' : String(value ?? '');
  const stateOf = (it) => [it.destroyed, it.headersSent, it.writableEnded, it.complete, it.aborted, it.reusedSocket];
  const listen = async (server) => (await once(server.listen(0, host), 'listening'), server);

  async function start(log) {
    const echo = await listen(net.createServer((socket) => socket.pipe(socket)));
    const probe = net.connect(echo.address().port, host);
    // Only the events of one exchange, or of one peer, have a defined order.
    const lines = new Map(), peers = [];
    let notes = 0, steps = 0;
    const add = (owner, text) => void (notes++, lines.set(owner, (lines.get(owner) ?? '') + text));
    const note = (owner, name) => (value) => add(owner, [name, brief(value), 'in', storage.getStore()].join(' ') + '; ');
    return {
      note, peers,
      watch(owner, name, emitter, events) {
        for (const event of events.split(' ')) emitter.on(event, note(owner, name + ' ' + event));
        return emitter;
      },
      addPeer(socket) {
        const owner = 'peer ' + peers.length, onClosed = () => add(owner, '<closed>');
        socket.setNoDelay().on('data', (bytes) => (peers.current = socket, add(owner, bytes))).on('end', onClosed).on('error', onClosed);
        peers.push(socket);
      },
      async step(act) {
        await new Promise((resolve) => setTimeout(() => {
          try { storage.run(++steps, act); } catch (error) { note('program', 'threw')(error); }
          resolve();
        }));
        // Loopback delivers in order, so a round trip of the probe follows all earlier segments.
        for (let quiet = 0; quiet < QUIET_ROUND_TRIPS; ) {
          const before = notes;
          probe.write('.');
          await once(probe, 'data');
          quiet = notes === before ? quiet + 1 : 0;
        }
        for (const [owner, text] of [...lines].sort()) log(steps, owner, text.replace(/127.0.0.1:\\d+|Date: .*|x{100,}/g, '_'));
        lines.clear();
      },
      stop(server) {
        for (const peer of peers) peer.destroy();
        server.close(), server.closeAllConnections?.(), echo.close(), probe.end();
      },
    };
  }

  // Node.js cancels the body of a response when it collects that as garbage.
  const responses = [];
  // The first fetch of Node.js compiles its parser on another thread, for which no step would wait.
  async function warmUp() {
    const server = await listen(http.createServer((_, response) => response.setHeader('Connection', 'close').end()));
    await fetch('http://' + host + ':' + server.address().port);
    server.close();
  }`;

const CHUNKED = 'Transfer-Encoding: chunked\r\n\r\n';
/** The last headers of a message, and its body. */
const BODIES = [
  '\r\n',
  'Content-Length: 0\r\n\r\n',
  'Content-Length: 5\r\n\r\nhello',
  `${CHUNKED}2\r\nhe\r\n3;a=b\r\nllo\r\n0\r\n\r\n`,
  `${CHUNKED}A\r\n0123456789\r\n0\r\nSum: 1\r\n\r\n`,
];
const BAD_BODIES = [
  '\r\n{"no":"length"}',
  'Content-Length: 9\r\n\r\nshort',
  'Content-Length: 3\r\n\r\nsurplus',
  'Content-Length: NaN\r\n\r\n',
  'Content-Length: -1\r\n\r\n',
  'Content-Length: 1\r\nContent-Length: 1\r\n\r\na',
  `${CHUNKED}no size\r\n`,
  `${CHUNKED}2\r\nhe\r\n`,
  'no-colon\r\n\r\n',
  'Control: \x01\r\n\r\n',
  `Long: ${'x'.repeat(17_000)}\r\n\r\n`,
];
/** The parser of `fetch` is more lenient, as the manual says. */
const BAD_EXCEPT_FOR_FETCH = [
  `Content-Length: 1\r\n${CHUNKED}0\r\n\r\n`,
  `${CHUNKED}2\r\nhello\r\n0\r\n\r\n`,
  'Bare: line feed\n\r\n',
  'Space : 1\r\n\r\n',
  ': no name\r\n\r\n',
];
const ALL_BAD = [...BAD_BODIES, ...BAD_EXCEPT_FOR_FETCH];
const CONNECTION = ['', '', '', 'Connection: close\r\n', 'Connection: keep-alive\r\n'];
const CLOSES = ['peer()?.end()', 'peer()?.resetAndDestroy()'];

const versionOf = (random: Choices) => (random.chance(0.1) ? 'HTTP/1.0' : 'HTTP/1.1');
const restOf = (random: Choices, bad: string[]) =>
  random.pick(CONNECTION) + random.pick(random.chance(0.3) ? bad : BODIES);

function responseOf(random: Choices, isForFetch: boolean): string {
  if (random.chance(0.05))
    return random.pick(['-ERR unknown', 'HTTP/1.1 OK\r\n\r\n', 'HTTP/7.7 200 OK\r\n\r\n']);
  const interim = random.chance(0.15)
    ? `HTTP/1.1 ${random.pick([100, 102, 103])} Wait\r\n\r\n`
    : '';
  const status = random.pick(['200 OK', '200 OK', '200', '500 Not OK', '204 None', '304 Same']);
  // A connection is either not kept at all, or kept for longer than any case takes.
  const hint = `Keep-Alive: timeout=${random.chance(0.1) ? 1 : 600}`;
  // The parser of `fetch` would read a body even after these statuses.
  const rest =
    isForFetch && /^[23]04/.test(status)
      ? '\r\n'
      : restOf(random, isForFetch ? BAD_BODIES : ALL_BAD);
  return `${interim}${versionOf(random)} ${status}\r\n${hint}\r\n${rest}`;
}

function requestOf(random: Choices): string {
  if (random.chance(0.05))
    return random.pick(['get / HTTP/1.1\r\n', 'GET /a b HTTP/1.1\r\n', 'GET / HTTP/1.1\r\n\r\n']);
  const expect = random.chance(0.15) ? `Expect: ${random.pick(['100-continue', 'magic'])}\r\n` : '';
  const method = random.pick(['GET', 'POST', 'POST', 'HEAD']);
  return `${method} /a ${versionOf(random)}\r\nHost: a\r\n${expect}${restOf(random, ALL_BAD)}`;
}

/** Returns the steps in which the peer sends a text. Many cuts are near its end, in the body. */
function sends(random: Choices, text: string): string[] {
  const cuts = random.list(
    0,
    2,
    () => text.length - random.below(Math.min(text.length, random.pick([10, 200]))),
  );
  return [0, ...cuts.sort((a, b) => a - b)]
    .map((start, index) => text.slice(start, cuts[index]))
    .map((piece) =>
      JSON.stringify(piece).replace(/x{100,}/, ({ length }) => `" + 'x'.repeat(${length}) + "`),
    )
    .map((piece) => `peer()?.write(${piece})`);
}

/** Inserts up to `max` of `others` anywhere after the first step. */
function mixed(random: Choices, steps: string[], others: string[], max: number): string[] {
  for (const other of random.list(0, max, () => random.pick(others)))
    steps.splice(random.integer(1, steps.length), 0, other);
  return steps;
}

const programOf = (setup: string, steps: string[]) => `
  const { note, watch, peers, addPeer, step, stop } = await start(log);
  const peer = () => peers.current?.writable ? peers.current : undefined;
  let it, count = 0;
  ${setup}
  ${steps.map((step) => `await step(() => { ${step}; });`).join('\n  ')}
  stop(server);`;

/** The steps decide where a message is cut, so the simulator must not cut it again. */
function compare(generate: (random: Choices) => string): void {
  compareGenerated(PRELUDE, 240, generate, { settings: 'network: { splitReads: false }' });
}

const RAW_SERVER = `const server = await listen(net.createServer(addPeer)), url = 'http://' + host + ':' + server.address().port;`;
const READ = "it.incoming?.on('data', it.note('data'))";
const WRITE = "it.note('wrote')(it.outgoing.write('a', it.note('written')))";
const END = "it.outgoing.end(it.note('ended'))";
const END_WITH_BODY = "it.outgoing.end('b', it.note('ended'))";
const ACTIONS = [
  ...[READ, WRITE, END, END_WITH_BODY, `${WRITE}, ${END_WITH_BODY}`],
  "it.note('wrote')(it.outgoing.write('x'.repeat(17000)))",
  'it.outgoing.flushHeaders()',
  'it.outgoing.destroy()',
  "it.outgoing.destroy(new Error('mine'))",
  'it.incoming?.destroy()',
  "it.incoming?.destroy(new Error('mine'))",
  'it.outgoing.socket?.destroy()',
  "it.note('state')([stateOf(it.outgoing), stateOf(it.incoming ?? {})])",
];

describe('http.request', () => {
  compare((random) => {
    const actions = [...ACTIONS, 'it.outgoing.abort()', 'it.controller.abort()'];
    const setup = `${RAW_SERVER}
  const agent = new http.Agent({ keepAlive: ${random.chance(0.8)}, maxSockets: ${random.pick([1, Infinity])} });
  function send(method, onResponse) {
    const id = 'exchange ' + count++, controller = new AbortController();
    const outgoing = watch(id, 'request', http.request(url, { method, agent, signal: controller.signal }), OUTGOING);
    const own = (it = { outgoing, controller, note: (name) => note(id, name) });
    outgoing.on('response', (response) => {
      own.note('response')([response.statusCode, response.statusMessage, response.rawHeaders]);
      own.incoming = watch(id, 'response', response, INCOMING);
      onResponse(own);
    });
  }`;
    const exchanges = random.list(1, 3, () => {
      const method = random.pick(['GET', 'POST', 'POST', 'HEAD']);
      const [first, onResponse] = [END, READ].map((usual) =>
        random.chance(0.7) ? usual : random.pick(actions),
      );
      const steps = [
        `send('${method}', (it) => { ${onResponse!} }), ${first!}`,
        ...sends(random, responseOf(random, false)),
      ];
      return mixed(random, mixed(random, steps, actions, 2), CLOSES, 1);
    });
    return programOf(setup, exchanges.flat());
  });
});

describe('fetch', () => {
  compare((random) => {
    const read = "it.response?.text().then(it.note('text'), it.note('no text'))";
    const actions = [
      ...[read, 'it.controller.abort()', "it.controller.abort(new Error('mine'))"],
      "it.response?.body?.cancel().then(it.note('canceled'), ({ name }) => it.note('not canceled')(name))",
    ];
    const setup = `await warmUp(); ${RAW_SERVER}
  function send(init, onResponse) {
    const id = 'exchange ' + count++, own = (it = { controller: new AbortController(), note: (name) => note(id, name) });
    fetch(url, { ...init, signal: own.controller.signal }).then((response) => {
      own.note('response')([response.status, ...response.headers]);
      responses.push(response);
      onResponse(Object.assign(own, { response }));
    }, own.note('failed'));
  }`;
    const exchanges = random.list(1, 3, () => {
      const init = random.pick(['{}', '{}', "{ method: 'POST', body: 'b' }", "{ method: 'HEAD' }"]);
      const steps = [
        `send(${init}, (it) => { ${random.chance(0.6) ? read : ''} })`,
        ...sends(random, responseOf(random, true)),
      ];
      return mixed(random, mixed(random, steps, actions, 2), CLOSES, 1);
    });
    return programOf(setup, exchanges.flat());
  });
});

describe('http.Server', () => {
  compare((random) => {
    const usual = [READ, END_WITH_BODY, `${READ}.on('end', () => ${END_WITH_BODY})`];
    const handlers = random.list(
      3,
      3,
      () => `(it) => { ${random.pick(random.chance(0.7) ? usual : ACTIONS)} }`,
    );
    const setup = `const handlers = [${handlers.join(', ')}];
  const server = await storage.run('server', listen, http.createServer({ keepAliveTimeout: 600000 }, (request, response) => {
    const id = 'exchange ' + count;
    it = { incoming: watch(id, 'request', request, INCOMING), outgoing: watch(id, 'response', response, OUTGOING), note: (name) => note(id, name) };
    it.note('request')([request.method, request.url, request.rawHeaders]);
    handlers[count++ % handlers.length](it);
  }));
  server.maxRequestsPerSocket = ${random.pick([0, 0, 0, 1, 2])};
  if (${random.chance(0.4)}) server.on('clientError', (error, socket) => (note('server', 'clientError')(error), socket.destroy()));`;
    const connect = 'peer() ?? addPeer((peers.current = net.connect(server.address().port, host)))';
    const actions = ACTIONS.map((action) => `if (it) ${action}`);
    const exchanges = random.list(1, 3, () => {
      const steps = sends(random, random.list(1, 2, () => requestOf(random)).join(''));
      return [connect, ...mixed(random, mixed(random, steps, actions, 3), CLOSES, 1)];
    });
    return programOf(setup, exchanges.flat());
  });
});
