/** An Express application that keeps its sessions in a cluster, with connect-redis's defaults. */

import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { RedisStore } from 'connect-redis';
import express from 'express';
import session from 'express-session';
import { createClient } from 'redis';
import { LOOPBACK, RealNodes } from '../../support/real-nodes';

declare module 'express-session' {
  interface SessionData {
    views: number;
  }
}

const DAY_SECONDS = 86_400;
const nodes = new RealNodes();
const cleanups: (() => Promise<void>)[] = [];

async function startApplication(nodePort: number) {
  const client = await createClient({ socket: { host: LOOPBACK, port: nodePort } }).connect();
  const store = new RedisStore({ client });
  const errors: unknown[] = [];
  const app = express();
  app.use(session({ store, secret: 'secret', resave: false, saveUninitialized: false }));
  app.get('/count', ({ session }, response) => {
    session.views = (session.views ?? 0) + 1;
    response.json(session.views);
  });
  app.get('/show', ({ session }, response) => response.json(session.views ?? 0));
  app.get('/logout', ({ session }, response) => session.destroy(() => response.json(0)));
  // Errors of the store arrive here after the response has begun.
  app.use((error: unknown, _request: unknown, _response: unknown, next: () => void) => {
    errors.push(error);
    next();
  });
  const server = app.listen(0, LOOPBACK);
  await once(server, 'listening');
  cleanups.push(promisify(server.close.bind(server)), () => client.close());
  const url = `http://${LOOPBACK}:${(server.address() as AddressInfo).port}`;
  return { client, store, errors, url };
}

afterAll(async () => {
  for (const cleanup of cleanups) await cleanup();
  await nodes.end();
});

test('a session is shared between nodes, kept alive by requests, and destroyed', async () => {
  await nodes.startSettled(3);
  const one = await startApplication(nodes.ports[0]!);
  const two = await startApplication(nodes.ports[1]!);
  let cookie = '';
  const visit = async (url: string) => {
    const response = await fetch(url, { headers: { cookie } });
    cookie = response.headers.get('set-cookie')?.split(';')[0] ?? cookie;
    return response.json();
  };
  expect([await visit(`${one.url}/count`), await visit(`${two.url}/count`)]).toEqual([1, 2]);

  // A request that does not change the session restarts its TTL with EXPIRE.
  const [key = ''] = await one.client.keys('sess:*');
  expect(await one.client.expire(key, 100)).toBe(1);
  expect(await visit(`${two.url}/show`)).toBe(2);
  expect(await one.client.ttl(key)).toBeGreaterThan(DAY_SECONDS / 2);

  await visit(`${one.url}/logout`);
  expect(await visit(`${two.url}/count`)).toBe(1);
  expect(await one.store.length()).toBe(1);
  await one.store.clear();
  expect(await visit(`${two.url}/show`)).toBe(0);
  expect([...one.errors, ...two.errors]).toEqual([]);
});
