/** Recent APIs, which not every browser has or which packages test for. */

import { DESCRIBED } from '../../../src/runtime/compiler/later-apis';
import { OPTIONAL_NAMES } from '../../../src/runtime/optional-apis';
import { outputOf, run } from '../process/test-machine';
import { compareWithNode, packagePath } from './compare-with-node';

compareWithNode(
  `const fs = require('fs'), http = require('http'), util = require('util'), stream = require('stream');
  const { once } = require('events'), { WebSocketServer } = require(${packagePath('ws')});
  const nameOf = (work) => { try { work(); } catch (error) { return typeof error.code === 'string' ? error.code : error.name; } };
  const next = (target, type) => new Promise((resolve) => target.addEventListener(type, resolve, { once: true }));
  async function listen(server) {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return 'http://127.0.0.1:' + server.address().port;
  }`,
  {
    iterators: `
      function* numbers() { try { for (let n = 0; ; n++) yield n; } finally { log('closed'); } }
      log(numbers().drop(1).filter((n) => n % 2).flatMap((n) => [n, -n]).map(String).take(3).toArray());
      log(numbers().find((n) => n > 1), numbers().some(Boolean), numbers().every(Boolean), new Map([[1, 2]]).values().reduce((a, b) => a + b, 1));
      class Ones extends Iterator { next() { return { value: 1 }; } }
      const plain = Iterator.from({ next: () => ({ value: 2 }) }), own = [].keys();
      new Ones().take(1).forEach(log);
      log([...plain.take(2)], plain instanceof Iterator, Iterator.from(own) === own, String(new Ones()));
      log(nameOf(() => new Iterator()), nameOf(() => own.take(-1)));
      own.map = 1;
      return [own.map, typeof [].keys().map, Object.keys(globalThis).filter((name) => /core/.test(name))];`,
    collections: `
      const [a, b] = [new Set([1, 2, 3]), new Set([4, 3, 2])];
      for (const name of ['union', 'intersection', 'difference', 'symmetricDifference']) log([...a[name](b)], a[name](b) instanceof Set);
      log(a.isSubsetOf(b), a.isSupersetOf(new Set()), a.isDisjointFrom(b), nameOf(() => a.union([])));
      log(Object.groupBy(a, (n) => n % 2), [...Map.groupBy(a, (n) => n > 1)], RegExp.escape('a.b'), Math.f16round(1.337));
      const buffer = new Uint8Array([1, 2]).buffer;
      return [Error.isError(new RangeError()), Error.isError({}), buffer.detached, new Uint8Array(buffer.transfer(3)), buffer.detached];`,
    'Array.fromAsync': `
      const { fromAsync } = Array;
      log(await fromAsync(stream.Readable.from([1, 2]), async (n, i) => n + i), await Array.fromAsync({ length: 1, 0: Promise.resolve(3) }));
      await attempt(() => Array.fromAsync([Promise.reject(new Error('no'))]));
      return fromAsync([]) instanceof Promise;`,
    'the species of a promise need not be a subclass, as polyfills test': `
      function Other(executor) { executor(() => {}, () => {}); }
      return Object.assign(Promise.resolve(), { constructor: { [Symbol.species]: Other } }).then() instanceof Other;`,
    'stacks of resources': `
      try {
        using stack = new DisposableStack();
        stack.adopt(1, log);
        stack.defer(() => { throw 2; });
        throw 3;
      } catch (error) { log(error instanceof SuppressedError, error.error, error.suppressed); }
      const first = new AsyncDisposableStack();
      first.defer(async () => log('last'));
      await using second = first.move();
      log(first.disposed, second.disposed, nameOf(() => first.use(null)), nameOf(() => second.use({})));`,
    'resources of Node.js': `
      const stack = new AsyncDisposableStack(), server = stack.use(http.createServer());
      await listen(server);
      const { path } = stack.use(await fs.promises.mkdtempDisposable('a')), other = stack.use(fs.mkdtempDisposableSync('b'));
      const file = stack.use(await fs.promises.open(path + '/file', 'w')), directory = stack.use(fs.opendirSync(other.path));
      const streams = [new stream.Writable(), new stream.PassThrough(), stream.Readable.from([1])].map((each) => stack.use(each));
      stack.use(require('readline').createInterface(new stream.PassThrough())).on('close', () => log('lines'));
      await stack.use((async function* () { try { yield; } finally { log('async'); } })()).next();
      stack.use((function* () { try { yield; } finally { log('sync'); } })()).next();
      { using timer = setTimeout(log, 1, 'timer'), immediate = setImmediate(log, 'immediate'); }
      await new Promise((resolve) => setTimeout(resolve, 2));
      await stack.disposeAsync();
      log(server.listening, file.fd, nameOf(() => directory.readSync()), streams.map((each) => each.errored.name));
      return [fs.existsSync(other.path), await fs.promises.stat(path, { throwIfNoEntry: false })];`,
    'an asynchronous stat of a missing file': `
      for (const throwIfNoEntry of [false, true])
        for (const stat of [fs.promises.stat, require('util').promisify(fs.stat)])
          log(await stat('missing', { throwIfNoEntry }).catch((error) => error.code));`,
    'files of variables': String.raw`
      fs.writeFileSync('.env', '# C=1\nexport B = two words # c\r\nA="x\\ny#"\nM=\'1\nN=2\'\nE=\nQ="open\nU=a=b\nnothing\nKEPT=new');
      process.env.KEPT = 'old';
      process.loadEnvFile();
      return [util.parseEnv(fs.readFileSync('.env', 'utf8')), process.env.B, process.env.KEPT, nameOf(() => process.loadEnvFile('absent'))];`,
    styleText: `
      const style = (format, text) => util.styleText(format, text, { validateStream: false });
      delete process.env.FORCE_COLOR;
      log(util.styleText('red', 'a'), style(['bold', 'grey', 'none'], 'a' + style('dim', 'b') + style('red', 'c') + 'd'), style('red', style('blue', 'a')));
      process.env.FORCE_COLOR = '1';
      return [util.styleText('red', 'a'), nameOf(() => style('loud', 'a')), nameOf(() => style('red', 1))];`,
    'the default value of a storage': `
      const storage = new (require('async_hooks').AsyncLocalStorage)({ defaultValue: 1, name: 'a' }), get = () => storage.getStore();
      return [storage.name, get(), storage.run(2, get), storage.run(undefined, get), storage.exit(get), get()];`,
    'navigator and small members': `
      const timer = setTimeout(log), secret = {}, { globalPaths, isBuiltin } = require('module');
      process.unref(timer);
      require('worker_threads').markAsUncloneable(secret);
      log(timer.hasRef(), void timer.close(), nameOf(() => structuredClone(secret)), Array.isArray(globalPaths));
      log(['absent', 'node:absent', 'sqlite', 'node:test', 'fs'].map((name) => [isBuiltin(name), !!process.getBuiltinModule(name)]));
      log(require('crypto').hash('md5', 'a', { outputEncoding: 'base64' }), require('zlib').constants.ZSTD_e_end);
      return [navigator instanceof Navigator, navigator.hardwareConcurrency === require('os').availableParallelism(), navigator.userAgent.split('/')[0]];`,
    'options and signals of HTTP': `
      await using server = http.createServer({ shouldUpgradeCallback: () => false }).on('upgrade', () => log('upgrade'));
      const url = await listen(server);
      for (const headers of [{ host: 'a' }, { host: 'a', connection: 'upgrade', upgrade: 'b' }]) {
        const client = http.get(url, { method: 'POST', headers, setDefaultHeaders: false }).on('error', () => {});
        const [request] = await once(server, 'request');
        log(request.headers, request.signal.aborted);
        client.destroy();
        await next(request.signal, 'abort');
      }`,
    'a WebSocket exchanges messages': `
      await using server = http.createServer();
      new WebSocketServer({ server }).on('connection', (peer, { url, headers }) => {
        peer.on('message', (data, binary) => peer.send(data, { binary })).send(url + headers.token);
      });
      const socket = new WebSocket((await listen(server)) + '/a?b', { protocols: ['chat'], headers: { token: 'c' } });
      log(socket.readyState, socket.url.slice(0, 3), nameOf(() => socket.send('')), nameOf(() => socket.close(1001)), socket.onopen);
      await new Promise((resolve) => (socket.onopen = resolve));
      const echo = async (data) => (socket.send(data), (await next(socket, 'message')).data);
      log(socket.protocol, (await next(socket, 'message')).data, await echo({}), (await echo('é'.repeat(70000))).length);
      const blob = await echo(Buffer.from('ab'));
      socket.binaryType = 'arraybuffer';
      log(blob instanceof Blob, blob.size, await blob.text(), new Uint8Array(await echo(blob)));
      log(String(blob), require('util').inspect(blob).includes('size: 2'), socket.bufferedAmount);
      socket.send('é');
      socket.send(new Uint8Array(100));
      log(socket.bufferedAmount);
      socket.close(4000, 'done');
      log(socket.readyState === WebSocket.CLOSING, http.WebSocket === WebSocket);
      const event = await next(socket, 'close');
      return [event instanceof CloseEvent, event.code, event.reason, event.wasClean, socket.readyState];`,
    'a WebSocket fails': `
      const server = http.createServer(), url = await listen(server);
      new WebSocketServer({ server, path: '/a' }).on('connection', (peer) => peer.on('message', (how) => peer[how]()));
      async function report(path, how) {
        const socket = new WebSocket(url + path);
        socket.onopen = () => socket.send(how);
        socket.onerror = ({ type, error }) => log(type, error.name, socket.readyState);
        const { code, wasClean } = await next(socket, 'close');
        log(code, wasClean);
      }
      await report('/a', 'close');
      await report('/a', 'terminate');
      await report('/absent');
      await once(server.close(), 'close');
      await report('/a');
      return [['ftp://a'], ['a'], [url + '#a'], [url, ['a', 'a']]].map((args) => nameOf(() => new WebSocket(...args)));`,
  },
);

