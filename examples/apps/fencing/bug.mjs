import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';
import { always } from 'ringsim/check';

const redis = new Redis(process.env.REDIS_URL);
let saved = 0;

async function deposit() {
  if (!(await redis.set('lock', 'held', 'PX', 500, 'NX'))) return;
  const balance = Number(await redis.get('balance'));
  always(balance >= saved, 'the balance never falls');
  await redis.set('balance', balance + 1);
  saved = balance + 1;
}

for (;;) {
  await deposit().catch(console.error);
  await sleep(200 + 200 * Math.random());
}
