import Redis from 'ioredis';
import { always } from 'ringsim/check';

const redis = new Redis(process.env.REDIS_URL);
always((await redis.ttl('hits:ada')) !== -1, 'the counter expires');
await redis.quit();
