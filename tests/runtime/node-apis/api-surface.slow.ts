/**
 * Walks the API of Node.js, and looks for each part of it in the simulator.
 * Under the release that `node-api.json` describes, it also fails if that file is out of date.
 */

import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import ts from 'typescript';
import { PACKAGE_ROOT } from '../../../src/common/bundle';
import { outputOf, run, writeFiles } from '../process/test-machine';
import { FIND_DIFFERENCES, LIST_PROPERTIES, type Property } from './api-properties';
import { compareWithNode } from './compare-with-node';

/** Runs on both sides. Objects that no export leads to come from `instances`. */
const COMMON = `
  const load = (name) => (name === 'global' ? globalThis : process.getBuiltinModule('node:' + name));
  const [crypto, dgram, events, fs, http, net, readline, stream, timers, util, zlib] =
    'crypto dgram events fs http net readline stream timers/promises util zlib'.split(' ').map(load);
  const ignore = () => {};
  async function instances(use) {
    fs.writeFileSync('file', 'text');
    const server = http.createServer().listen(0, '127.0.0.1');
    await events.once(server, 'listening');
    const client = http.get({ host: '127.0.0.1', port: server.address().port });
    const [request, response] = await events.once(server, 'request');
    response.write('a');
    const [reply] = await events.once(client, 'response');
    const all = { server, client, request, response, reply, socket: request.socket, agent: client.agent,
      timeout: setTimeout(ignore), immediate: setImmediate(ignore), stats: fs.statSync('file'),
      entry: fs.readdirSync('.', { withFileTypes: true })[0], handle: await fs.promises.open('file'),
      input: fs.createReadStream('file').resume(), output: fs.createWriteStream('file').end(), udp: dgram.createSocket('udp4'),
      gzip: zlib.createGzip(), hash: crypto.createHash('md5'), key: crypto.createSecretKey('key'),
      lines: readline.createInterface(stream.Readable.from([])), performance, crypto: globalThis.crypto };
    // A stream that opened its file after the case had ended would look in the next case's directory.
    const streamsClosed = [all.input, all.output].map((each) => events.once(each, 'close'));
    try { return use(all); }
    finally { reply.on('error', ignore); server.close().closeAllConnections(); all.udp.close(); await Promise.all([all.handle.close(), ...streamsClosed]); }
  }
  const signal = new AbortController().signal, emitter = new events();
  const WITH_OPTIONS = {
    'events.once': (options) => events.once(emitter, 'a', options),
    'events.on': (options) => events.on(emitter, 'a', options),
    'timers.setTimeout': (options) => timers.setTimeout(1, 1, options),
    'new Event': (options) => new Event('a', options),
    addEventListener: (options) => signal.addEventListener('a', ignore, options),
    structuredClone: (options) => structuredClone(1, options),
    'crypto.createHash': (options) => crypto.createHash('md5', options),
    'crypto.createHmac': (options) => crypto.createHmac('md5', 'key', options),
    'zlib.gzipSync': (options) => zlib.gzipSync('a', options),
    'querystring.parse': (options) => load('querystring').parse('a', '&', '=', options),
    'readline.createInterface': (options) => readline.createInterface(Object.assign(options, { input: stream.Readable.from([]) })),
    'dns.lookup': (options) => load('dns').promises.lookup('127.0.0.1', options),
    'net.createServer': (options) => net.createServer(options),
    'new net.Socket': (options) => new net.Socket(options),
    'dgram.createSocket': (options) => dgram.createSocket(Object.assign(options, { type: 'udp4' })).close(),
    'new Request': (options) => new Request('http://a', options),
    'new Response': (options) => new Response('', options),
    'fs.writeFile': (options) => fs.promises.writeFile('file', 'a', options),
    'fs.appendFileSync': (options) => fs.appendFileSync('file', 'a', options),
    'fs.readFile': (options) => fs.promises.readFile('file', options),
    'fs.statSync': (options) => fs.statSync('file', options),
    'fs.mkdirSync': (options) => fs.mkdirSync('directory', options),
    'fs.readdirSync': (options) => fs.readdirSync('.', options),
    'fs.createReadStream': (options) => events.once(fs.createReadStream('file', options).resume(), 'close'),
    'fs.createWriteStream': (options) => events.once(fs.createWriteStream('file', options).end('a'), 'close'),
  };
  /** Returns the options that a function reads. A copy of the options would hide its reads. */
  async function optionsRead(name) {
    const read = new Set();
    let isCopied = false;
    const options = new Proxy({}, { get: (all, key) => (read.add(key), all[key]), ownKeys: (all) => ((isCopied = true), Reflect.ownKeys(all)) });
    const result = WITH_OPTIONS[name](options);
    if (name !== 'events.once') await result;
    return { isCopied, read: [...read].filter((key) => typeof key === 'string') };
  }`;

