/** Most cases share one program and select their code by argument, because compiling is slow. */

import { cluster, type ScenarioSpec } from '../../../src';
import { ResultAccumulator, seedResultOf } from '../../../src/search/results/results';
import { summarizeSearch } from '../../../src/search/report/summary';
import { runGenerated } from '../../search/run-generated';
import { app, IOREDIS, outputOf, runApps, verdictOf } from '../../support/app-runs';

const SHARED =
  app(`${IOREDIS}const code = new Function('redis', 'assert', 'return ' + process.argv[2]);
  await Promise.resolve(code(redis, always)).catch(() => {});
  redis.disconnect();`);
const PROMISE = app(`${IOREDIS}await redis.get('k');
  await new Promise((done) => new Function('redis', 'done', process.argv[2])(redis, done));`);
const program = (code: string) => ({ ...SHARED, args: [code] });
const audit = (code: string) => ({ ...program(code), at: '1.5s', mustFinish: true }) as const;
const SHORT = { duration: '2s' } as const;

test.each([
  ['0', 'redis.get("k")', /^unknown: not tested: app.mjs \(c1\) completed no call/],
  ['redis.ping()', 'redis.get("k")', /^unknown: not tested: app.mjs \(c1\) completed no call/],
  ['redis.incr("app:k")', 'redis.ttl("k")', /^unknown: .* written, such as "k", but not "app:k"$/],
  ['redis.incr("app:k")', 'redis.keys("k*")', /^unknown: .* never written/],
  ['redis.incr("app:k")', 'redis.scan(0, "match", "app:*")', /^pass/],
  [
    'redis.mset("k", 1)',
    'redis.mget("b", "k").then(() => assert(true, "a"))',
    /^pass: app.mjs \(c1\): 1 call, 0 assertions; app.mjs \(c2\): 1 call, 1 assertion$/,
  ],
])('the program %s with the audit %s', (main, check, verdict) => {
  expect(verdictOf(runApps([program(main), audit(check)], SHORT))).toMatch(verdict);
});

test("an audit can read the workload's keys", () => {
  const workload = { operations: [{ at: '1s', operation: 'put', key: 'k', value: 'v' }] } as const;
  expect(verdictOf(runApps([audit('redis.get("k")')], { ...SHORT, workload }))).toMatch(/^pass/);
});

test('a search is undecided only if no run tests a program', () => {
  const results = new ResultAccumulator();
  const add = (key: string) => {
    const apps = [program(`redis.incr("${key}")`), audit('redis.get("k")')];
    const scenario = cluster({ nodes: 3, preset: 'production', ...SHORT, apps });
    results.add(1, seedResultOf(runGenerated(scenario, '1')));
    return summarizeSearch(results.results(), 'all');
  };
  expect(add('other')).toMatchObject({
    result: 'unknown',
    goalLines: ['No run reached the point where app.mjs (c2) reads a key that was written'],
  });
  expect(add('k').result).toBe('pass');
});

test.each([
  [`redis.eval("redis.pcall('hset', 'h', 'f', 1)", 1, "h")`, 'HSET is not supported'],
  [`redis.eval("pcall(redis.call, 'keys', '*')", 0)`, "in the script's call of keys"],
  [`redis.eval("for i=1,2000 do redis.call('incr', 'n') end", 1, "n")`, 'million steps'],
  ['redis.set(Buffer.from([255]), 1)', 'valid UTF-8'],
  ['redis.set("k".repeat(1025), 1)', 'limit of 1024'],
  ['redis.set("k", "v".repeat(1048577))', 'limit of 1048576'],
  ['redis.setrange("k", 2e6, "v")', 'maximum allowed size'],
  ['redis.set("k", 1, "PX", Number.MAX_SAFE_INTEGER)', 'invalid expire time'],
  ['redis.mset("a", 1, "b", 1)', 'multiKeyTransactions'],
  ['redis.client("KILL", "ID", 1)', 'KILL'],
])('%s stops the run', (code, reason) => {
  expect(() => runApps([program(code)], SHORT)).toThrow(
    new RegExp(`app\\.mjs:6: the simulated server is not Redis.*${reason}`, 'i'),
  );
});

describe('a failure', () => {
  const FAIL = '.finally(() => assert(false, "a"))';
  const noteOf = (code: string, copies: number, more: Partial<ScenarioSpec> = SHORT) =>
    verdictOf(runApps([{ ...program(code + FAIL), copies }], more)).replace(/^fail: .*?:6\)/, '');

  test.each([
    ['redis.del("a", "b")', 2, /with Redis: DEL \(app.mjs:6\) is atomic only per key/],
    ['redis.del("a", "b")', 1, /^$/],
    ['redis.mget("a", "b")', 2, /^$/],
    ['redis.multi().incr("a").expire("a", 1).exec()', 2, /^$/],
    ['redis.pipeline().incr("a").incr("b").exec()', 2, /can reorder the pipeline of INCR/],
  ])('after %s in %d processes has the note %s', (code, copies, note) => {
    expect(noteOf(code, copies)).toMatch(note);
  });

  test('names an error that Redis does not send', () => {
    const faults = [{ at: '0.9s', crash: ['n2', 'n3'] }] as const;
    expect(noteOf('redis.set("a", 1)', 1, { duration: '8s', faults })).toMatch(
      /SET got the error UN\w+, which only ringsim sends$/,
    );
  });
});

