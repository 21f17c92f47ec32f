/** Unmodified libraries on the simulated cluster. Their calls are all on line 6 of the program. */

import { app, IOREDIS, outputOf, runApps, verdictOf } from '../../support/app-runs';

const WORK = `await exclusively('job', () => sleep(30)); console.log(await redis.incr('n'));`;

test.each(
  Object.entries({
    redlock: `import Redlock from 'redlock'; const locks = new Redlock([redis], { retryCount: -1, retryDelay: 20 });
      const count = async () => { const lock = await locks.lock('job', 2000); ${WORK} await lock.unlock(); };`,
    'redis-semaphore': `import { Mutex } from 'redis-semaphore'; const mutex = new Mutex(redis, 'job');
      const count = async () => { await mutex.acquire(); ${WORK} await mutex.release(); };`,
    'rate-limiter-flexible': `import { RateLimiterRedis } from 'rate-limiter-flexible';
      const count = async () => console.log((await new RateLimiterRedis({ storeClient: redis, points: 9, duration: 60 }).consume('a')).consumedPoints);`,
    'node-redis': `import { createClient } from 'redis';
      const count = async () => { const client = await createClient({ url: process.env.REDIS_URL }).connect(); console.log((await client.multi().incr('n').expire('n', 60).exec())[0]); await client.close(); };`,
  }),
)('%s counts exactly in three processes', (_, source) => {
  const program = `${IOREDIS}${source}
    await count();
    await count();
    redis.disconnect();`;
  const run = runApps([app(program, { copies: 3, mustFinish: true })]);
  expect(verdictOf(run)).toMatch(/^pass:/);
  expect(outputOf(run).sort()).toEqual(['1', '2', '3', '4', '5', '6']);
  const sources = run.events
    .where({ kind: 'appCalled' })
    .map(({ source }) => source.replace(/.*\//, ''));
  expect(new Set(sources)).toEqual(new Set(['app.mjs:6']));
});
