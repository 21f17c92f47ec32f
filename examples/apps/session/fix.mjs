import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';
import { always } from 'ringsim/check';

const redis = new Redis(process.env.REDIS_URL);
const added = [];

// Saves the session only if no other request has changed it since it was read.
const SAVE = `
  if (redis.call('GET', KEYS[1]) or '') ~= ARGV[1] then return false end
  return redis.call('SET', KEYS[1], ARGV[2])`;

async function addToCart(item) {
  for (;;) {
    const session = await redis.get('session');
    const cart = JSON.parse(session) ?? [];
    always(
      added.every((each) => cart.includes(each)),
      'the cart keeps every item',
    );
    if (cart.includes(item)) break;
    if (await redis.eval(SAVE, 1, 'session', session ?? '', JSON.stringify([...cart, item]))) break;
  }
  added.push(item);
}

for (let i = 1; i <= 6; i++) {
  await addToCart(`${process.argv[2]}${i}`).catch(console.error);
  await sleep(600);
}
redis.disconnect();
