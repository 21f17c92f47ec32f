import { compareWithNode } from './compare-with-node';

const PRELUDE = `
  const http = require('node:http'), net = require('node:net'), zlib = require('node:zlib');
  const { once } = require('node:events'), { Readable, pipeline } = require('node:stream');
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
  const host = '127.0.0.1';
  const mask = (text) => String(text).replace(/127.0.0.1:\\d+/g, 'HOST').replace(/\\w+, \\d+ \\w+ \\d+ \\S+ GMT/g, 'DATE');
  const textOf = async (stream) => Buffer.concat(await stream.toArray()).toString();
  const closed = (emitter) => new Promise((resolve) => emitter.on('close', resolve));
  const brief = (error) => [error.name, error.code, mask(error.message)];
  /** Runs \`use\` while a server listens. */
  async function serving(server, use) {
    if (typeof server === 'function') server = http.createServer(server);
    await once(server.listen(0, host), 'listening');
    const { port } = server.address();
    try { return await use('http://' + host + ':' + port, port, server); }
    finally { server.close(); server.closeAllConnections?.(); }
  }
  /** Returns the bytes with which a server answers. */
  const answer = (server, ...writes) => serving(server, async (_, port) => {
    const socket = net.connect(port, host).on('error', () => {}), chunks = [];
    const end = closed(socket.on('data', (chunk) => chunks.push(chunk)));
    for (const text of writes) socket.write(text), await sleep(20);
    await end;
    return mask(Buffer.concat(chunks));
  });
  const GET = (path = '/', more = 'Connection: close\\r\\n') => 'GET ' + path + ' HTTP/1.1\\r\\nHost: a\\r\\n' + more + '\\r\\n';
  /** Returns the bytes that a client sends. */
  async function sent(send) {
    let text = '';
    const server = net.createServer((socket) => {
      socket.on('data', (chunk) => (text += chunk));
      setTimeout(() => socket.end('HTTP/1.1 204 No Content\\r\\nConnection: close\\r\\n\\r\\n'), 100);
    });
    await serving(server, send);
    return mask(text);
  }
  const replying = (text) => net.createServer((socket) => socket.once('data', () => socket.end(text)));
  const reply = async (request) => textOf((await once(request, 'response'))[0]);
  function trace(log, name, emitter, events) {
    for (const event of events.split(' '))
      emitter.on(event, (value) => log(name, event, value instanceof Error ? brief(value) : null));
    return emitter;
  }
  const echo = async (request, response) => response.end([request.method, request.url, await textOf(request)].join(' '));
`;

