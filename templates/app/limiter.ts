import type { Redis } from 'ioredis';

/** Allows each user two requests per second. It has a bug: see README.md. */
export async function allow(redis: Redis, user: string): Promise<boolean> {
  const key = `hits:${user}`;
  const hits = await redis.incr(key);
  if (hits === 1) await redis.expire(key, 1);
  return hits <= 2;
}
