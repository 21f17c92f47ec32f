import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';
import { always } from 'ringsim/check';

const redis = new Redis(process.env.REDIS_URL);
const added = [];

async function addToCart(item) {
  const cart = JSON.parse(await redis.get('session')) ?? [];
  always(
    added.every((each) => cart.includes(each)),
    'the cart keeps every item',
  );
  await redis.set('session', JSON.stringify([...cart, item]));
  added.push(item);
}

for (let i = 1; i <= 6; i++) {
  await addToCart(`${process.argv[2]}${i}`).catch(console.error);
  await sleep(600);
}
redis.disconnect();