compareWithNode(PRELUDE, {
  'a client that is slow to send its headers gets 408': `
    const server = () => http.createServer({ headersTimeout: 50, connectionsCheckingInterval: 10 }, log);
    log(await answer(server()), await answer(server(), 'GET / HTTP/1.1\\r\\nHo'));`,
  'requestTimeout also covers the headers': `
    const server = http.createServer({ connectionsCheckingInterval: 10 }, log);
    return answer(Object.assign(server, { headersTimeout: 0, requestTimeout: 50 }), 'GET /');`,
  'a slow request survives until the periodic check': `
    const server = http.createServer({ requestTimeout: 1, connectionsCheckingInterval: 600000 }, echo);
    return answer(server, 'GE', GET().slice(2));`,
  'the time limits of a server are validated': `
    for (const options of [{ requestTimeout: 7 }, { requestTimeout: 0 }, { requestTimeout: 7, headersTimeout: 8 },
      { requestTimeout: 0, headersTimeout: 8 }, { keepAliveTimeout: -1 }, { keepAliveTimeout: '1' }])
      try { log(http.createServer(options).headersTimeout); } catch ({ code }) { log(code); }`,
  'requests beyond maxRequestsPerSocket get 503': `
    const server = Object.assign(http.createServer(echo), { maxRequestsPerSocket: 2 });
    return answer(server.on('dropRequest', ({ url }) => log(url)), GET('/a', '') + GET('/b', '') + GET('/c'));`,
  'stray bytes after a request are rejected without a line break': `
    return answer(() => {}, GET('/', '') + '[1]');`,
  'a request that is destroyed in the queue passes its connection on': `
    const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
    await serving(http.createServer(echo).on('connection', () => log('connection')), async (url) => {
      const [first, second, third] = [1, 2, 3].map(() => http.get(url, { agent }));
      trace(log, 'second', second, 'socket error close').destroy();
      log(await Promise.all([first, third].map(reply)), third.reusedSocket);
    });`,
  'the callback of end gets the error of a write': `
    const write = (_bytes, _encoding, done) => done(new Error('broken'));
    const request = http.request({ createConnection: () => new (require('stream').Duplex)({ read() {}, write }) });
    await closed(trace(log, 'request', request, 'finish error close').end(log));`,
  'a pipeline that fails leaves a request its connection, but not a response': `
    const failing = () => new (require('stream').Transform)({ transform: (_bytes, _encoding, done) => done(new Error('full')) });
    const text = GET('/', 'Connection: close\\r\\nContent-Length: 9\\r\\n') + 'a';
    log(await answer((request, response) => pipeline(request, failing(), ({ message }) => response.end(message)), text));
    log(await answer((_, response) => pipeline(['a'], failing(), response, () => {}), GET()));`,
  'fetch derives headers from those of the program': `
    await serving(({ rawHeaders }, response) => response.end(mask(rawHeaders)), async (url) => {
      for (const init of [{ headers: { 'If-Match': 'a' } }, { headers: { Range: 'bytes=0-1' } }, { headers: { Connection: 'close' } },
        { method: 'DELETE', body: Readable.from([Buffer.from('a')]), duplex: 'half' }])
        log(await (await fetch(url, init)).text());
    });`,
  'a redirect drops credentials and the headers of a body': `
    const headers = { 'Proxy-Authorization': 'a', Cookie: 'b', 'Content-Language': 'c', Other: 'd' };
    await serving((request, response) => response.end(mask(request.rawHeaders)), (location) =>
      serving((_, response) => response.writeHead(303, { location }).end(), async (url) =>
        log(await (await fetch(url, { method: 'PUT', body: 'x', headers })).text())));`,
  'fetch repeats or rejects some responses': `
    for (const [status, location = ''] of [[421], [407], [302, 'http://a b'], [302, 'mailto:a']])
      await serving((_, response) => (log(status), response.writeHead(status, { location }).end()), (url) =>
        fetch(url).then(({ status }) => log(status), (error) => log(brief(error), brief(error.cause))));`,
  'fetch decodes a list of codings': `
    const packed = zlib.gzipSync('text');
    for (const [coding, body] of [['X-Gzip', packed], ['gzip, deflate', zlib.deflateSync(packed)], ['gzip, other', 'plain'],
      ['gzip', 'not gzip'], ['gzip', ''], ['gzip', packed.subarray(0, -8)]])
      await serving((_, response) => response.setHeader('Content-Encoding', coding).end(body), async (url) =>
        (await fetch(url)).text().then(log, (error) => log(brief(error), error.cause.code)));`,
  'fetch cancels an upload that has been answered': `
    await serving((_, response) => response.end(), async (url, _, server) => {
      const body = new Readable({ read() {} }), end = once(server, 'connection').then(([socket]) => closed(socket));
      server.keepAliveTimeout = 0;
      body.push('a');
      log((await fetch(url, { method: 'PUT', body, duplex: 'half' })).status, await end);
    });`,
  'an abort also discards a body that has arrived': `
    return serving(echo, async (url) => {
      const controller = new AbortController(), response = await fetch(url, controller);
      await sleep(20);
      controller.abort('why');
      return response.text().catch(brief);
    });`,
  'maxTotalSockets limits the connections to all hosts': `
    const agent = new http.Agent({ maxTotalSockets: 1 }), handler = (request, response) => response.end(request.url);
    await serving(handler, (a) => serving(handler, async (b) => {
      const replies = [a + '/1', b + '/2', a + '/3'].map((url) => reply(http.get(url, { agent })));
      log(agent.totalSocketCount, Object.values(agent.requests).flat().length, await Promise.all(replies));
    }));`,
  'a subclass of Agent decides whether to keep a connection': `
    for (const keeps of [true, false]) {
      const agent = new (class extends http.Agent { keepSocketAlive() { return keeps; } })({ keepAlive: true });
      await serving((_, response) => response.end(), async (url) => {
        await reply(http.get(url, { agent }));
        await new Promise(setImmediate);
        const second = http.get(url, { agent });
        log(await reply(second), second.reusedSocket);
      });
    }`,
  'the options cache and mode of fetch are headers': `
    await serving(({ headers }, response) => response.end([headers.pragma, headers['cache-control'], headers['sec-fetch-mode']].join()), async (url) => {
      for (const init of [{ cache: 'no-store' }, { cache: 'no-cache' }, { cache: 'reload', mode: 'no-cors' }, { cache: 'force-cache' }])
        log(await (await fetch(url, init)).text());
    });`,
  writeProcessing: `return answer((_, response) => { response.writeProcessing(); response.end(); }, GET());`,
  'a response has a length if end supplies its body, and chunks otherwise': `
    for (const handler of [
      (_, response) => response.end('héllo'),
      (_, response) => response.end(),
      (_, response) => response.writeHead(201, 'Made', { A: ['1', '2'], b: 3 }).end('x'),
      (_, response) => response.writeHead(200, ['A', '1', 'A', '2']).end(),
      (_, response) => response.setHeader('Content-Length', 2).writeHead(404).end('00ff'.replace(/../g, '41'), 'hex'),
      (_, response) => { response.write('ab'); response.addTrailers({ Sum: '1' }); setTimeout(() => response.end('c'), 5); },
      (_, response) => { response.statusCode = 204; response.sendDate = false; response.end('ignored'); },
      (_, response) => { response.flushHeaders(); setTimeout(() => response.end(), 5); },
    ]) log(await answer(http.createServer(handler), GET()));`,
  'HEAD and HTTP/1.0': `
    const hello = (_, response) => response.end('hello');
    log(await answer(hello, GET().replace('GET', 'HEAD')), await answer(hello, 'GET / HTTP/1.0\\r\\n\\r\\n'));`,
  'pipelined responses keep their order': `
    return answer(({ url }, response) => setTimeout(() => response.end(url), url === '/a' ? 30 : 1), GET('/a', '') + GET('/b'));`,
  'a request arrives in pieces, with repeated headers and trailers': `
    await answer(async (request, response) => {
      const { method, url, httpVersion, headers, rawHeaders, complete } = request;
      log(method, url, httpVersion, headers, rawHeaders, complete, await textOf(request), request.trailers, request.complete);
      response.end();
    }, 'PUT /a?b=c HT', 'TP/1.1\\r\\nHost: a\\r\\nHost: b\\r\\nX: 1\\r\\nx: 2\\r\\nCookie: a\\r\\nCookie: b\\r\\nSet-Cookie: c\\r\\n',
      'Connection: close\\r\\nTransfer-Encoding: chunked\\r\\n\\r\\n3\\r\\na', 'bc\\r\\n0\\r\\nT: 1\\r\\n\\r\\n');`,
  'a server rejects bad requests': `
    for (const text of ['nonsense\\r\\n\\r\\n', 'GET / HTTP/1.1\\r\\n\\r\\n', GET('/', 'Content-Length: -1\\r\\n'), GET('/', 'Content-Length: 0\\r\\n'.repeat(2)),
      GET('/', 'X: ' + 'x'.repeat(17000) + '\\r\\n'), GET('/', 'Expect: magic\\r\\nConnection: close\\r\\n')])
      log(await answer(echo, text));`,
  'misuse of a response': `
    await answer(async (_, response) => {
      for (const misuse of [() => response.setHeader('a b', 1), () => response.setHeader('a', 'b\\n'), () => response.setHeader('a'),
        () => response.writeHead(42), () => response.writeHead(200).setHeader('a', 1), () => response.writeHead(200)]) await attempt(misuse);
      trace(log, 'response', response, 'error close').end('a');
      log(response.headersSent, response.writableEnded, response.write('b'));
    }, GET());`,
  'the bytes of requests': `
    for (const send of [
      (url) => http.get(url + '/a?b#c'),
      (url) => http.request(url, { method: 'post', headers: { A: ['1', '2'], cookie: ['a', 'b'] }, agent: false }).end('x'),
      (url) => http.request(url.replace('//', '//me:p%40ss@'), { method: 'PUT' }).end(),
      (_, port) => { const request = http.request({ host, port, method: 'POST' }); request.write('a'); setTimeout(() => request.end(), 30); return request; },
    ]) log(await sent((...args) => reply(send(...args))));`,
  'misuse of a request': `
    for (const args of [['ftp://' + host], [{ host, path: '/a b' }], [{ host, method: 'a b' }]]) await attempt(() => http.request(...args));`,
  'the events of an exchange': `
    const server = [];
    await serving((request, response) => {
      trace((...all) => server.push(all), 'response', response, 'finish close');
      request.resume().on('end', () => response.end('a'));
    }, async (url) => {
      const request = trace(log, 'request', http.get(url), 'socket finish response error close');
      const [response] = await once(request, 'response');
      log(response.statusCode, response.statusMessage, mask(response.rawHeaders));
      await Promise.all([closed(request), closed(response.resume())]);
    });
    return server;`,
  'a closed port refuses': `
    const url = await serving(echo, (url) => url);
    await closed(trace(log, 'request', http.get(url), 'response error close'));
    await fetch(url).catch((error) => log(brief(error), brief(error.cause)));`,
  'a connection that ends before, within or at the end of a response': `
    for (const text of ['', 'HTTP/1.1 200 OK\\r\\nContent-Length: 5\\r\\n\\r\\nab', 'HTTP/1.1 200 OK\\r\\n\\r\\nab',
      'HTTP/1.0 200 OK\\r\\nContent-Length: 5\\r\\n\\r\\nab'])
      await serving(replying(text), async (url) => {
        trace(log, 'request', http.get(url, (response) => trace(log, 'response', response.resume(), 'aborted error end close')), 'error');
        await sleep(100);
        await fetch(url).then((response) => response.text()).then(log, (error) => log(brief(error), brief(error.cause)));
      });`,
  'a client that times out cannot tell that the server acted': `
    let count = 0;
    await serving((_, response) => { count++; setTimeout(() => response.end(), 400); }, async (url) => {
      const request = trace(log, 'request', http.get(url, { timeout: 100 }), 'timeout error close');
      await closed(request.on('timeout', () => request.destroy()));
      await closed(trace(log, 'signal', http.get(url, { signal: AbortSignal.timeout(100) }), 'error close'));
      await fetch(url, { signal: AbortSignal.timeout(200) }).catch(({ name }) => log(name));
    });
    return count;`,
  'a server sees its client leave': `
    await serving((request, response) => {
      trace(log, 'request', request.resume(), 'aborted error end');
      response.on('close', () => setTimeout(() => log(response.writableFinished, response.destroyed, response.end('late').writableEnded), 5));
    }, async (url) => {
      const request = http.request(url, { method: 'POST' }).on('error', () => {});
      request.write('a');
      await sleep(100);
      request.destroy();
      await sleep(100);
    });`,
  'agents reuse and limit connections': `
    for (const agent of [undefined, false, new http.Agent(), new http.Agent({ keepAlive: true, maxSockets: 1 })]) {
      let connections = 0;
      await serving(http.createServer(echo).on('connection', () => connections++), async (url) => {
        await reply(http.get(url, { agent }));
        await sleep(20);
        const requests = [1, 2, 3].map((n) => http.get(url + '/' + n, { agent }));
        log(await Promise.all(requests.map(reply)), requests[0].reusedSocket, connections);
      });
    }`,
  'a server closes idle connections, and waits for busy ones': `
    log(await answer(http.createServer({ keepAliveTimeout: 50 }, echo), GET('/', '')));
    log(await answer(http.createServer(() => {}).setTimeout(50), GET()));
    await serving((_, response) => setTimeout(() => response.end('done'), 100), async (url, _, server) => {
      const busy = reply(http.get(url, { agent: false }));
      await once(server, 'request');
      const end = once(server.close(), 'close');
      log(await busy, await end);
    });`,
  'large bodies stream with backpressure': `
    return serving((request, response) => pipeline(request, response, log), async (url) => {
      const request = http.request(url, { method: 'POST' }), text = reply(request);
      Readable.from(Array(40).fill('x'.repeat(20000))).pipe(request);
      const { length } = await text;
      await sleep(20);
      return length;
    });`,
  '100 Continue': `
    return serving(echo, (url) => {
      const request = http.request(url, { method: 'POST', headers: { Expect: '100-continue' } });
      return reply(request.on('continue', () => request.end('go')));
    });`,
  'an upgrade hands over the socket, if the server listens for it': `
    const headers = { Connection: 'Upgrade', Upgrade: 'echo' };
    log(await serving(echo, (url) => reply(http.get(url, { headers }))));
    const server = http.createServer().on('upgrade', (request, socket) => {
      socket.write('HTTP/1.1 101 Go\\r\\nConnection: Upgrade\\r\\nUpgrade: echo\\r\\n\\r\\nhi ');
      setTimeout(() => socket.pipe(socket), 50);
    });
    await serving(server, async (url) => {
      const [response, socket, head] = await once(http.get(url, { headers }), 'upgrade');
      log(response.statusCode, head + (await textOf(socket.end('there'))));
    });`,
  'the bytes of fetch': `
    for (const init of [undefined, { method: 'POST', body: 'é', headers: { 'X-A': '1' } }, { method: 'PUT', body: new URLSearchParams({ a: 'b c' }) }])
      log(await sent((url) => fetch(url + '/a?b#c', init)));`,
  'fetch reads a body once, in any form': `
    await serving((_, response) => response.writeHead(418, { 'Set-Cookie': ['a', 'b'], X: ['1', '2'] }).end('{"a":1}'), async (url) => {
      const response = await fetch(new Request(url)), copy = response.clone();
      const { ok, status, statusText, type, redirected, headers } = response;
      log(ok, status, statusText, type, redirected, mask(response.url), mask([...headers]), headers.getSetCookie());
      log(await response.json(), response.bodyUsed, await response.text().catch(brief), Buffer.from(await copy.arrayBuffer()));
      let text = '';
      for await (const chunk of (await fetch(url)).body) text += Buffer.from(chunk);
      log(text, (await (await fetch(url)).body.getReader().read()).done, await (await fetch(url)).body.cancel());
      log((await fetch(url, { method: 'HEAD' })).body);
    });`,
  'fetch follows redirects': `
    await serving((request, response) => {
      const status = Number(request.url.slice(1));
      if (status) response.writeHead(status, { Location: status === 301 ? '/301' : '/end' }).end();
      else echo(request, response);
    }, async (url) => {
      for (const [status, redirect] of [[302], [303], [307], [301], [302, 'manual'], [302, 'error']])
        await fetch(url + '/' + status, { method: 'POST', body: 'x', redirect }).then(
          async (response) => log(response.status, response.redirected, mask(response.url), await response.text()),
          (error) => log(brief(error), error.cause.message));
    });`,
  'an abort interrupts a body': `
    await serving((_, response) => response.write('a'), async (url) => {
      const controller = new AbortController(), response = await fetch(url, controller);
      setTimeout(() => controller.abort(), 10);
      await response.text().catch(({ name }) => log(name));
      await fetch(url, { signal: AbortSignal.abort('why') }).catch(log);
    });`,
  'Headers, Request and Response': `
    const headers = new Headers([['B', ' 1 '], ['a', '2'], ['b', '3']]);
    log([...headers], [...headers.keys()], headers.get('B'), headers.get('c'), headers.has('A'));
    const request = new Request('http://a/b', { method: 'post', body: 'x', headers });
    log(request.method, request.url, [...request.headers], await request.clone().text(), await new Request(request).text(), request.bodyUsed);
    const response = Response.json({ a: 1 }, { status: 201 });
    log(response.status, [...response.headers], await response.text(), await new Response().text());
    await fetch('nowhere').catch(({ message }) => log(message));
    await attempt(() => new Request('http://a', { body: 'x' }));`,
  "the end of a request's body lacks the store of its handler": `
    const storage = new (require('node:async_hooks').AsyncLocalStorage)();
    const handle = (request, response) => storage.run('a', () => request.resume().on('end', () => response.end(String(storage.getStore()))));
    log(await answer(handle, GET()));
    return answer(handle, GET('/', 'Connection: close\\r\\nContent-Length: 1\\r\\n') + 'x');`,
  "ticks and microtasks run between a request's body and its end": `
    return answer((request, response) => {
      request.on('data', () => log('data')).on('end', () => response.end(log('end')));
      process.nextTick(() => log('tick', request.complete));
      queueMicrotask(() => log('microtask', request.complete));
    }, GET('/', 'Connection: close\\r\\nContent-Length: 1\\r\\n') + 'x');`,
  'HTTP/1.0 does not count toward maxRequestsPerSocket': `
    const server = http.createServer((_, response) => response.setHeader('Content-Length', 0).end());
    server.maxRequestsPerSocket = 1;
    return (await answer(server, 'GET / HTTP/1.0\\r\\nConnection: keep-alive\\r\\n\\r\\n', GET())).match(/HTTP.*/g);`,
  'a client rejects an unknown version before its line is complete': `
    return serving(replying('HTTP/7.7'), (url) => reply(http.get(url)).catch(({ code }) => code));`,
  'the fields of messages are getters, which a copy lacks': `
    const [response, request, { signal }] = [new Response(), new Request('http://a'), new AbortController()];
    log(JSON.stringify([response, request]), { ...signal }.aborted, { ...new http.IncomingMessage(null) }.headers);
    log(Reflect.set(response, 'status', 500), Reflect.set(request, 'headers', 1), Reflect.set(signal, 'aborted', true));
    return serving((_, reply) => reply.end(), (url) => fetch(url, { headers: { connection: 'upgrade' } }).catch(({ cause }) => cause.code));`,
  zlib: `
    const text = 'abc'.repeat(20000);
    for (const [pack, unpack] of [['gzip', 'gunzip'], ['deflate', 'unzip'], ['deflateRaw', 'inflateRaw']])
      log(zlib[unpack + 'Sync'](zlib[pack + 'Sync'](text)).toString() === text);
    log(zlib.gunzipSync(Buffer.from('1f8b0800000000000003cbc80400ac2a93d802000000', 'hex')));
    await attempt(() => zlib.gunzipSync('nonsense'));
    await attempt(() => require('util').promisify(zlib.inflate)(zlib.deflateSync(text).subarray(0, 20)));
    return serving((_, response) => Readable.from([text]).pipe(zlib.createGzip()).pipe(response.setHeader('Content-Encoding', 'gzip')),
      async (url) => (await (await fetch(url)).text()) === text);`,
  'url and querystring': `
    const url = require('node:url'), querystring = require('node:querystring');
    const parsed = url.parse('http://u:p@a:1/b?c[d]=1&e=2&e=3#f', true);
    log(parsed instanceof url.Url, parsed.query, parsed.path, url.format(parsed), url.resolve('/a/b', 'c'));
    log(url.format({ protocol: 'http', host: 'a', pathname: 'b', query: { c: [1, 2] } }), url.format(new URL('http://a')));
    log(querystring.parse('a=1+2&&b&c=%E2%82%AC%zz=&=d&a=%ff'), querystring.stringify({ a: [1, 'b c'], d: null, e: NaN, f: true }));`,
  'the body of an upgrade belongs to the request': `
    const head = 'POST / HTTP/1.1\\r\\nHost: a\\r\\nConnection: upgrade\\r\\nUpgrade: x\\r\\nContent-Length: 4\\r\\n\\r\\n';
    for (const writes of [[head + 'bodyrest'], [head + 'bo', 'dyrest']]) {
      const server = http.createServer().on('upgrade', async (request, socket, first) => {
        log(socket instanceof net.Socket, request.complete, String(first), await textOf(request));
        socket.end(first.length > 0 ? first : (await once(socket, 'data'))[0]);
      });
      log(await answer(server, ...writes));
    }`,
  'the writes of one tick form one chunk': `
    return answer(async (_, response) => {
      response.write('a'), response.write('bc');
      log(response.writableCorked, response._headers, response.writeHeader);
      await sleep(5);
      response.write('d'), response.end('e');
    }, GET());`,
  'informational responses precede the head': `
    return answer((_, response) => {
      response.writeInformation(110, { Step: 1 }), response.writeProcessing();
      try { response.writeHead(204).writeContinue(); } catch (error) { log(error.code); }
      response.end();
    }, GET());`,
  'optimizeEmptyRequests closes a request without a body': `
    const report = (request, response) => response.end([request.readableEnded, request.destroyed].join());
    return answer(http.createServer({ optimizeEmptyRequests: true }, report), GET('/', 'Content-Length: 0\\r\\n') + GET());`,
  'the path of a request': `
    try { http.request({ createConnection() {} }).path = '/a b'; } catch (error) { log(error.code); }
    const tunnel = http.request('http://proxy/a:80', { method: 'CONNECT', createConnection() {} });
    return [tunnel.path, tunnel.getHeader('host')];`,
  'url.parse rejects an invalid port': `
    for (const text of ['http://a:b/x', 'git+ssh://git@a:b/c', 'http://[::1]:80/a:b', 'http://u:p@a:/'])
      await attempt(() => require('url').parse(text).href);`,
});
