import Redis from 'ioredis';

const redis = new Redis(process.env.REDIS_URL);

async function allow(user) {
  const hits = await redis.incr(`hits:${user}`);
  if (hits === 1) await redis.expire(`hits:${user}`, 1);
  return hits <= 2;
}
setInterval(() => allow('ada').catch(console.error), 400);
