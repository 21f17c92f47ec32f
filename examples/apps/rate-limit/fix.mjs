import Redis from 'ioredis';

const redis = new Redis(process.env.REDIS_URL);

async function allow(user) {
  // The transaction applies both commands or neither.
  const key = `hits:${user}`;
  const [[, hits]] = await redis.multi().incr(key).expire(key, 1, 'NX').exec();
  return hits <= 2;
}
setInterval(() => allow('ada').catch(console.error), 400);
