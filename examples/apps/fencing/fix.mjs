import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';
import { always } from 'ringsim/check';

const redis = new Redis(process.env.REDIS_URL);
let saved = 0;

// Reads the value, or writes it if one is given. The key also stores the highest fencing token that
// has accessed it, and rejects a holder with a lower one.
const FENCED = `
  local token, value = string.match(redis.call('GET', KEYS[1]) or '0 0', '(%d+) (%d+)')
  if tonumber(ARGV[1]) < tonumber(token) then return redis.error_reply('FENCED lock lost') end
  redis.call('SET', KEYS[1], ARGV[1] .. ' ' .. (ARGV[2] or value))
  return value`;

async function deposit() {
  if (!(await redis.set('lock', 'held', 'PX', 500, 'NX'))) return;
  const token = await redis.incr('token');
  const balance = Number(await redis.eval(FENCED, 1, 'balance', token));
  always(balance >= saved, 'the balance never falls');
  await redis.eval(FENCED, 1, 'balance', token, balance + 1);
  saved = balance + 1;
}

for (;;) {
  await deposit().catch(console.error);
  await sleep(200 + 200 * Math.random());
}