test('the built-ins of Node.js 26 work', () => {
  const source = `const bytes = Uint8Array.fromHex('fbff'), map = new Map();
    console.log(bytes.toBase64(), bytes.toBase64({ alphabet: 'base64url', omitPadding: true }), Uint8Array.fromBase64('+/8=').toHex());
    console.log(bytes.setFromHex('010203').read, bytes.setFromBase64('AA==').written, bytes.join(), ...Iterator.concat([1], [2]));
    console.log(map.getOrInsert(1, 2), map.getOrInsertComputed(1, () => 3), new WeakMap().getOrInsertComputed(map, () => 4));`;
  expect(outputOf({ 'main.js': source })).toEqual(['+/8= -_8 fbff', '4 1 0,2 1 2', '2 2 4']);
});

test("the engine's `Array.fromAsync` is back after a run", () => {
  expect(outputOf(`console.log(await Array.fromAsync([1]) + '')`)).toEqual(['1']);
  expect(String(Reflect.get(Array, 'fromAsync'))).toMatch(/native code/);
});

test('every optional name is in the description', () => {
  const described = new Set(JSON.stringify(DESCRIBED).match(/\w+/g));
  expect([...OPTIONAL_NAMES.difference(described)]).toEqual([]);
});

const MODULES = `const fs = require('fs'), util = require('util'), zlib = require('zlib');`;
const inPackage = (source: string) => ({
  'main.js': `require('library')()`,
  'node_modules/library/index.js': `${MODULES} module.exports = () => { ${source} };`,
});

