import { cluster } from '../../src';
import { app } from '../support/app-runs';
import { runGenerated } from './run-generated';
import { trialSeeds } from '../support/trials';

const PROGRAM = `import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';
import Redlock from 'redlock';
import { RateLimiterRedis } from 'rate-limiter-flexible';
import { always, exclusively } from 'ringsim/check';

const redis = new Redis(process.env.REDIS_URL);
// The TTL outlasts the run, so no pause can end the lock.
const locks = new Redlock([redis], { retryCount: 2, retryDelay: 100 }).on('clientError', console.error);
const limiter = new RateLimiterRedis({ storeClient: redis, points: 5, duration: 60 });
let allowed = 0;

for (;;) {
  try {
    await limiter.consume('ada').then(
      () => always(++allowed <= 5, 'the limit holds'),
      () => undefined,
    );
    const lock = await locks.lock('job', 60_000);
    await exclusively('job', () => sleep(200));
    await lock.unlock();
  } catch (error) {
    console.error(error.message);
  }
  await sleep(300);
}
`;

test('redlock and rate-limiter-flexible raise no false alarm under generated faults', () => {
  const apps = [app(PROGRAM, { copies: 2, restartAfter: '1s' })];
  const scenario = cluster({ nodes: 3, preset: 'production', duration: '8s', apps });
  for (const seed of trialSeeds(16))
    expect({ seed, unmet: runGenerated(scenario, seed).unmet }).toEqual({ seed, unmet: [] });
});
