/**
 * Accounts for each declared option of the calls that copy their options, whose reads `api-surface`
 * cannot observe. An option has the effect that it has in Node.js, stops the run, or is listed
 * with the reason why no case observes it.
 */

import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import ts from 'typescript';
import { loadScenario, runScenario } from '../../../src';
import { writeFiles } from '../process/test-machine';
import { compareWithNode } from './compare-with-node';

/** Each function returns what can be observed of a call with some options. */
const PRELUDE = `const { once } = require('node:events'), fs = require('node:fs'), http = require('node:http'), net = require('node:net');
  const zlib = require('node:zlib'), { text } = require('node:stream/consumers'), host = '127.0.0.1', aborted = AbortSignal.abort();
  const within = (promise) => Promise.race([promise, new Promise((resolve) => setTimeout(resolve, 5000, 'no end').unref())]);
  async function serving(server, use) {
    await once(server.listen(0, host), 'listening');
    try { return await use(server.address().port); } catch (error) { return [error.name, error.code === undefined]; }
    finally { server.close(); server.closeAllConnections?.(); }
  }
  const echo = async (request, response) => response.writeHead(request.url === '/moved' ? 302 : 200, { location: '/' }).end(JSON.stringify([
    request.method, request.url, 'host' in request.headers, ['a', 'authorization', 'pragma', 'sec-fetch-mode'].map((name) => request.headers[name]),
    request.constructor.name, response.constructor.name, request.readableHighWaterMark, response.writableHighWaterMark, await text(request)]));
  const exchange = (server, options) => serving(http.createServer(server, echo), async (port) => {
    const request = http.request({ host, port, ...options(port) }).end(), [response] = await within(once(request, 'response'));
    return [response.statusCode, response.headers['keep-alive'], response.headers.connection, request.socket.timeout ?? 0, await text(response)];
  });
  const request = (options) => exchange({}, typeof options === 'function' ? options : () => options);
  const server = (options, client) => exchange(options, () => client);
  const limits = (options) => (({ headersTimeout, requestTimeout }) => [headersTimeout, requestTimeout])(http.createServer(options));
  const agent = (options) => serving(http.createServer(echo), async (port) => {
    const agent = new http.Agent({ keepAlive: true, ...options }), sockets = [];
    const get = async () => { const request = http.get({ host, port, agent }), [response] = await within(once(request, 'response'));
      sockets.push(request.socket); await text(response); await new Promise(setImmediate); return request.socket.timeout ?? 0; };
    const timeouts = await Promise.all([get(), get(), get()]), free = Object.values(agent.freeSockets).flat();
    await get(), agent.destroy();
    return [timeouts, new Set(sockets).size, free.length, free.indexOf(sockets[3])];
  });
  const fetched = (init, path = '/') => serving(http.createServer(echo), async (port) => {
    const response = await fetch('http://' + host + ':' + port + path, init);
    return [response.status, await response.text()];
  });
  const accepted = (options, client) => { const server = net.createServer(options); return serving(server, async (port) => {
    const sockets = [net.connect({ host, port, ...client })];
    [[sockets[1]]] = await Promise.all([once(server, 'connection'), once(sockets[0], 'connect')]);
    return sockets.map((each) => [each.allowHalfOpen, each.readableHighWaterMark, each.isPaused(), each.destroy() && null]);
  }); };
  const named = { host: 'db.example', family: 4, lookup: (name, query, done) => done(null, host, 4) };
  const DATA = Array.from({ length: 3000 }, (_, i) => i % 700).join();
  const isSmaller = (options) => Math.sign(zlib.deflateSync(DATA, options).length - zlib.deflateSync(DATA).length);
  const codeOf = async (work) => { try { return await work(); } catch (error) { return error.code; } };
  const read = (options) => codeOf(async () => { fs.writeFileSync('file', 'abcdef');
    const stream = fs.createReadStream('file', typeof options === 'function' ? options() : options), chunks = [];
    await once(stream.on('data', (chunk) => chunks.push(chunk)), 'end');
    return [chunks, stream.readableHighWaterMark, stream.autoClose, stream._readableState.emitClose]; });
  const write = (options, name = 'file') => codeOf(async () => { fs.writeFileSync('file', 'abcdef');
    await once(fs.createWriteStream(name, options).end('41'), 'close');
    return [fs.readFileSync(name, 'utf8'), fs.statSync(name).mode & 0o700]; });`;

