// The audit inspects the state that the faults have left behind.

import { Redis } from 'ioredis';
import { always } from 'ringsim/check';

const redis = new Redis(process.env['REDIS_URL'] ?? 'redis://localhost:6379');

void redis.ttl('hits:ada').then((ttl) => {
  always(ttl !== -1, 'the counter expires');
  redis.disconnect();
});
