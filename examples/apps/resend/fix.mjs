import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';
import { always } from 'ringsim/check';

// By default, ioredis sends a command again if the connection closes before its reply. With these
// options the call fails instead, and the order is counted at most once.
const redis = new Redis(process.env.REDIS_URL, {
  autoResendUnfulfilledCommands: false,
  commandTimeout: 1000,
});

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