interface Group {
  /** A file in node_modules, and its interfaces. */
  readonly declared: string;
  /** An expression for each option, or for each list of options. */
  readonly work: Readonly<Record<string, string>>;
  /** A statement for each option. */
  readonly stop?: Readonly<Record<string, string>>;
  /** The options that no case observes, by the reason for that. */
  readonly unobserved?: Readonly<Record<string, string>>;
}

const stops = (call: (option: string) => string, values: Record<string, string>) =>
  Object.fromEntries(Object.entries(values).map(([key, value]) => [key, call(`${key}: ${value}`)]));

const ROUTE = { family: '6', localAddress: `'10.0.0.9'` };
const PARSER = {
  httpValidation: `'relaxed'`,
  insecureHTTPParser: 'true',
  joinDuplicateHeaders: 'true',
  uniqueHeaders: `['a']`,
};
const TCP = {
  'no write waits for an acknowledgment': 'noDelay',
  'probes of an idle connection take too long to compare': 'keepAlive keepAliveInitialDelay',
};

const GROUPS: Record<string, Group> = {
  'http.request': {
    declared: '@types/node/http.d.ts ClientRequestArgs',
    work: {
      'host port method path headers auth': `request({ method: 'put', path: '/a', headers: { a: 1 }, auth: 'a:b' })`,
      'hostname defaultPort': `request((defaultPort) => ({ host: 'unused', hostname: host, port: undefined, defaultPort }))`,
      agent: `request({ agent: false })`,
      createConnection: `request((port) => ({ port: 1, createConnection: () => net.connect(port, host) }))`,
      maxHeaderSize: `request({ maxHeaderSize: 20 })`,
      protocol: `request({ protocol: 'ftp:' })`,
      setHost: `request({ setHost: false })`,
      signal: `request({ signal: aborted })`,
      timeout: `request({ timeout: 9000 })`,
      lookup: `request(named)`,
      localPort: `request((localPort) => ({ localPort }))`,
      setDefaultHeaders: `request({ setDefaultHeaders: false }).then(([status]) => status)`,
    },
    stop: stops((option) => `http.get({ ${option} })`, {
      ...ROUTE,
      ...PARSER,
      socketPath: `'socketPath'`,
    }),
  },
  'http.createServer': {
    declared: '@types/node/http.d.ts ServerOptions',
    work: {
      'IncomingMessage ServerResponse': `server({ IncomingMessage: class A extends http.IncomingMessage {}, ServerResponse: class B extends http.ServerResponse {} })`,
      'headersTimeout requestTimeout': `limits({ headersTimeout: 7, requestTimeout: 9 })`,
      highWaterMark: `server({ highWaterMark: 999 })`,
      keepAliveTimeout: `server({ keepAliveTimeout: 9000 })`,
      keepAliveTimeoutBuffer: `http.createServer({ keepAliveTimeoutBuffer: 7 }).keepAliveTimeoutBuffer`,
      maxHeaderSize: `server({ maxHeaderSize: 20 })`,
      requireHostHeader: `server({ requireHostHeader: false }, { setHost: false })`,
    },
    stop: stops((option) => `http.createServer({ ${option} })`, {
      ...PARSER,
      rejectNonStandardBodyWrites: 'true',
    }),
    unobserved: {
      ...TCP,
      'the tests of http cover it': 'connectionsCheckingInterval',
      'the suite recent-apis covers it': 'shouldUpgradeCallback',
      'the suite http covers it': 'optimizeEmptyRequests',
    },
  },
  'http.Agent': {
    declared: '@types/node/http.d.ts AgentOptions',
    work: {
      keepAlive: `agent({ keepAlive: false })`,
      lookup: `agent(named)`,
      localPort: `request((localPort) => ({ agent: new http.Agent({ localPort }) }))`,
      maxSockets: `[await agent({ maxSockets: 1 }), await agent({ maxSockets: 0 })]`,
      maxFreeSockets: `[await agent({ maxFreeSockets: 1 }), await agent({ maxFreeSockets: 0 })]`,
      maxTotalSockets: `agent({ maxTotalSockets: 1 })`,
      'scheduling timeout': `agent({ scheduling: 'fifo', timeout: 3000 })`,
      'host port': `request((port) => ({ host: 'localhost', port: 1, agent: new http.Agent({ host, port }) }))`,
      agentKeepAliveTimeoutBuffer: `agent({ timeout: 9000, agentKeepAliveTimeoutBuffer: 3000 }).then(([, sockets]) => sockets)`,
      defaultPort: `request((defaultPort) => ({ port: undefined, agent: new http.Agent({ defaultPort }) })).then(([status]) => status)`,
      protocol: `request({ agent: new http.Agent({ protocol: 'ftp:' }) })`,
    },
    stop: stops((option) => `http.get({ agent: new http.Agent({ ${option} }) })`, {
      ...ROUTE,
      proxyEnv: `{ HTTP_PROXY: 'http://n2' }`,
    }),
    unobserved: { 'probes of an idle connection take too long to compare': 'keepAliveMsecs' },
  },
  fetch: {
    declared: 'undici-types/fetch.d.ts RequestInit',
    work: {
      'method headers body mode': `fetched({ method: 'POST', headers: { a: 1 }, body: 'b', mode: 'no-cors' })`,
      cache: `fetched({ cache: 'no-store' })`,
      duplex: `fetched({ method: 'POST', body: (async function* () { yield Buffer.from('a'); })(), duplex: 'half' })`,
      redirect: `fetched({ redirect: 'manual' }, '/moved')`,
      signal: `fetched({ signal: aborted })`,
    },
    stop: stops((option) => `new Request('http://n1', { ${option} })`, {
      dispatcher: '{}',
      integrity: `'a'`,
      referrer: `'http://n1'`,
    }),
    unobserved: {
      'they are for browsers': 'credentials keepalive window',
      'a referrer stops the run': 'referrerPolicy',
    },
  },
  net: {
    declared:
      '@types/node/net.d.ts SocketConstructorOpts ConnectOpts TcpSocketConnectOpts ListenOptions ServerOpts',
    work: {
      'host port allowHalfOpen highWaterMark pauseOnConnect': `accepted({ allowHalfOpen: true, highWaterMark: 9, pauseOnConnect: true }, { allowHalfOpen: true })`,
      lookup: `accepted({}, named)`,
      localPort: `serving(net.createServer(), (port) => once(net.connect({ host, port, localPort: port }), 'connect'))`,
      signal: `(await once(new net.Socket({ signal: aborted }), 'error'))[0].code`,
      reusePort: `codeOf(async () => { const servers = [net.createServer(), net.createServer()];
        for (const each of servers) await once(each.listen({ host, port: servers[0].address()?.port ?? 0, reusePort: true }), 'listening');
        return servers.map((each) => each.close().listening); })`,
    },
    stop: {
      ...stops((option) => `net.connect({ port: 7, ${option} })`, {
        ...ROUTE,
        blockList: '{}',
        fd: '3',
        handle: '{}',
        onread: '{}',
        path: `'path'`,
      }),
      ipv6Only: `net.createServer().listen({ host: '::', ipv6Only: true })`,
    },
    unobserved: {
      ...TCP,
      'the network has no priorities': 'typeOfService',
      'a name has one address': 'hints autoSelectFamily autoSelectFamilyAttemptTimeout',
      'they need fd or path': 'readable writable readableAll writableAll',
      'one process accepts all connections': 'backlog exclusive',
    },
  },
  zlib: {
    declared: '@types/node/zlib.d.ts ZlibOptions',
    work: {
      'level memLevel strategy windowBits': `[{ level: 0 }, { memLevel: 1, windowBits: 9 }, { strategy: 2 }].map(isSmaller)`,
      chunkSize: `Promise.all([5000, undefined, 0].map((chunkSize) => codeOf(async () => { const sizes = [];
        await once(zlib.createGunzip({ chunkSize }).on('data', (bytes) => sizes.push(bytes.length)).end(zlib.gzipSync(DATA + DATA)), 'end');
        return sizes; })))`,
      finishFlush: `zlib.inflateSync(zlib.deflateSync('text').subarray(0, -4), { finishFlush: 2 })`,
      flush: `new Promise((resolve) => { const stream = zlib.createDeflateRaw({ flush: 2 });
        stream.once('data', (bytes) => resolve(zlib.inflateRawSync(bytes, { finishFlush: 2 }))).write('text'); })`,
      maxOutputLength: `codeOf(() => zlib.gzipSync(DATA, { maxOutputLength: 9 }))`,
    },
    stop: stops((option) => `zlib.createGzip({ ${option} })`, {
      dictionary: 'Buffer.alloc(1)',
      info: 'true',
      rejectGarbageAfterEnd: 'true',
    }),
  },
  'fs streams': {
    declared: '@types/node/fs.d.ts StreamOptions ReadStreamOptions WriteStreamOptions',
    work: {
      'start end encoding highWaterMark': `[await read({ start: 1, end: 3, encoding: 'hex', highWaterMark: 2 }), await read({ highWaterMark: undefined })]`,
      'fd autoClose emitClose': `read(() => ({ fd: fs.openSync('file'), autoClose: false, emitClose: false }))`,
      flags: `write({ flags: 'r+', start: 2, encoding: 'hex' })`,
      mode: `write({ mode: 0o400 }, 'new')`,
      signal: `[await read({ signal: aborted }), await write({ signal: aborted })]`,
      'fs flush': `write({ flush: true, fs: { ...fs, fsync: (_, done) => done({ code: 'own' }) } })`,
    },
    stop: {
      writev: `fs.createWriteStream('file', { fs: { open() {}, close() {}, writev() {} } })`,
    },
  },
};

