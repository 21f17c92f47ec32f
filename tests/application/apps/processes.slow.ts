import { join } from 'node:path';
import { cluster, InputError, runScenario } from '../../../src';
import { app, ENV, IOREDIS, outputOf, runApps, verdictOf } from '../../support/app-runs';
import { ROOT } from '../../support/cli-program';
import { problemsIn } from '../../support/yaml-files';

const CHECK = `import { always, exclusively, increasing, sometimes } from 'ringsim/check';
import { setTimeout as sleep } from 'node:timers/promises';
`;

test('each copy gets its own arguments, module state and random numbers', () => {
  const source = `globalThis.n = (globalThis.n ?? 0) + 1;
    console.log(process.argv.slice(2).join(' '), process.env.REDIS_URL, n, Math.random());`;
  const lines = outputOf(
    runApps([app(source, { copies: 2, args: ['$NAME', '$$NAME', '${NAME}X${OTHER}'] })]),
  );
  expect(lines.map((line) => line.replace(/ \S+$/, ''))).toEqual([
    'c1 $NAME c1X${OTHER} redis://cluster:6379 1',
    'c2 $NAME c2X${OTHER} redis://cluster:6379 1',
  ]);
  expect(new Set(lines.map((line) => line.split(' ').at(-1))).size).toBe(2);
});

test('a run without a call or an assertion is undecided', () => {
  expect(verdictOf(runApps([app(`${IOREDIS}await redis.quit();`)]))).toBe(
    'unknown: no program made a call or reached an assertion',
  );
});

test('without `at`, the first call of a program succeeds', () => {
  const { at: _at, ...program } = app(`import { connect } from 'ringsim/client';
    const client = await connect(process.env.ADDRESSES);
    console.log(await client.increment('n'));
    client.close();`);
  const run = runApps([{ ...program, mustFinish: true }]);
  expect([verdictOf(run), outputOf(run)]).toEqual([
    'pass: app.mjs (c1): 1 call, 0 assertions',
    ['1n'],
  ]);
});

test("a clock step moves Date but not timers, and the nodes share the apps' epoch", () => {
  const source = `${IOREDIS}const start = Date.now();
    await redis.set('k', 'v', 'PXAT', start + 1500);
    await sleep(1000);
    console.log(new Date(start).toISOString(), Math.round((Date.now() - start) / 1000));
    console.log(await redis.get('k'), await sleep(1000, 'then'), await redis.get('k'));`;
  const run = runApps([app(source)], {
    faults: [{ at: '1.5s', clock: { nodes: 'c1', step: '60s' } }],
  });
  expect(outputOf(run)).toEqual(['2026-01-01T00:00:01.000Z 61', 'v then null']);
});

test('a crash runs no finally block, and the supervisor starts a fresh process', () => {
  const source = `${CHECK}console.log('up'); try { await sleep(1000); } finally { console.log('finally'); }`;
  const run = runApps([app(source, { restartAfter: '1s' })], {
    faults: [{ at: '1.5s', crash: 'c1' }],
  });
  expect(run.events.where({ kind: 'appLogged' }).map(({ time, text }) => [time, text])).toEqual([
    [1000, 'up'],
    [2500, 'up'],
    [3500, 'finally'],
  ]);
});

test('leave sends SIGTERM, which a program may handle in its own time', () => {
  const idle = 'setInterval(() => {}, 1000);';
  const polite = `${idle} process.on('SIGTERM', () => setTimeout(() => process.exit(0), 500));`;
  const run = runApps([app(polite), app(idle, { restartAfter: '1s' })], {
    faults: [{ at: '2s', leave: ['c1', 'c2'] }],
  });
  expect(run.events.where({ kind: ['appExited', 'appStarted'] }).slice(2)).toMatchObject([
    { node: 'c2', time: 2000, code: 143, isFailure: false },
    { node: 'c1', time: 2500, code: 0, isFailure: false },
  ]);
});

test.each([
  ['throw new TypeError("no")', /^fail: c1 threw "TypeError: no" at 1 s \(app.mjs:3\)$/],
  ['Promise.reject(new Error("no"))', /^fail: c1 threw "Error: no"/],
  ['process.exit(3)', /^fail: c1 exited with code 3/],
  [
    'always(1 > 2, "order"); always(false, "order")',
    /^fail: c1 violated always\(order\) at 1 s \(app.mjs:3\)$/,
  ],
  ['sometimes(false, "rare")', /^pass: .*never held: sometimes rare$/],
  ['increasing("n", 1); increasing("n", 2n)', /^pass/],
])('%s', (source, verdict) => {
  expect(verdictOf(runApps([app(CHECK + source)], { duration: '2s' }))).toMatch(verdict);
});