describe('after a reset, ioredis 5', () => {
  const waiting = app(`import Redis from 'ioredis5';
    const redis = new Redis(process.env.REDIS_URL, JSON.parse(process.argv[2])).on('error', () => {});
    await redis.get('n');
    await redis.incr('n').catch(() => {});
    await new Promise(() => {});`);

  test.each([
    [{ autoResendUnfulfilledCommands: false }, /^fail: c1 waits forever for INCR \(app.mjs:4\)/],
    [{ autoResendUnfulfilledCommands: false, commandTimeout: 60_000 }, /^pass/],
    [{}, /^pass/],
  ])('with %j', (options, verdict) => {
    const faults = [{ at: '0s', interrupt: { with: 'reset', command: 'INCR' } }] as const;
    const apps = [{ ...waiting, args: [JSON.stringify(options)] }];
    expect(verdictOf(runApps(apps, { ...SHORT, faults }))).toMatch(verdict);
  });
});

test('an allowed exit code restarts the process, but does not excuse an uncaught error', () => {
  const run = (code: string, allowedExitCodes: number[]) => {
    const exiting = program(`redis.get("k").then(() => setTimeout(() => ${code}))`);
    return verdictOf(runApps([{ ...exiting, allowedExitCodes, restartAfter: '600ms' }], SHORT));
  };
  expect(run('process.exit(1)', [1])).toMatch(/^pass: .* 2 calls/);
  expect(run('process.exit(2)', [1])).toMatch(/^fail: .* add the code to allowedExitCodes$/);
  expect(run('null.x', [1])).toMatch(/^fail: c1 threw/);
});

describe('SIGTERM', () => {
  const worker = app(
    `${IOREDIS}let isBusy = false;
    process.on('SIGTERM', () => {
      console.log(process.pid);
      always(!isBusy, 'finishes its work');
      setTimeout(() => process.exit(143), 100);
    });
    for (;; await sleep(50)) { isBusy = true; await redis.incr('n').catch(() => {}); isBusy = false; }`,
    { restartAfter: '100ms' },
  );

  test('reaches each boot once, and the process then starts again', () => {
    const step = { at: '0s', interrupt: { with: 'terminate' } } as const;
    const run = runApps([worker], { ...SHORT, faults: [step, step] });
    expect(outputOf(run)).toEqual(['1001', '1002']);
    expect(verdictOf(run)).not.toContain('exited');
  });

  test('can be raised again by its handler', () => {
    const code = `process.once('SIGTERM', () => process.kill(process.pid)), redis.get('k')`;
    const faults = [{ at: '0s', interrupt: { with: 'terminate' } }] as const;
    const { events } = runApps([program(code)], { ...SHORT, faults });
    expect([...events.where({ kind: 'appExited' })]).toMatchObject([
      { code: 143, isFailure: false },
    ]);
  });

  test('is generated for a program that handles it', () => {
    const scenario = cluster({ nodes: 3, preset: 'production', ...SHORT, apps: [worker] });
    const fails = (seed: string) =>
      runGenerated(scenario, seed).unmet.some(({ reason }) => reason.includes('finishes its work'));
    expect(['1', '2', '3', '4', '5', '6'].some(fails)).toBe(true);
  });
});

test.each([
  ['redis.incr("k", (error) => error && done())', /^fail: c1 never settles .* \(app.mjs:6\)/],
  ['redis.incr("k", done)', /^pass/],
  ['redis.incr("k", () => setTimeout(done, 60_000))', /^pass/],
  ['redis.incr("k"), process.on("SIGTERM", done)', /^pass/],
  ['redis.incr("k", () => redis.on("end", done).quit())', /^pass/],
  ['redis.on("end", done)', /^pass/],
])('a promise that runs %s', (code, verdict) => {
  expect(verdictOf(runApps([{ ...PROMISE, args: [code] }], SHORT))).toMatch(verdict);
});

test.each([
  ['redis.incr("k"), setInterval(() => {}, 100)', true],
  ['redis.incr("k"), process.on("SIGTERM", done)', true],
  ['done(Promise.withResolvers().promise)', true],
  ['done(process.getBuiltinModule("events").once(redis, "never"))', true],
  ['setTimeout(done, 1500), setInterval(() => redis.incr("k"), 100)', false],
])('a pass says whether a promise that runs %s still waits', (code, isListed) => {
  const run = runApps([{ ...PROMISE, args: [code] }], { duration: '3s' });
  const results = new ResultAccumulator();
  results.add(1, seedResultOf({ expected: run.expected, unmet: [] }));
  expect(summarizeSearch(results.results(), 'all').notes).toEqual(
    isListed ? [expect.stringMatching(/still waiting at the end: .*app.mjs:6$/)] : [],
  );
  expect(verdictOf(run)).toMatch(
    isListed ? /^pass: .*; c1 is still waiting after 1\.9\d* s \(app.mjs:6\)$/ : /^pass: [^;]*$/,
  );
});

test.each([
  ['({ f() { super.leak = 1 } }).f.call(JSON)', 'JSON'],
  ['delete WeakSet?.prototype.delete', 'WeakSet.prototype'],
  ['[].push.call(JSON, 1)', 'JSON'],
  ['Reflect.set({}, "leak", 1, Math.abs)', 'Math.abs'],
  ['new Proxy(JSON, {}).__proto__ = { leak: 1 }', 'JSON'],
])('%s is undone and stops the run', (code, name) => {
  expect(() => runApps([program(code)], SHORT)).toThrow(
    `${name}: a program or one of its packages changed this object indirectly`,
  );
  expect('leak' in JSON || 0 in JSON || 'leak' in Math.abs).toBe(false);
  expect(WeakSet.prototype).toHaveProperty('delete');
});