function declaredOptions(declared: string): string[] {
  const [file, ...names] = declared.split(' ');
  const path = join(dirname(require.resolve('@types/node/package.json')), '../..', file!);
  const options: string[] = [];
  const visit = (node: ts.Node): void => {
    if (!ts.isInterfaceDeclaration(node)) node.forEachChild(visit);
    else if (names.includes(node.name.text))
      options.push(...node.members.map(({ name }) => (name as ts.Identifier).text));
  };
  visit(ts.createSourceFile(path, readFileSync(path, 'utf8'), ts.ScriptTarget.Latest));
  return options.filter((name) => !name.startsWith('_'));
}

const groups = Object.entries(GROUPS);

test.each(groups)('each declared option of %s is accounted for', (_, group) => {
  const { work, stop = {}, unobserved = {} } = group;
  const known = [...Object.keys({ ...work, ...stop }), ...Object.values(unobserved)]
    .join(' ')
    .split(' ');
  const declared = declaredOptions(group.declared);
  expect(declared.length).toBeGreaterThan(5);
  expect(declared.filter((name) => !known.includes(name))).toEqual([]);
});

const workingCases = groups.flatMap(([call, { work }]) =>
  Object.entries(work).map(
    ([names, code]) => [`${call} follows ${names}`, `return ${code};`] as const,
  ),
);

