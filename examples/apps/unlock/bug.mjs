import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';
import { always } from 'ringsim/check';

const TTL_MS = 1000;
const redis = new Redis(process.env.REDIS_URL);

async function release(owner) {
  if ((await redis.get('lock')) === owner) await redis.del('lock');
}

async function runJob() {
  const owner = randomUUID();
  const start = performance.now();
  if (!(await redis.set('lock', owner, 'PX', TTL_MS, 'NX'))) return;
  await sleep(400);
  const holder = await redis.get('lock');
  const mayHaveExpired = performance.now() - start > 0.9 * TTL_MS;
  always(holder === owner || mayHaveExpired, 'only its owner releases a lock');
  await release(owner);
}

for (;;) {
  await runJob().catch(console.error);
  await sleep(200 + 200 * Math.random());
}