describe.each([
  ['a program', (source: string) => ({ 'main.js': MODULES + source })],
  ['a package', inPackage],
])('%s', (_, filesOf) => {
  test.each([
    [`fs.globSync('*')`, 'fs.globSync'],
    [`const { globSync: find } = fs; find('*')`, 'fs.globSync'],
    [`(0, util.diff)('a', 'b')`, 'util.diff'],
    [`util.promisify(zlib.zstdCompress)('a')`, 'zlib.zstdCompress'],
    [`new URLPattern({})`, 'URLPattern'],
    [`new (class extends fs.Utf8Stream {})()`, 'fs.Utf8Stream'],
    [`zlib.crc32c('a')`, 'zlib.crc32c'],
    [`navigator.locks.request('a')`, 'navigator.locks.request'],
    [`new (require('assert').Assert)()`, 'assert.Assert'],
    [`new (require('node:sqlite').DatabaseSync)(':memory:')`, 'sqlite.DatabaseSync'],
  ])('stops by name at %s', (source, name) => {
    const message: unknown = expect.stringContaining(`${name} is not available`);
    expect(run(filesOf(source)).end).toMatchObject({ kind: 'unsupported', message });
  });

  test('takes its fallback after a test', () => {
    const source = `const { zstdCompress: compress } = zlib;
      const found = [typeof URLPattern !== 'undefined', !!compress, 'glob' in fs, Object.hasOwn(fs, 'glob'), fs.hasOwnProperty('glob'),
        util.getCallSites?.(), globalThis.sessionStorage?.length, fs.promises.glob !== undefined, { ...fs }.glob];
      globalThis.URLPattern ??= class { test() { return 'polyfill'; } };
      console.log(found.findIndex(Boolean), new URLPattern().test());`;
    expect(outputOf(filesOf(source))).toEqual(['-1 polyfill']);
  });
});

test('a package can test for an API with a function, a computed key or a catch clause', () => {
  const source = `const isFunction = (value) => typeof value === 'function', names = ['URLPattern'];
    console.log(isFunction(zlib.createZstdDecompress), names.some((name) => name in globalThis || globalThis[name]));
    try { util.getCallSites(); } catch (error) { console.log(error instanceof TypeError); }`;
  expect(outputOf(inPackage(source))).toEqual(['false false', 'true']);
});
