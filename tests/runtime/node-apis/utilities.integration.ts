import { compareWithNode } from './compare-with-node';

const PRELUDE = `
  const { AsyncLocalStorage, AsyncResource } = require('node:async_hooks');
  const crypto = require('node:crypto'), events = require('node:events'), http = require('node:http'), net = require('node:net');
  const readline = require('node:readline'), util = require('node:util'), zlib = require('node:zlib');
  const { Duplex, PassThrough, Readable, Writable } = require('node:stream'), consumers = require('node:stream/consumers');
  const { finished, pipeline } = require('node:stream/promises'), { setTimeout: sleep } = require('node:timers/promises');
  const codeOf = async (work) => { try { return await work(); } catch (error) { return [error.name, error.code]; } };
  async function serving(server, use) {
    if (typeof server === 'function') server = http.createServer(server);
    await events.once(server.listen(0, '127.0.0.1'), 'listening');
    try { return await use('http://127.0.0.1:' + server.address().port, server.address().port); }
    finally { server.close(); server.closeAllConnections?.(); }
  }`;

compareWithNode(PRELUDE, {
  'Atomics work in one thread': `
    const array = new Int32Array(new SharedArrayBuffer(8));
    log(Atomics.store(array, 0, 5), Atomics.add(array, 0, 2), Atomics.compareExchange(array, 0, 7, 1), Atomics.load(array, 0));
    log(Atomics.wait(array, 0, 0), Atomics.wait(array, 0, 1, 0), Atomics.notify(array, 0), await codeOf(() => Atomics.load(array, 2)));`,
  'Web Crypto rejects what Node.js rejects, and its keys are values': `
    const { subtle } = globalThis.crypto, data = Buffer.from('data'), hmac = { name: 'HMAC', hash: 'SHA-256' };
    const outcome = async (work) => { try { await work(); return 'accepted'; } catch ({ name }) { return name; } };
    const keyOf = (bytes, algorithm = hmac) => subtle.importKey('raw', bytes, algorithm, true, new Set(['sign']));
    const base = await subtle.importKey('raw', data, 'PBKDF2', false, ['deriveBits']), how = { name: 'PBKDF2', hash: 'SHA-1', salt: data, iterations: 1 };
    for (const work of [() => subtle.digest('SHA-1', 'text'), () => subtle.digest('MD5', data), () => keyOf(data, { ...hmac, length: 8 }),
      () => subtle.importKey('raw', data, 'HKDF', true, ['deriveBits']), () => subtle.deriveBits(how, base, null),
      () => subtle.deriveBits({ ...how, salt: 'text' }, base, 8), () => subtle.deriveBits({ ...how, iterations: 0 }, base, 8),
      ...[new Uint8Array(65537), new Float32Array(1), new BigUint64Array(1)].map((array) => () => crypto.getRandomValues(array)),
      ...[{}, { kty: 'RSA' }, { alg: 'HS512' }, { use: 'enc' }, { ext: false }, { key_ops: ['verify'] }].map((fields) =>
        () => subtle.importKey('jwk', { kty: 'oct', k: 'a2V5', ...fields }, hmac, true, ['sign']))]) log(await outcome(work));
    const key = await keyOf(data), shared = new Uint8Array(new SharedArrayBuffer(1));
    for (const other of [data, Buffer.from('other')])
      log(util.isDeepStrictEqual(key, await keyOf(other)), util.isDeepStrictEqual(crypto.createSecretKey(data), crypto.createSecretKey(other)));
    structuredClone(shared)[0] = 1;
    log(subtle instanceof SubtleCrypto, crypto.createHmac('md5', structuredClone(key)).digest(), shared[0]);`,
  'crypto.subtle hashes, signs and derives': `
    const { subtle } = globalThis.crypto, data = Buffer.from('data'), hmac = { name: 'hmac', hash: 'sha-384' };
    const bytes = async (result) => new Uint8Array(await result), nameOf = (result) => result.catch(({ name }) => name);
    const describe = (key) => [key instanceof CryptoKey, util.types.isCryptoKey(key), key.type, key.extractable, key.usages, Object.entries(key.algorithm).sort()];
    log(subtle === crypto.subtle, subtle === crypto.webcrypto.subtle, await bytes(subtle.digest('SHA-1', data)), await bytes(subtle.digest({ name: 'SHA-512' }, data)));
    const key = await subtle.importKey('raw', Buffer.from('key'), hmac, true, ['sign', 'verify']), signature = await subtle.sign('HMAC', key, data);
    log(describe(key), await bytes(signature), await subtle.verify(hmac, key, signature, data), await subtle.verify(hmac, key, data, data));
    const jwk = await subtle.exportKey('jwk', key), copy = await subtle.importKey('jwk', jwk, hmac, false, ['verify']);
    log(jwk, await subtle.verify(hmac, copy, signature, data), await nameOf(subtle.sign(hmac, copy, data)), await nameOf(subtle.exportKey('raw', copy)));
    log(describe(await subtle.generateKey(hmac, false, ['sign'])), await nameOf(subtle.generateKey(hmac, false, [])), await nameOf(subtle.importKey('raw', Buffer.alloc(0), hmac, false, ['sign'])));
    for (const name of ['PBKDF2', 'HKDF']) {
      const base = await subtle.importKey('raw', data, name, false, ['deriveBits', 'deriveKey']), how = { name, hash: 'SHA-256', salt: data, info: data, iterations: 3 };
      log(describe(base), await bytes(subtle.deriveBits(how, base, 72)), await nameOf(subtle.deriveBits(how, base, 7)));
      log(await bytes(subtle.exportKey('raw', await subtle.deriveKey(how, base, hmac, true, ['sign']))));
    }`,
  'a store follows promises, timers and ticks': `
    const storage = new AsyncLocalStorage(), other = new AsyncLocalStorage(), show = (label) => log(label, storage.getStore(), other.getStore());
    let release;
    const shared = new Promise((resolve) => (release = resolve));
    const work = (id) => storage.run(id, async () => {
      process.nextTick(show, 'tick');
      setTimeout(show, id, 'timer');
      await shared;
      show('after await');
      for await (const _ of (async function* () { await sleep(20 * id); show('generator'); yield; })()) show('loop');
      await other.run('inner', async () => { await null; show('nested'); });
      storage.exit(show, 'exit');
    });
    const all = Promise.all([work(1), work(2)]);
    await sleep(20);
    storage.run('resolver', release);
    await all;
    show('outside');
    const [resource, bound, snapshot] = storage.run('kept', () => [new AsyncResource('a'), AsyncResource.bind(show), AsyncLocalStorage.snapshot()]);
    resource.runInAsyncScope(show, null, 'resource'), bound('bound'), snapshot(show, 'snapshot');
    await attempt(() => storage.run(1, () => { throw new Error('thrown'); }));
    await new Promise((resolve) => setTimeout(() => { storage.enterWith('entered'); setTimeout(() => resolve(show('later'))); }));
    show('after enterWith');
    storage.run(1, () => { storage.disable(); show('disabled'); });`,
  'a response has the store of its request, also on a pooled connection': `
    const storage = new AsyncLocalStorage(), agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
    await serving((_, response) => { log('server', storage.getStore()); response.end('a'); }, (url) =>
      Promise.all([1, 2].map((id) => storage.run(id, () => new Promise((resolve) => {
        http.get(url, { agent }, (response) => response.resume().on('end', () => resolve(log(id, storage.getStore()))));
      })))));`,
  'callbacks of sockets and files have the store of the call that started them': `
    const storage = new AsyncLocalStorage(), fs = require('node:fs');
    const within = (store, start) => new Promise((resolve) => storage.run(store, start, () => resolve(log(storage.getStore()))));
    await within('file', (done) => fs.writeFile('a', 'text', done));
    const server = net.createServer((socket) => socket.end(storage.getStore()));
    await storage.run('server', serving, server, (_, port) =>
      within('client', (done) => net.connect(port, '127.0.0.1').on('data', (text) => log(String(text))).on('end', done)));
    const socket = storage.run('creator', require('node:dgram').createSocket, 'udp4');
    await within('udp', (done) => socket.on('message', done).bind(0, '127.0.0.1', () => storage.run('sender', () => socket.send('a', socket.address().port))));
    socket.close();`,
  'a file can keep its owner': `
    const fs = require('node:fs');
    fs.writeFileSync('a', '');
    const { uid, gid } = fs.statSync('a'), handle = await fs.promises.open('a');
    log(uid === process.getuid(), fs.chownSync('a', uid, gid), await handle.chown(-1, gid), await handle.close());
    const big = fs.statSync('a', { bigint: true });
    log(big.size, big.mtimeNs / 1000000n === big.mtimeMs, big.isFile());
    await attempt(() => fs.chownSync('b', uid, gid));`,
  opendir: `
    const fs = require('node:fs');
    fs.mkdirSync('a/b', { recursive: true });
    for await (const entry of await fs.promises.opendir('a')) log(entry.name, entry.isDirectory(), 'I'.toLocaleLowerCase('en'));
    const directory = fs.opendirSync('a');
    log(directory.readSync().name, directory.readSync(), directory.closeSync(), await codeOf(() => fs.opendirSync('c')));`,
  'allowHalfOpen can be set on a server that exists': `
    const server = net.createServer((socket) => socket.resume().on('end', () => setTimeout(() => socket.end('late'), 20)));
    return serving(Object.assign(server, { allowHalfOpen: true }), (_, port) => consumers.text(net.connect(port, '127.0.0.1').end('a')));`,
  'constructors without new, and factories with it': `
    function Server(handler) { http.Server.call(this, handler); }
    function Agent() { http.Agent.call(this, { maxSockets: 3 }); }
    util.inherits(Server, http.Server), util.inherits(Agent, http.Agent);
    const server = new Server((_, response) => response.end('served')), agent = new Agent();
    await serving(server, async (url, port) => {
      log(await consumers.text((await events.once(new http.get(url, { agent }), 'response'))[0]), agent.maxSockets);
      log(new net.createConnection(port, '127.0.0.1').destroy() instanceof net.Socket);
    });
    log(server instanceof net.Server, http.Server() instanceof http.Server, net.Socket().constructor === net.Socket, zlib.Gzip() instanceof zlib.Gzip);`,
  'events.on': `
    const emitter = new events(), controller = new AbortController();
    const drain = async (iterator) => { try { for await (const args of iterator) log(args); } catch (error) { log(error.name, error.message); } log(emitter.eventNames()); };
    for (const end of [() => emitter.emit('done'), () => emitter.emit('error', new Error('bad')), () => controller.abort()]) {
      const iterator = events.on(emitter, 'a', { close: ['done'], signal: controller.signal });
      emitter.emit('a', 1, 2);
      setTimeout(() => { emitter.emit('a', 3); emitter.emit('a', 4); end(); });
      await drain(iterator);
    }
    const stream = Readable.from([1, 2, 3, 4]), slow = events.on(stream, 'data', { highWaterMark: 1, close: ['end'] });
    await sleep(5);
    log(stream.isPaused());
    await drain(slow);`,
  'event targets': `
    const target = new EventTarget(), first = (event) => { log('first', event.currentTarget === target); event.preventDefault(); };
    target.addEventListener('a', first, true), target.removeEventListener('a', first);
    target.addEventListener('a', (event) => event.stopImmediatePropagation()), target.addEventListener('a', log);
    log(target.dispatchEvent(new Event('a')), target.dispatchEvent(new Event('a', { cancelable: true })), events.getEventListeners(target, 'a').length);
    const controller = new AbortController();
    events.addAbortListener(controller.signal, () => log('removed'))[Symbol.dispose]();
    events.addAbortListener(controller.signal, () => log('aborted'));
    controller.abort();
    log(controller.signal.reason.code, String(controller.signal));`,
  'hashes and keys': `
    const key = crypto.createSecretKey('6b', 'hex'), hash = crypto.createHash('sha224').update(new Uint16Array([258]));
    log(key.type, key.symmetricKeySize, key.export({ format: 'jwk' }), key instanceof crypto.KeyObject, util.types.isKeyObject(key));
    log(crypto.createHmac('sha256', key).update('a').digest('base64url'), hash.copy().update('b').digest('hex'), hash.digest(), crypto.hash('sha1', 'a'));
    for (const misuse of [() => hash.digest(), () => crypto.createHash('md5').update(1), () => crypto.createPrivateKey('secret'),
      () => crypto.timingSafeEqual(Buffer.alloc(1), Buffer.alloc(2)), () => crypto.randomFillSync(Buffer.alloc(1), 1, 1)]) log(await codeOf(misuse));
    const piped = crypto.createHash('md5');
    await pipeline(Readable.from(['a', 'b']), piped);
    log(piped.digest('hex'), crypto.createHmac('md5', 'k').setEncoding('hex').end('a').read());
    log(await util.promisify(crypto.pbkdf2)('a', 'b', 3, 9, 'sha512'), Buffer.from(crypto.hkdfSync('sha256', key, 'salt', 'info', 5)));
    log([...crypto.randomFillSync(new Uint32Array(4), 1, 2)].map(Boolean));`,
  'offsets, sizes and bounds must be integers in range': `
    const outcomeOf = (work) => { try { return work(); } catch (error) { return error.name + ' ' + error.code; } };
    for (const name of Object.keys(Buffer.prototype).filter((each) => /^(read|write)[A-Z]/.test(each)).sort())
      for (const size of [0, 3, 9]) log(name, size, [undefined, 0, 1, 2, 6, 9, -1, 0.5, NaN, '0'].map((offset) => {
        const value = name.startsWith('read') ? [] : [name.includes('Big') ? 1n : 1];
        return outcomeOf(() => Buffer.alloc(size, 1)[name](...value, offset, ...(/nt.E/.test(name) ? [3] : [])));
      }));
    for (const bounds of [[1], [-1, 0], [1.5], ['1'], [0.5, 2], [0, NaN], []]) log(outcomeOf(() => require('crypto').randomInt(...bounds)));`,
  Buffer: `
    let state = 1;
    const byte = () => [0x41, 0x80, 0x82, 0xa0, 0xbb, 0xbf, 0xc2, 0xe2, 0xed, 0xef, 0xf0, 0x9f, 0xf4, 0xff][(state = (state * 48271) % 2147483647) % 14];
    for (let i = 0; i < 300; i++) log(escape(Buffer.from(Array.from({ length: 6 }, byte)).toString('utf8', i % 2)));
    const bytes = Buffer.alloc(8);
    log(bytes.write('-_8', 1, 'base64url'), bytes.utf8Write('é', 6), bytes.readBigUint64BE(), bytes.hexSlice(1, 3), Buffer.byteLength('-_8', 'base64url'));`,
  zlib: `
    const members = Buffer.concat([zlib.gzipSync('ab'), zlib.gzipSync(new Uint16Array([0x6463])), Buffer.alloc(3)]);
    log(String(zlib.gunzipSync(members)), String(zlib.unzipSync(members)));
    log(await consumers.text(Readable.from([...members].map((each) => Buffer.of(each))).pipe(zlib.createGunzip())));
    await attempt(() => zlib.gunzipSync(members, { maxOutputLength: 3 }));`,
  'zlib.crc32': `
    log(zlib.crc32(''), zlib.crc32('é'), zlib.crc32(new Uint16Array([1, 999]), zlib.crc32('a')));
    for (const args of [[1], ['a', -1], ['a', '1']]) try { zlib.crc32(...args); } catch ({ code }) { log(code); }`,
  'domain names': `
    const { domainToASCII, domainToUnicode } = require('node:url');
    log(['a', 'Bücher.TEST', 'a b', '', 'c:1', 'c/d', '0x7f.1'].map((name) => domainToASCII(name)), domainToUnicode('A.test'));`,
  util: `
    const options = { port: { type: 'string', short: 'p', default: '1' }, all: { type: 'boolean', multiple: true } };
    log(util.parseArgs({ args: ['--all', '--all', 'x'], options, allowPositionals: true }), await codeOf(() => util.parseArgs({ args: ['--other'] })));
    log([{}, new Proxy({}, {})].map(util.types.isProxy), util.types.isPromise({ then() {}, catch() {} }), util.isArray([]));
    log(util.stripVTControlCharacters('\\x1b[1;31ma\\x1b[0m'), escape(util.toUSVString('\\ud800😀')), require('node:url').pathToFileURL('/a#b%').href);`,
  'a digest after the first': `
    for (const create of [() => crypto.createHmac('md5', 'k'), () => crypto.createHash('md5')]) {
      const used = create(), streamed = create().end('a'), late = create();
      log(used.digest('hex'), streamed.read(), late.digest(), late.end().read());
      for (const call of [() => used.digest(), () => used.digest('hex'), () => used.update('a'), () => streamed.digest('hex'), () => streamed.digest()])
        log(await codeOf(call));
    }`,
  'path.format': `
    for (const parts of [{ name: 'a', ext: 'b' }, { name: 'a', ext: '.b' }, { name: 'a', ext: '' }, { root: '/', ext: 'b' }, { dir: 'c', base: 'd', ext: 'b' }])
      log(require('node:path').format(parts));`,
  'the roots of Windows': `
    const { win32 } = require('node:path');
    for (const path of ['a/b.c', '/a', 'C:a', 'c:\\\\a\\\\b', '//host/share/a']) log(win32.isAbsolute(path), win32.parse(path));`,
  'structuredClone of objects with internal slots': `
    const instant = Temporal.Instant.fromEpochMilliseconds(0);
    for (const value of [instant, new Map().keys(), (function* () {})(), new URL('http://a'), Math])
      try { log(structuredClone({ value })); } catch (error) { log(error.name); }`,
  structuredClone: `
    const buffer = new ArrayBuffer(4), copy = structuredClone([new Uint8Array(buffer), new DataView(buffer, 2), /a/g, Object(1n)], { transfer: [buffer] });
    copy[0][2] = 7;
    log(copy[1].getUint8(0), buffer.byteLength, String(copy[2]), typeof copy[3]);`,
  WebAssembly: `
    const bytes = Buffer.from('0061736d010000000105016000017f03020100070501016600000a0601040041070b', 'hex');
    const { module, instance } = await WebAssembly.instantiate(bytes);
    log(instance.exports.f(), (await WebAssembly.instantiate(module)).exports.f(), WebAssembly.validate(bytes));
    await WebAssembly.compile(Buffer.alloc(8)).catch((error) => log(error instanceof WebAssembly.CompileError));`,
  readline: `
    const chunks = ['a\\r', '\\nb\\rc\\n\\n', Buffer.of(0xc3), Buffer.of(0xa9, 10), 'last'];
    for await (const line of readline.createInterface({ input: Readable.from(chunks), crlfDelay: Infinity })) log(line);
    const input = new PassThrough(), lines = readline.createInterface(input);
    for (const name of ['line', 'pause', 'resume', 'close']) lines.on(name, (line) => log(name, line));
    input.write('x\\ny');
    await sleep(5);
    lines.pause().resume().close();
    const broken = new Readable({ read() { this.destroy(new Error('unreadable')); } });
    await attempt(async () => { for await (const line of readline.createInterface(broken)) log(line); });`,
  'built-in modules ignore a replacement of Promise': `
    const original = Promise;
    globalThis.Promise = null;
    const results = [sleep(1, 'slept'), new ReadableStream().cancel()];
    globalThis.Promise = original;
    return Promise.all(results);`,
  'web streams': `
    const upper = new TransformStream({ transform: (text, controller) => controller.enqueue(text.toUpperCase()) });
    const source = ReadableStream.from(['a\\ud83d', '\\ude00é']).pipeThrough(new TextEncoderStream()).pipeThrough(new TextDecoderStream());
    log(await consumers.text(source.pipeThrough(upper)));
    const bytes = new ReadableStream({ type: 'bytes', pull(controller) { controller.enqueue(Uint8Array.of(1)); controller.close(); } });
    await Promise.all([finished(bytes), consumers.buffer(bytes).then(log)]);
    const sink = new WritableStream({ write: (chunk) => log(String(chunk)), close: () => log('closed') });
    await pipeline(Readable.fromWeb(Readable.toWeb(Readable.from(['b'], { objectMode: false }))), Writable.fromWeb(sink));
    await ReadableStream.from(['c']).pipeTo(Writable.toWeb(new Writable({ write: (chunk, _, done) => done(log(chunk)) })));
    log(await consumers.json(Duplex.fromWeb(Duplex.toWeb(new PassThrough())).end('[1]')));
    await attempt(() => Readable.fromWeb(new ReadableStream({ pull() { throw new Error('failed'); } })).toArray());
    const canceled = new PassThrough();
    await Readable.toWeb(canceled).cancel();
    log(canceled.destroyed);`,
  'the bodies of fetch are web streams': `
    await serving((request, response) => request.pipe(response), async (url) => {
      const body = ReadableStream.from(['a', 'b']).pipeThrough(new TextEncoderStream());
      const response = await fetch(url, { method: 'POST', body, duplex: 'half' }), copy = response.clone();
      log(response.body instanceof ReadableStream, response.bodyUsed, await consumers.text(response.body), response.bodyUsed, await copy.text());
      log(await codeOf(() => response.text()), await codeOf(() => response.headers.set('a', 'b')));
      log((await (await fetch(url, { method: 'PUT', body: 'c' })).body.getReader().read()).value);
    });`,
  'fetch rejects what Node.js rejects': `
    await serving((request, response) => request.resume().on('end', () => response.end()), async (url) => {
      for (const init of [{ method: 'patch' }, { method: 'TRACE' }, { method: 'POST', body: Readable.from(['a']) },
        { headers: { 'transfer-encoding': 'chunked' } }, { headers: { expect: '100-continue' } }, { method: 'POST', body: 'a', headers: { 'content-length': 2 } }])
        await fetch(url, init).then(({ status }) => log(status), ({ message, cause }) => log(message, cause?.code));
    });
    log(await codeOf(() => new Request('http://a:b@c')), await codeOf(() => new Response('', { status: 204 })), await codeOf(() => new Response('', { status: 99 })));
    await serving(() => {}, (url) => fetch(url.replace(/\\d+$/, 6000)).catch(({ cause }) => log(cause.message)));`,
  'a server that closes ends a connection that has sent nothing': `
    const server = http.createServer();
    await serving(server, async (_, port) => {
      const client = net.connect(port, '127.0.0.1').resume();
      await events.once(server, 'connection');
      const closed = events.once(server.close(), 'close').then(() => log('closed'));
      await sleep(100);
      log('leaving'), client.destroy();
      await closed;
    });`,
  'a free connection does not starve a request to another host': `
    const agent = new http.Agent({ keepAlive: true, maxTotalSockets: 1 }), handler = (_, response) => response.end();
    await serving(handler, (a) => serving(handler, (b) =>
      Promise.all([a, b].map((url) => events.once(http.get(url, { agent }, (response) => response.resume()), 'close')))));`,
  'a response closes before its aborted request': `
    await serving((request, response) => {
      request.on('close', () => log('request')).on('error', ({ code }) => log(code)), response.on('close', () => log('response'));
    }, async (url) => {
      const request = http.get(url).on('error', () => {});
      await sleep(100), request.destroy(), await sleep(100);
    });`,
  'the version and the defaults of Node.js': `
    const timeout = net.getDefaultAutoSelectFamilyAttemptTimeout();
    net.setDefaultAutoSelectFamilyAttemptTimeout(1);
    log(net.getDefaultAutoSelectFamilyAttemptTimeout()), net.setDefaultAutoSelectFamilyAttemptTimeout(timeout);
    return [parseInt(process.versions.node), navigator.userAgent, timeout, Buffer.poolSize];`,
  'removed APIs are missing': `
    const fs = require('fs');
    return [util.isDate, util.isBuffer, util.log, require('buffer').SlowBuffer, fs.F_OK, require('timers').enroll, require('assert').CallTracker,
      new Readable().asIndexedPairs, crypto.createCipher, process.assert].map((each) => typeof each);`,
  'a search in a Buffer can have an end': `
    const bytes = Buffer.from('abcabc');
    return ['indexOf', 'lastIndexOf', 'includes'].map((name) => [[0, 2], [0, 3], [5, 4], [-4, 5], [1, 'utf8'], [0, -1]].map((args) => bytes[name]('bc', ...args)));`,
  'combined signals are aborted before any listener runs': `
    const controller = new AbortController(), inner = AbortSignal.any([controller.signal]), outer = AbortSignal.any([inner]);
    for (const [name, signal] of Object.entries({ outer, inner, source: controller.signal })) signal.addEventListener('abort', () => log(name, outer.aborted));
    controller.abort();
    return [events.listenerCount(inner, 'abort'), await codeOf(() => events.once(inner, 'abort', null))];`,
  'a timer and an immediate each ignore the function that clears the other': `
    await Promise.all([new Promise((resolve) => clearImmediate(setTimeout(resolve))), new Promise((resolve) => clearTimeout(setImmediate(resolve)))]);`,
  'the edges of small functions': `
    const target = new EventTarget();
    target.addEventListener('a', (event) => event.preventDefault(), { passive: true });
    for (const work of [() => target.dispatchEvent(new Event('a', { cancelable: true })), () => Buffer.alloc(3).asciiWrite('abc', 1, 9),
      () => Buffer.from('ab').copy(new Uint16Array(1)), () => structuredClone(new DOMException('a', 'AbortError')).name,
      () => crypto.hkdfSync('sha1', 'a', '', '', 0), () => require('url').pathToFileURL('/a|[b]~').href, () => require('dns').promises.lookup(''),
      () => new Request('http://a', { method: 'query' }).method, () => process.features.require_module,
      () => new http.Agent({ agentKeepAliveTimeoutBuffer: -1 }).agentKeepAliveTimeoutBuffer]) log(await codeOf(work));`,
});
