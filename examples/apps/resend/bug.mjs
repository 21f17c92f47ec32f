import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';
import { always } from 'ringsim/check';

const redis = new Redis(process.env.REDIS_URL);

for (let orders = 1; orders <= 10; orders++) {
  try {
    const counted = await redis.incr('orders');
    always(counted <= orders, 'no order is counted twice');
  } catch (error) {
    console.error(error.message);
  }
  await sleep(300);
}
redis.disconnect();