compareWithNode(PRELUDE, Object.fromEntries(workingCases));

describe('an option that cannot be simulated', () => {
  const cases = groups.flatMap(([call, { stop = {} }]) =>
    Object.entries(stop).map(([name, code]) => ({ call, name, code })),
  );
  // A parameter selects the case, so that the plug-in is compiled once.
  const directory = writeFiles({
    'plugin.js': `const fs = require('fs'), http = require('http'), net = require('net'), zlib = require('zlib');
      const CASES = { ${cases.map(({ code }, i) => `case${i}: () => ${code}`).join()} };
      module.exports = { name: 'stops', async: true, ownsNode: true,
        parameters: { index: { what: 'The case.', kind: 'word', words: Object.keys(CASES), default: 'case0' } },
        create: (host, { index }) => (setTimeout(CASES[index], 1), {}) };`,
    ...Object.fromEntries(
      cases.map((_, i) => [
        `${i}.yaml`,
        `protocol: ./plugin.js\nduration: 1s\ncluster: { nodes: 2, membership: { index: case${i} } }`,
      ]),
    ),
  });

  test.each(cases)('stops the run by name: $name of $call', (each) => {
    const scenario = loadScenario(join(directory, `${cases.indexOf(each)}.yaml`));
    expect(() => runScenario(scenario)).toThrow(new RegExp(`${each.name}.*simulation`));
  });
});
