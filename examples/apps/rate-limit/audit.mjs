import { setTimeout } from 'node:timers/promises';
import Redis from 'ioredis';
import { always } from 'ringsim/check';

const redis = new Redis(process.env.REDIS_URL);
const expires = async () => (await redis.ttl('hits:ada')) !== -1;
// A new counter has no TTL for a moment, so look twice.
always((await expires()) || (await setTimeout(100).then(expires)), 'the counter expires');
await redis.quit();
