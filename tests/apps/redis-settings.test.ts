import { app, IOREDIS, outputOf, runApps } from '../support/app-runs';

const PROGRAM = app(`${IOREDIS}
const report = (reply) => reply.then(() => 'OK', (error) => error.message.split(' ')[0]);
console.log(
  await report(redis.eval('return 1', 1, 'a')),
  await report(redis.multi().incr('a').exec()),
  await report(redis.multi().incr('a').incr('b').exec()),
);`);

test.each([
  [{}, 'OK OK EXECABORT'],
  [{ redis: { scripting: false, multiKeyTransactions: true } }, 'ERR OK OK'],
  [{ replication: { clock: 'vector' } }, 'ERR EXECABORT EXECABORT'],
] as const)(
  'with %j, a script and transactions on one and two keys get %s',
  (settings, replies) => {
    expect(outputOf(runApps([PROGRAM], { duration: '2s', ...settings }))).toEqual([replies]);
  },
);