test('increasing and exclusively span processes', () => {
  expect(verdictOf(runApps([app(`${CHECK}increasing('token', 7);`, { copies: 2 })]))).toBe(
    'fail: c2 violated increasing(token) at 1 s (app.mjs:3): 7 is not above 7, from c1',
  );
  const worker = app(`${CHECK}await exclusively('job', () => sleep(900));`);
  const apps = [worker, { ...worker, at: '2s' } as const];
  expect(verdictOf(runApps(apps))).toMatch(/^pass/);
  expect(verdictOf(runApps(apps, { faults: [{ at: '1.5s', crash: 'c1' }] }))).toMatch(/^pass/);
  const paused = runApps(apps, { faults: [{ at: '1.5s', pause: { nodes: 'c1', for: '1s' } }] });
  expect(verdictOf(paused)).toMatch(/^fail: c2 violated exclusively\(job\).*c1 is still inside$/);
  const [entered, violation] = paused.events.where({ kind: 'appAsserted' });
  expect(violation!.conflict).toBe(entered!.id);
});

test('a program that must finish fails with its last calls', () => {
  const source = `${IOREDIS}await redis.get('a');\nawait sleep(1000);\nawait redis.incr('b');`;
  const run = runApps([app(source, { mustFinish: true })], {
    faults: [{ at: '1.5s', partition: { groups: ['c1', ['n1', 'n2', 'n3']] } }],
  });
  expect(verdictOf(run)).toBe(
    'fail: c1 did not finish; its last calls were GET "a" (app.mjs:5), INCR "b" (app.mjs:7) without a reply',
  );
});

test.each([
  ['await fetch("https://example.invalid")', /app\.mjs:5: .*fetch/],
  ['await new Redis(6379, "elsewhere.invalid").get("k")', /elsewhere\.invalid/],
  ['always(redis.exists("k"), "k")', /app\.mjs:5: always\(condition, name\) needs a value/],
])('%s stops the run, even inside try', (source, message) => {
  const run = () => runApps([app(`${IOREDIS}try { ${source} } catch {}`)]);
  expect(run).toThrow(InputError);
  expect(run).toThrow(message);
});

test('the text of console output does not affect the fingerprint', () => {
  const [a, b] = ['a', 'b'].map((text) => runApps([app(`console.log('${text}')`)]).fingerprint);
  expect(a).toBe(b);
});

test('the leader election example fails over, with a higher token', () => {
  const run = join(ROOT, 'examples', 'leader-election.mjs');
  const apps = [{ run, copies: 2, args: ['$ADDRESSES', '$NAME'], env: ENV }];
  const scenario = cluster({ nodes: 3, preset: 'production', duration: '8s', apps })
    .at('2s')
    .interrupt({ with: 'crash', before: 'reply', command: 'compareAndSet' });
  const leaders = outputOf(runScenario(scenario)).flatMap((line) => {
    const [, name, token] = /^(c\d) is the leader, with token (\d+)$/.exec(line) ?? [];
    return name === undefined ? [] : { name, token: BigInt(token!) };
  });
  expect(leaders.map(({ name }) => name).sort()).toEqual(['c1', 'c2']);
  expect(leaders[1]!.token > leaders[0]!.token).toBe(true);
});

const BASE = 'duration: 5s\ncluster: { nodes: 3, preset: production }\n';
const ONE = `${BASE}apps: [{ run: a.js }]\nfaults:\n  - { at: 1s, `;

test.each([
  ['duration: 5s\ncluster: { nodes: 3 }\napps: [{ run: a.js }]', 'needs `preset: production`'],
  [`${BASE}apps: [{ copies: 2 }]`, 'apps[0].run: is missing'],
  [`${BASE}apps: [{ run: a.js, env: [A] }]`, 'apps[0].env: expected a map of names and values'],
  [`${BASE}apps: [{ run: a.js, env: { A: $REDIS_URI } }]`, 'did you mean REDIS_URL?'],
  [`${BASE}apps: [{ run: a.js, args: --port 80 }]`, 'such as [--port, 80]'],
  [`${BASE}apps: [{ run: a.js, at: 5s }]`, 'apps[0].at: '],
  [`${BASE}apps: [{ run: a.js, copies: 999 }, { run: a.js, copies: 2 }]`, 'at most 1000 clients'],
  [`${BASE}faults: [{ at: 1s, interrupt: { with: reset } }]`, '`interrupt` needs `apps`'],
  [`${ONE}crash: c2 }`, 'there is no c2'],
  [`${ONE}interrupt: { with: crash, apps: [n1] } }`, 'n1 runs no app'],
  [`${ONE}interrupt: { with: pause } }`, '`with: pause` needs `for`'],
  [`${ONE}interrupt: { with: reset, step: 1s } }`, '`step` applies only with `with: clock`'],
])('rejects %j', (text, problem) => {
  expect(problemsIn(text)).toEqual([expect.stringContaining(problem)]);
});