const LIST = `${COMMON}
  const isPublic = (key) => !/^(_|(constructor|length|name|prototype|caller|arguments|super_|withoutStackTrace)$)/.test(key);
  const namesOf = (object) => Object.getOwnPropertyNames(object).filter(isPublic);
  const inherited = (object) => (object && object !== Object.prototype ? [...namesOf(object), ...inherited(Object.getPrototypeOf(object))] : []);
  const classes = [];
  // Loading domain or repl changes other modules.
  for (const name of ['global', ...load('module').builtinModules].filter((each) => !/^(_|node:|domain$|repl$)/.test(each)))
    for (const key of namesOf(load(name))) {
      const value = load(name)[key];
      if (typeof value === 'function' && value.name === key && /^[A-Z]/.test(key))
        classes.push({ path: [name, key], isCallable: name !== 'global' && /^function \\w+\\((?!\\) { \\[native)/.test(value) });
    }
  (async () => {
    const fields = await instances((all) => Object.entries(all).flatMap(([name, object]) =>
      [...new Set(inherited(object))].filter((key) => ![undefined, null].includes(object[key])).map((key) => [name, key])));
    const options = [];
    for (const name in WITH_OPTIONS) options.push([name, (await optionsRead(name)).read]);
    process.stdout.write(JSON.stringify({ version: process.version, classes, fields, options }), () => process.exit());
  })();`;

interface Api {
  version: string;
  classes: { path: string[] }[];
  fields: [instance: string, key: string][];
  options: [call: string, names: string[]][];
}

const cwd = writeFiles({ 'list.js': LIST, 'properties.js': LIST_PROPERTIES });
const onNode = (file: string): unknown =>
  JSON.parse(
    execFileSync(process.execPath, ['--no-warnings', file], {
      cwd,
      encoding: 'utf8',
      maxBuffer: 2 ** 24,
    }),
  );
const real = onNode('list.js') as Api;

/** Returns a line for each member and constant of a description. It ends with the member's name. */
function linesOf(description: unknown, path = ''): string[] {
  return Object.entries(description as object).flatMap(([key, value]: [string, unknown]) => {
    if (path.endsWith(' members'))
      return String(value)
        .split(' ')
        .map((name) => `${path} ${key} ${name}`);
    return Object(value) === value ? linesOf(value, `${path} ${key}`) : `${path} ${key}`;
  });
}

/** Returns the names of the members that this release of Node.js has added or changed. */
function namesOfOtherRelease(): Set<string | undefined> {
  const text = readFileSync(join(PACKAGE_ROOT, 'src/runtime/process/node-api.json'), 'utf8');
  const recorded = JSON.parse(text) as { global: { version: string } };
  if (recorded.global.version === real.version) return new Set();
  const known = new Set(linesOf(recorded));
  const present = linesOf(onNode(join(PACKAGE_ROOT, 'scripts/build/node-api.js')));
  return new Set(present.filter((line) => !known.has(line)).map((line) => line.split(' ').at(-1)));
}
const changed = namesOfOtherRelease();
const isDescribed = ({ path }: { path: string[] }) =>
  !path.slice(1).some((key) => changed.has(key));
const properties = (onNode('properties.js') as Property[]).filter(isDescribed);

/** A member is public if the type declarations of Node.js have it. */
const declarations = dirname(require.resolve('@types/node/package.json'));
const declared = new Set<string>();
const declaredOptions = new Set<string>();
function collectMembers(node: ts.Node): void {
  if (ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node)) {
    const isOptions = /Opts|Options|Args|Init/.test(node.name!.text);
    for (const { name } of node.members)
      if (name && ts.isIdentifier(name)) (isOptions ? declaredOptions : declared).add(name.text);
  } else node.forEachChild(collectMembers);
}
for (const file of readdirSync(declarations, { recursive: true, encoding: 'utf8' })) {
  if (!file.endsWith('.d.ts') || /inspector|http2|test|tls|tty|repl|v8/.test(file)) continue;
  const text = readFileSync(join(declarations, file), 'utf8');
  collectMembers(ts.createSourceFile(file, text, ts.ScriptTarget.Latest));
}

/** Options that cannot change a result in the simulation, by the reason for that. */
const WITHOUT_EFFECT = {
  'Node.js only checks them': 'passive objectMode readableObjectMode writableObjectMode priority',
  'they are for hashes that stop the run': 'functionName customization',
  'they are for terminals':
    'completer history historySize tabSize removeHistoryDuplicates escapeCodeTimeout',
  'a name has one address': 'hints verbatim order',
};

