/** The unmodified packages that services are made of, as the manual lists them. */

import { comparePackages } from './compare-packages';
import { packagePath } from './compare-with-node';

const load = (name: string) => `require(${packagePath(name)})`;
const loadModule = (name: string) => `(await import(${packagePath(name)}))`;

const PRELUDE = `const { once } = require('node:events'), fs = require('node:fs'), http = require('node:http'), net = require('node:net');
  const { text } = require('node:stream/consumers'), host = '127.0.0.1';
  async function serving(server, use) {
    if (typeof server === 'function') server = http.createServer(server);
    await once(server.listen(0, host), 'listening');
    try { return await use('http://' + host + ':' + server.address().port); }
    finally { server.close(); server.closeAllConnections?.(); }
  }
  const echo = async (request, response) =>
    response.setHeader('content-type', 'application/json').end(JSON.stringify([request.method, request.url, await text(request)]));
  async function post(url, body = { a: 1 }) {
    const response = await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) });
    return [response.status, response.headers.get('content-type'), response.headers.getSetCookie(), await response.text()];
  }`;

describe('servers', () => {
  comparePackages(PRELUDE, {
    fastify: `
      const app = ${load('fastify')}(), body = { type: 'object', required: ['a'] };
      app.post('/', { schema: { body } }, async ({ body }) => ({ b: body.a + 1 }));
      const url = await app.listen({ port: 0, host });
      log(await post(url), await post(url, {}), (await app.inject({ method: 'POST', url: '/', payload: { a: 2 } })).json());
      await app.close();`,
    'http-proxy': `
      const proxy = ${load('http-proxy')}.createProxyServer({ xfwd: true });
      proxy.on('error', ({ code }, _, response) => response.writeHead(502).end(code));
      const backend = (request, response) => request.url === '/reset' ? request.socket.destroy() : echo(request, response);
      await serving(backend, (target) => serving((request, response) => proxy.web(request, response, { target }), async (url) =>
        log(await post(url + '/a?b=1'), await post(url + '/reset'))));`,
    Koa: `
      const app = new (${load('koa')})({ asyncLocalStorage: true, keys: ['key'] });
      app.use(async (context) => { context.cookies.set('a', 'b', { signed: true }); context.body = [await text(context.req), app.currentContext.path]; });
      return serving(app.callback(), post);`,
    hapi: `
      const server = ${load('@hapi/hapi')}.server({ port: 0, host });
      server.route({ method: 'POST', path: '/{id}', handler: ({ payload, params }) => ({ payload, params }) });
      await server.start();
      log(await post(server.info.uri + '/7'), await post(server.info.uri));
      await server.stop();`,
    Nest: `
      ${load('reflect-metadata')};
      const { Body, Controller, Inject, Module, Post } = ${load('@nestjs/common')}, { ExpressAdapter } = ${load('@nestjs/platform-express')};
      class Adder { add = (a) => a + 1; }
      class Main { constructor(adder) { this.adder = adder; } add({ a }) { return { b: this.adder.add(a) }; } }
      class Root {}
      Inject(Adder)(Main, undefined, 0), Body()(Main.prototype, 'add', 0), Controller()(Main);
      Post()(Main.prototype, 'add', Object.getOwnPropertyDescriptor(Main.prototype, 'add'));
      Module({ controllers: [Main], providers: [Adder] })(Root);
      const app = await ${load('@nestjs/core')}.NestFactory.create(Root, new ExpressAdapter(), { logger: false, abortOnError: false });
      await app.listen(0, host);
      log(await post(await app.getUrl()));
      await app.close();`,
    tRPC: `
      const { router, procedure } = ${load('@trpc/server')}.initTRPC.create(), { createTRPCClient, httpBatchLink } = ${load('@trpc/client')};
      const add = procedure.input(Number).mutation(({ input }) => input + 1);
      return serving(${load('@trpc/server/adapters/standalone')}.createHTTPServer({ router: router({ add }) }), (url) =>
        createTRPCClient({ links: [httpBatchLink({ url })] }).add.mutate(1));`,
    'GraphQL Yoga': `
      const { createYoga, createSchema } = ${load('graphql-yoga')};
      const schema = createSchema({ typeDefs: 'type Query { add(a: Int): Int }', resolvers: { Query: { add: (_, { a }) => a + 1 } } });
      return serving(createYoga({ schema, logging: false }), (url) => post(url + '/graphql', { query: '{ add(a: 1) }' }));`,
    'Aedes and MQTT.js': `
      const broker = await ${loadModule('aedes')}.Aedes.createBroker();
      await serving(net.createServer(broker.handle), async (url) => {
        const client = await ${load('mqtt')}.connectAsync(url.replace('http', 'mqtt')), message = once(client, 'message');
        await client.subscribeAsync('a/+', { qos: 1 });
        await client.publishAsync('a/b', 'text', { qos: 2 });
        log((await message).slice(0, 2));
        await client.endAsync();
      });
      broker.close();`,
    Hono: `
      const app = new (${load('hono')}.Hono)().post('/:id', async (context) => context.json([await context.req.json(), context.req.param()], 201));
      return serving(${load('@hono/node-server')}.createAdaptorServer(app), (url) => post(url + '/7'));`,
  });
});

