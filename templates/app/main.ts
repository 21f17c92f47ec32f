// The entry file stands in for a web server. It calls the code under test.

import { Redis } from 'ioredis';
import { allow } from './limiter';

const redis = new Redis(process.env['REDIS_URL'] ?? 'redis://localhost:6379');

setInterval(() => {
  allow(redis, 'ada').catch(console.error);
}, 400);