/** The differences that the manual lists, and those of the test environment. */
const KNOWN = [
  // These are evaluated on first use.
  /^global\.[A-Z]\w+: accessor configurable, not data writable configurable/,
  /^(path(\/posix)?\.win32|process\.mainModule|readline\.promises|url\.Url|util\.types): accessor enumerable configurable, not data enumerable/,
  // A gap is not enumerable, so that copying works.
  /^global\.Navigator\.prototype\.locks: accessor configurable,/,
  // Simulated instances have these as fields.
  /^http\.\w+\.prototype\.(path|socket): /,
  // The internal state of a stream is that of the package readable-stream.
  /^stream\.\w+\.(Read|Writ)ableState\.prototype\.\w+: absent/,
  // Jest defines these in its realm.
  /^global\.(Symbol\.(asyncD|d)ispose|Error\.prepareStackTrace): data enumerable/,
  // A stream would call a stand-in for these.
  /^(fs\.\w+Stream|net\.Socket)\.prototype\.(_construct: absent|_writev: null)/,
];

/** These are declared only for other classes. */
const UNDOCUMENTED = /^(server\.highWaterMark|(in|out)put\.(flags|mode|flush)|input\.end)$/;

const api = {
  classes: real.classes.filter(isDescribed),
  fields: real.fields.filter(
    (each) => declared.has(each[1]) && !changed.has(each[1]) && !UNDOCUMENTED.test(each.join('.')),
  ),
  options: real.options.map(([call, names]) => [
    call,
    names.filter(
      (name) =>
        (declaredOptions.has(name) || declared.has(name)) &&
        !Object.values(WITHOUT_EFFECT).join(' ').split(' ').includes(name),
    ),
  ]),
};

test('the walk reaches the whole API', () => {
  expect(properties.length).toBeGreaterThan(4000);
  expect(api.classes.length).toBeGreaterThan(150);
  expect(api.fields.length).toBeGreaterThan(500);
  expect(api.options.flatMap(([, names]) => names).length).toBeGreaterThan(50);
});

test('every own property has the kind and descriptor of the real one, or stops the run', () => {
  const list = JSON.stringify(JSON.stringify(properties));
  const lines = outputOf({ 'main.js': FIND_DIFFERENCES, 'properties.json': list });
  expect(lines.filter((line) => !KNOWN.some((each) => each.test(line)))).toEqual([]);
});

test('code that tests for a missing internal member takes its fallback', () => {
  const source = `const udp = require('dgram').createSocket('udp4'), own = { a: 1, _kill() { return this.a; } };
    console.log(typeof process._kill, '_kill' in process, process._kill?.(), udp._handle?.fd, udp?._handle == null, udp._handle || 2, own._kill?.());
    udp.close();`;
  expect(outputOf({ 'main.js': source })).toEqual(['undefined false undefined undefined true 2 1']);
});

test('a test of an internal member can go through a variable, and calls no getter', () => {
  const source = `const socket = new (require('net').Socket)(), handle = socket._handle, { _connecting } = socket, { _kill: kill } = process;
    const own = { handle: { fd: 1 }, get _handle() { throw new Error('read'); } };
    if (handle) handle.ref();
    console.log(!_connecting, handle?.fd, kill?.(), own.handle?.fd, '_handle' in own, '_handle' in socket);`;
  expect(outputOf({ 'main.js': source })).toEqual(['true undefined undefined 1 true false']);
});

test.each([
  [`const { _errnoException } = require('util'); _errnoException()`, 'util._errnoException'],
  [`new (require('net').Socket)()._handle.ref()`, 'net.Socket.prototype._handle.ref'],
])('%s stops the run by name', (source, name) => {
  const message: unknown = expect.stringContaining(`${name} is not available`);
  expect(run({ 'main.js': source }).end).toMatchObject({ kind: 'unsupported', message });
});

