/** Unmodified HTTP packages. `make test-integration` installs them in tests/runtime/packages. */

import { compareWithNode, packagePath } from './compare-with-node';

const load = (name: string) => `require(${packagePath(name)})`;

const PRELUDE = `const { once } = require('node:events'), http = require('node:http'), zlib = require('node:zlib');
  async function serving(handler, use) {
    const server = http.createServer(handler);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    try { await use('http://127.0.0.1:' + server.address().port, server); }
    finally { server.close(); server.closeAllConnections(); }
  }`;

// Express 4.17 has the version of depd that calls `eval`.
const express = (name: string) => `
  const express = ${load(name)}, app = express().set('env', 'test');
  app.use(express.json({ limit: 100 }), express.urlencoded({ extended: true }));
  app.use('/api', express.Router().all('/:id', ({ params, query, body = {}, ip, hostname }, response) =>
    response.cookie('a', 'b').json({ params, query, body, ip, hostname })));
  app.get('/old', (_, response) => response.redirect('/api/new'));
  app.get('/bad', () => { throw new Error('bad'); });
  app.use((error, _, response, next) => response.status(error.status ?? 500).send(error.type ?? error.message));
  const post = (body, type = 'application/json', more) => ({ method: 'POST', body, headers: { 'content-type': type, ...more } });
  await serving(app, async (url) => {
    for (const [path, init] of [['/api/1?a[b]=1&c=2&c=3'], ['/old'], ['/bad'], ['/none'], ['/api/2', post('{"é":1}')],
      ['/api/3', post('a=1', 'application/x-www-form-urlencoded')], ['/api/4', post('{')], ['/api/5', post('1'.repeat(99999))],
      ['/api/6', post(zlib.gzipSync('[1]'), undefined, { 'content-encoding': 'gzip' })]]) {
      const response = await fetch(url + path, init);
      log(response.status, [...response.headers].filter(([name]) => name !== 'date'), await response.text());
    }
  });`;

const ws = (perMessageDeflate: boolean) => `
  const { WebSocket, WebSocketServer } = ${load('ws')};
  await serving(undefined, async (url, server) => {
    const sockets = new WebSocketServer({ server, path: '/echo', perMessageDeflate: ${perMessageDeflate} });
    sockets.on('connection', (peer) => peer.on('message', (data, binary) => peer.send(data, { binary })));
    const client = new WebSocket(url + '/echo');
    await once(client, 'open');
    for (const data of ['é', Buffer.from([1, 2]), 'x'.repeat(100000), 'x'.repeat(2000)]) {
      client.send(data);
      const [echoed, isBinary] = await once(client, 'message');
      log(client.extensions, echoed.equals(Buffer.from(data)), isBinary);
    }
    client.ping('p');
    log(await once(client, 'pong'));
    client.close(4000, 'bye');
    log(await once(client, 'close'), await once(new WebSocket(url + '/other'), 'error'));
    const dropped = new WebSocket(url + '/echo');
    await once(dropped, 'open');
    sockets.clients.forEach((peer) => peer.terminate());
    log(await once(dropped, 'close'));
  });`;

compareWithNode(PRELUDE, {
  'Express 4.17': express('express4-17'),
  'Express 4': express('express4'),
  'Express 5': express('express'),
  ws: ws(false),
  'ws with compression': ws(true),
  axios: `
    const axios = ${load('axios')};
    const handler = async (request, response) => {
      const body = String(Buffer.concat(await request.toArray()));
      if (request.url === '/old') response.writeHead(307, { location: '/new' }).end();
      else if (request.url === '/zip') response.setHeader('content-encoding', 'gzip').end(zlib.gzipSync('[1]'));
      else if (request.url === '/reset') request.socket.destroy();
      else if (request.url !== '/slow') response.writeHead(request.url === '/bad' ? 500 : 200).end(JSON.stringify([request.url, body]));
    };
    await serving(handler, async (baseURL) => {
      for (const path of ['/old', '/zip', '/bad', '/reset', '/slow'])
        await axios.post(path, { a: 1 }, { baseURL, proxy: false, timeout: path === '/slow' ? 100 : 5000 }).then(
          ({ status, data }) => log(status, data), ({ code, message }) => log(code, message));
    });`,
});