describe('clients', () => {
  comparePackages(PRELUDE, {
    got: `return serving(echo, async (url) => ${loadModule('got')}.default.post(url, { json: { a: 1 } }).json());`,
    ky: `return serving(echo, async (url) => ${loadModule('ky')}.default.put(url, { json: { a: 1 }, searchParams: { b: 2 } }).json());`,
    'node-fetch': `
      return serving(echo, async (url) => (await ${loadModule('node-fetch')}.default(url, { method: 'POST', body: 'a', signal: AbortSignal.timeout(3000) })).json());`,
    superagent: `return serving(echo, async (url) => (await ${load('superagent')}.post(url).send({ a: 1 }).retry(2)).body);`,
    'axios with compression, which finds no Brotli': `
      const compress = ${load('compression')}({ threshold: 0 });
      return serving((request, response) => compress(request, response, () => echo(request, response)),
        async (url) => (await ${load('axios')}.post(url, { a: 1 }, { proxy: false })).data);`,
    undici: `
      const { request, fetch } = ${load('undici')};
      await serving(echo, async (url) => {
        log(await (await request(url, { method: 'POST', body: 'a' })).body.json());
        log(await (await fetch(url, { method: 'PUT', body: 'b' })).json());
      });`,
    jsonwebtoken: `
      const { sign, verify } = ${load('jsonwebtoken')}, token = sign({ a: 1 }, 'key', { noTimestamp: true });
      log(token, verify(token, 'key'));
      await attempt(() => verify(token, 'other'));`,
    protobufjs: `
      fs.writeFileSync('a.proto', 'syntax = "proto3"; message A { string text = 1; int64 big = 2; }');
      const type = ${load('protobufjs')}.loadSync('a.proto').lookupType('A'), bytes = type.encode({ text: 'é'.repeat(70), big: 2 ** 40 }).finish();
      log(bytes, type.decode(bytes).toJSON());`,
  });
});

describe('storage and logging', () => {
  comparePackages(PRELUDE, {
    jose: `
      const { SignJWT, jwtVerify } = ${loadModule('jose')}, secret = Buffer.alloc(32, 'a');
      const token = await new SignJWT({ a: 1 }).setProtectedHeader({ alg: 'HS256' }).sign(secret);
      log(token, (await jwtVerify(token, secret)).payload, await jwtVerify(token, Buffer.alloc(32)).catch(({ code }) => code));`,
    'write-file-atomic': `
      for (const content of ['a', 'b']) await ${load('write-file-atomic')}('file', content);
      log(fs.readdirSync('.').includes('file'), fs.readFileSync('file'));`,
    'fs-extra': `
      const extra = ${load('fs-extra')};
      await extra.outputJson('a/b/c.json', [1]), await extra.copy('a', 'd'), extra.copySync('d', 'e'), await extra.move('e/b', 'f'), await extra.remove('a');
      log(await extra.readJson('f/c.json'), await extra.pathExists('a'));`,
    lowdb: `
      const { Low } = ${loadModule('lowdb')}, { JSONFile } = ${loadModule('lowdb/node')}, open = () => new Low(new JSONFile('db.json'), []);
      await open().update((data) => data.push(1));
      const copy = open();
      await copy.read();
      return copy.data;`,
    NeDB: `
      const open = () => new (${load('@seald-io/nedb')})({ filename: 'data/a.db', autoload: true }), store = open();
      await store.insertAsync([{ a: 1 }, { a: 2 }]), await store.updateAsync({ a: 2 }, { $inc: { a: 3 } });
      return open().findAsync({}, { _id: 0 }).sort({ a: 1 });`,
    tar: `
      const tar = ${load('tar')};
      fs.writeFileSync('a', 'text'), fs.mkdirSync('out');
      await tar.create({ file: 'a.tgz', gzip: true }, ['a']), await tar.extract({ file: 'a.tgz', cwd: 'out' });
      return fs.readFileSync('out/a');`,
    bunyan: `
      const logger = ${load('bunyan')}.createLogger({ name: 'a', streams: [{ path: 'a.log' }] });
      logger.child({ b: 1 }).info('one %s', 'two');
      await once(logger.streams[0].stream.end(), 'close');
      const { name, b, msg } = JSON.parse(fs.readFileSync('a.log'));
      log(name, b, msg);`,
    log4js: `
      const file = { type: 'file', filename: 'logs/a.log', maxLogSize: 1000, layout: { type: 'messagePassThrough' } };
      const log4js = ${load('log4js')}.configure({ appenders: { file }, categories: { default: { appenders: ['file'], level: 'info' } } });
      log4js.getLogger().info('one %d', 2);
      await new Promise((resolve) => log4js.shutdown(resolve));
      return fs.readFileSync('logs/a.log', 'utf8');`,
    'prom-client': `
      const { collectDefaultMetrics, Counter, register } = ${load('prom-client')};
      collectDefaultMetrics(), new Counter({ name: 'a', help: 'a' }).inc(2);
      return (await register.metrics()).match(/^a .*/m)[0];`,
  });
});