// Each case returns the gaps that it finds, and Node.js has none.
compareWithNode(
  `${COMMON}
  const API = ${JSON.stringify(api)};
  const isStandIn = (value) => typeof value?.noSuchMember === 'function';
  const classes = () => API.classes.map(({ path, isCallable }) => ({ name: path.join('.'), owner: load(path[0]), key: path[1], isCallable }));`,
  {
    'classes have their names': `
      return classes().filter(({ owner, key }) => !isStandIn(owner[key]) && owner[key].name !== key).map(({ name }) => name);`,
    'a constructor that is a function can initialize an object of a subclass': `
      const ARGUMENTS = { 'crypto.Hash': ['md5'], 'crypto.Hmac': ['md5', 'key'], 'dgram.Socket': ['udp4'], 'fs.ReadStream': ['file'],
        'fs.WriteStream': ['file'], 'http.ServerResponse': [{ method: 'GET', url: '/' }], 'readline.Interface': [stream.Readable.from([])],
        'http.ClientRequest': [{ createConnection: () => new stream.PassThrough() }] };
      fs.writeFileSync('file', '');
      const gaps = [], streamsClosed = [];
      for (const { name, owner, key, isCallable } of classes()) {
        // Each of these needs something real, or is not meant to be called by a program.
        if (!isCallable || isStandIn(owner[key]) || /^(assert|buffer|child|cluster|console|crypto.(?!H)|fs.Stats|tls|tty|http2|https.Server|stream.web.ReadableStreamTee|zlib.Brotli)/.test(name)) continue;
        const self = Object.create(owner[key].prototype);
        try { owner[key].apply(self, ARGUMENTS[name] ?? []); } catch (error) { gaps.push(name + ': ' + error.message); }
        self.on?.('error', ignore);
        if (name === 'dgram.Socket') self.close();
        if (/^fs.(Read|Write)Stream/.test(name)) streamsClosed.push(events.once(self.destroy(), 'close'));
      }
      await Promise.all(streamsClosed);
      return gaps;`,
    'objects have the documented members of the real ones': `
      return instances((all) => API.fields.filter(([name, key]) => !(key in all[name])).map((each) => each.join('.')));`,
    'a shared buffer grows, and a stack hook can call the one that it replaces': `
      const buffer = new SharedArrayBuffer(1, { maxByteLength: 4 }), original = Error.prepareStackTrace;
      buffer.grow(3);
      log(buffer.byteLength, buffer.growable, new SharedArrayBuffer(1).growable, process.mainModule === require.main);
      await attempt(() => buffer.grow(2));
      Error.prepareStackTrace = (error) => original(error, ['a', 'b']) + '!';
      log(new TypeError('text').stack);
      Error.prepareStackTrace = original;`,
    'a test double can assign to an accessor that has a setter': `
      const request = new http.IncomingMessage(null), response = new http.ServerResponse(request);
      return [Reflect.set(response, '_headers', {}), Reflect.set(request, 'connection', 1), request.connection, Reflect.set(response, 'headersSent', true)];`,
    'packages copy modules, and recognize buffers by their getters': `
      const copy = util._extend({ ...load('assert') }, { a: 1 });
      log(copy.a, copy.ok(true), Object.hasOwn(load('assert/strict'), 'equal'), util._extend({}, 'text'));
      const { get } = Object.getOwnPropertyDescriptor(SharedArrayBuffer.prototype, 'byteLength');
      copy.throws(() => get.call(new ArrayBuffer(1)), TypeError);
      return get.call(new SharedArrayBuffer(4));`,
    'modules and objects can be copied, and accessors can be assigned': `
      const copy = (object) => { const all = {}; for (const key in object) all[key] = object[key]; return all; };
      for (const name of load('module').builtinModules) if (!/^(node:|domain$|repl$)/.test(name)) copy(load(name));
      await instances((all) => Object.values(all).forEach(copy));
      const { ReadStream } = fs, os = load('os');
      fs.ReadStream = 1;
      // An optional API that is not simulated looks absent.
      log(fs.ReadStream, Object.keys(globalThis).filter((key) => key !== 'sessionStorage').sort(), String(os.type), console._stdout === process.stdout);
      fs.ReadStream = ReadStream;
      const { types } = util;
      util.types = 2;
      log(util.types, fetch.name);
      util.types = types;`,
    'modules load in the opposite order too': `
      return load('module').builtinModules.filter((name) => !/^(_|node:|domain$|repl$)/.test(name)).reverse().every(load);`,
    'a UDP port is not shared unless both sockets have reuseAddr': `
      const [first, second] = [false, true].map((reuseAddr) => dgram.createSocket({ type: 'udp4', reuseAddr, ipv6Only: false }));
      await events.once(first.bind(0, '127.0.0.1'), 'listening');
      const { port } = first.address();
      log((await events.once(second.bind(port, '127.0.0.1'), 'error'))[0].code);
      await events.once(first.close(), 'close');
      await events.once(second.bind(port, '127.0.0.1'), 'listening');
      second.close();`,
    'functions read the options that the real ones read': `
      const gaps = [];
      for (const [name, expected] of API.options) {
        const { read, isCopied } = await optionsRead(name);
        if (!isCopied) gaps.push(...expected.filter((key) => !read.includes(key)).map((key) => name + ': ' + key));
      }
      // Node.js only checks this one.
      return gaps.filter((gap) => gap !== 'fs.readdirSync: signal');`,
  },
);
