/** Programs that are broken in ordinary ways must not pass. */

import { app, install, IOREDIS, runApps, verdictOf } from '../../support/app-runs';

const run = (source: string) => runApps([app(source)], { duration: '2s' });

const REFUSED = [
  ['redis.hset("h", "f", 1)', 'HSET is not supported'],
  ['redis.subscribe("news")', 'SUBSCRIBE is not supported'],
  ['redis.call("JSON.GET", "k")', 'unknown command'],
  ['redis.multi().incr("a").incr("b").exec()', 'several keys'],
  ['redis.multi().scan(0).exec()', 'inside a transaction'],
  ['redis.watch("a", "b")', 'only one key'],
  ['redis.watch("a"); await redis.multi().incr("b").exec()', 'the watched one'],
  ['redis.eval("return 1", 2, "a", "b")', 'only one key'],
  [`redis.eval("return redis.call('get', 'b')", 1, "a")`, 'not in KEYS'],
  [`redis.multi().eval("return redis.call('hlen', 'a')", 1, "a").exec()`, 'HLEN is not supported'],
  ['redis.select(1).catch(() => {}); await redis.get("a")', 'only database 0'],
] as const;
/** The cases share one program and select their code by argument, because compiling is slow. */
const REFUSING = app(
  IOREDIS +
    REFUSED.map(
      ([source]) =>
        `if (process.argv[2] === ${JSON.stringify(source)}) try { await ${source} } catch {}`,
    ).join(' '),
);

test.each(REFUSED)('%s stops the run, even inside try', (source, reason) => {
  const caught = () => runApps([{ ...REFUSING, args: [source] }], { duration: '2s' });
  expect(caught).toThrow(new RegExp(`app\\.mjs:5: the simulated server is not Redis.*${reason}`));
});

test.each([
  [
    'async function f() {\nredis.incrr("k"); }\nawait redis.get("k"); f().catch(console.error);',
    /^fail: c1 logged "TypeError: redis.incrr is not a function" at .* \(app.mjs:6\)$/,
  ],
  [
    'try { missing } catch (e) { console.log(`oops: ${e}`) }',
    /^fail: c1 logged "ReferenceError: missing is not defined"/,
  ],
  [
    'import assert from "assert"; try { assert.equal(1, 2) } catch (e) { console.error("oops", e) }',
    /^fail: c1 logged "AssertionError: 1 == 2"/,
  ],
  [
    'import assert from "assert"; try { assert(0, "fetch failed") } catch (e) { console.error(e) }',
    /^fail: c1 logged "AssertionError: fetch failed"/,
  ],
  ['await redis.get("k"); console.error(new Error("timed out"));', /^pass/],
  [
    'await redis.set("k", "v", "EX", 0.5).catch(() => {});',
    /^unknown: no call succeeded; the last error was "ERR value is not an integer/,
  ],
  [
    'if ((await redis.set("k", "v", "NX")) === true) await exclusively("job", () => {});',
    /^unknown: no assertion was reached \(app.mjs:5\)$/,
  ],
  [
    'await exclusively("job", async () => { redis.incr("k"); });',
    /^unknown: exclusively\(job\) took no time \(app.mjs:5\)/,
  ],
  ['await exclusively("job", () => sleep(1)); await exclusively("job", () => {});', /^pass/],
  ['if (await redis.get("k")) always(false, "unreachable");', /^pass/],
  ['console.error("no config")', /^unknown: no program .*; the last error was "no config"$/],
])('%s', (source, verdict) => {
  expect(verdictOf(run(IOREDIS + source))).toMatch(verdict);
});

test.each([
  ['const { always } = require("ringsim/check");', 'always', /^unknown: no assertion/],
  ['const check = require("ringsim/check");', '(0, check.always)', /^unknown: no assertion/],
  ['import { always as must } from "ringsim/check";', 'must', /^unknown: no assertion/],
  ['const always = () => {};', 'always', /^pass/],
])('finds the assertions after %s', (header, name, verdict) => {
  const source = `import Redis from 'ioredis'; ${header}
    if (await new Redis(process.env.REDIS_URL).get('k')) ${name}(true, 'rare');`;
  expect(verdictOf(run(source))).toMatch(verdict);
});

test('a program cannot import the simulator', () => {
  const program = app(`import { always } from 'ringsim'; always(true, 'a');`);
  install(program, 'ringsim', 'exports.cluster = () => {};');
  expect(() => runApps([program])).toThrow(/can import only ringsim\/check and ringsim\/client/);
});

test.each([
  ['await redis.hset("h", "f", 1)', /HSET .* package ioredis, called by queue\.$/],
  ['for (;;) await null', /endless chain.* package .*queue\.$/],
])('the refusal of %s names its package', (code, message) => {
  const program = app(`${IOREDIS}import { add } from 'queue'; await add(redis);`);
  install(program, 'queue', `exports.add = async (redis) => { await null; ${code} };`);
  expect(() => runApps([program])).toThrow(message);
});
