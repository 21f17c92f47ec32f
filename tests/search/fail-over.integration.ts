/** What a search of programs does about outages, and about the code that runs only after a fault. */

import { cluster } from '../../src';
import { generate } from '../../src/search/generate/generate-scenario';
import { runSeedSync } from '../support/run-seed';
import { type FaultStep, targetsOf } from '../../src/scenario/model/fault-plan';
import { client, server } from '../support/programs';
import { search, seedsTo, serving, working } from './search-programs';

describe('outages', () => {
  const request = `call('store-' + (1 + i % 3), 'a').catch(() => {})`;
  const store = serving(
    `await fs.promises.writeFile('a', 'b');
if (request.method === 'PUT') for (const n of [1, 2, 3]) fetch('http://store-' + n).catch(() => {});
response.end();`,
    'store',
    3,
  );
  const scenario = cluster({ apps: [store, working(10, request)] });
  const plans = seedsTo(100).map((seed) => generate(scenario, seed).scenario.faults);

  test('a short search meets each kind of fault, and says how long the longest outage was', () => {
    const { coverage, lines } = search(scenario, 20);
    expect(coverage.faults.filter(({ runs }) => runs === 0)).toEqual([]);
    expect(coverage.faults).toHaveLength(11);
    expect(coverage.outageTicks).toBeGreaterThanOrEqual(7000);
    expect(lines).toContain(`The longest outage lasted ${coverage.outageTicks! / 1000} s.`);
  });

  test('the first seeds isolate, crash and pause a server for most of withFaults', () => {
    const steps = plans.slice(0, 8).flat();
    const lengths = (action: string) =>
      steps.flatMap((step) =>
        action in step
          ? Number(Reflect.get(step, action === 'crash' ? 'restartAfter' : 'for'))
          : [],
      );
    for (const action of ['partition', 'crash', 'pause'])
      expect(Math.max(...lengths(action))).toBeGreaterThanOrEqual(7000);
  });

  test('single links are cut, partitions heal in stages, and most runs have few faults', () => {
    const cuts = plans
      .slice(0, 20)
      .map((plan) =>
        plan.flatMap((step) =>
          'partition' in step ? JSON.stringify(step.partition).match(/\d+/g)!.length : [],
        ),
      );
    expect(cuts).toEqual(expect.arrayContaining([[2], [2, 2]]));
    // Four of the others are series of quick restarts.
    expect(plans.filter(({ length }) => length <= 4).length).toBeGreaterThan(80 - 4);
  });

  test('outages aim at the leader, alone and in sequences, and some restarts are immediate', () => {
    const shapeOf = (step: FaultStep) => {
      const downtime = Number(Reflect.get(step, 'restartAfter'));
      if (downtime < 32) return 'quick';
      if ('interrupt' in step) return downtime >= 2000 ? 'mid-request' : 'call';
      return targetsOf(step).some((target) => 'busiest' in target) ? 'leader' : 'named';
    };
    const shapes = plans.map((plan) => plan.map(shapeOf).join());
    expect(shapes[0]).toBe('leader');
    for (const start of ['mid-request,leader', 'named,leader', 'leader,leader', 'quick,'.repeat(5)])
      expect(shapes.filter((shape) => shape.startsWith(start)).length).toBeGreaterThanOrEqual(3);
  });
});

test('a line that only an outage leads to is counted, and struck', () => {
  const api = serving(
    `const isKept = () => fs.existsSync('spool') && fs.readFileSync('spool', 'utf8').includes(request.url);
if (request.method === 'GET') return response.end(String(isKept()));
try { await fetch('http://store', { signal: AbortSignal.timeout(100) }); response.end('stored'); }
catch { fs.appendFileSync('spool', request.url); response.end('spooled'); }`,
    'api',
  );
  const source = `const spooled = [];
await withFaults(async () => {
  for (const key of 'abcdefgh') if (await call('api/' + key, 'x').catch(() => {}) === 'spooled') spooled.push(key);
});
for (const key of spooled) assert.equal(await call('api/' + key), 'true', 'lost');`;
  const scenario = cluster({ apps: [serving('response.end();'), api, client(source)] });
  const { failure, coverage } = search(scenario, 15);
  expect(coverage.calls).toContainEqual(
    expect.objectContaining({
      kind: expect.stringMatching(/^power failure after write \(following/) as string,
      line: expect.stringMatching(/:5$/) as string,
    }),
  );
  expect(failure).toContain('lost');
});

test('a fault at a line hits whichever copy runs it with the seed', () => {
  const leader = `(globalThis.leader ??= 'store-' + Math.ceil(3 * Math.random()))`;
  const apps = [
    serving('response.end();', 'store', 3),
    working(2, `call(${leader}).catch(() => {})`),
  ];
  const scenario = cluster({ apps });
  const steps = seedsTo(20)
    .flatMap((seed) => generate(scenario, seed, { kinds: ['restart'] }).scenario.faults)
    .flatMap((step) => ('interrupt' in step ? step : []));
  expect(new Set(steps.map((step) => step.apps!.length))).toEqual(new Set([3]));
  expect(steps.some(({ restartAfter }) => restartAfter! < 32)).toBe(true);
});

test('a record that follows a torn one is read again, by a later restart', () => {
  const log = server(`import fs from 'node:fs'; import http from 'node:http';
const lines = fs.existsSync('log') ? fs.readFileSync('log', 'utf8').split('\\n') : [];
http.createServer(({ url, method }, response) => {
  if (method === 'PUT') fs.appendFileSync('log', lines[lines.push(url) - 1] + '\\n');
  response.end(String(lines.includes(url)));
}).listen(80);`);
  const source = `const acked = [];
await withFaults(async () => {
  for (let i = 10; i < 30; i++) await sleep(500, await call('store/key' + i, 'x').then(() => acked.push(i), () => {}));
});
for (const i of acked) assert.equal(await call('store/key' + i), 'true', 'lost');`;
  const scenario = cluster({ apps: [log, client(source)] });
  expect(search(scenario, 8, ['full-disk', 'restart']).failure).toContain('lost');
});

test('the outages of a run together stay within 20 s, and skip the gap between two windows', () => {
  const source = `await withFaults(() => call('store').catch(() => {}));
await sleep(100_000);
await withFaults(async () => { for (let i = 0; i < 60; i++) await sleep(1000, call('store').catch(() => {})); });`;
  const scenario = cluster({ apps: [serving('response.end();'), client(source)] });
  const plans = seedsTo(60).map(
    (seed) => generate(scenario, seed, { kinds: ['pause'] }).scenario.faults,
  );
  const totals = plans.map((plan) =>
    plan.reduce((sum, step) => sum + Number(Reflect.get(step, 'for')), 0),
  );
  expect(Math.max(...totals)).toBeGreaterThan(15_000);
  // Each of the four faults may still outlast the timeout of 500 ms.
  expect(Math.max(...totals)).toBeLessThan(20_000 + 4 * 1250);
  const starts = plans.flat().map((step) => Number(Reflect.get(step, 'at')));
  expect(starts.filter((at) => at > 100 && at < 100_000)).toEqual([]);
});

describe('more places to strike', () => {
  test('a slow connect meets a timeout that is set only once', () => {
    const source = `const net = await import('node:net');
await withFaults(async () => {
  const timer = setTimeout(() => assert.fail('too slow'), 3000);
  await new Promise((resolve) => net.connect(80, 'store', resolve).unref());
  clearTimeout(timer);
  for (let i = 0; i < 3; i++) await call('store').catch(() => {});
});`;
    const scenario = cluster({ apps: [serving('response.end();'), client(source)] });
    const cases = [...generate(scenario, '1', { kinds: ['delay'] }).programs!.cases];
    const [, { seed }] = cases.find(
      ([{ title, line }]) => title.includes('connect delayed past') && line.endsWith(':8'),
    )!;
    expect(
      runSeedSync({ scenario, seed: String(seed) }, ['delay']).result.failure?.reason,
    ).toContain('too slow');
  });

  test('an idle connection is reset', () => {
    const parking = server(
      `import net from 'node:net'; net.createServer((s) => s.resume()).listen(80);`,
    );
    const source = `const socket = (await import('node:net')).connect(80, 'store').on('error', () => {});
await sleep(10); await withFaults(() => sleep(1000)); assert.ok(socket.end());`;
    const { failure } = search(cluster({ apps: [parking, client(source)] }), 2, ['reset']);
    expect(failure).toContain('store threw "Error: read ECONNRESET"');
  });

  test("all of a request's retries fail", () => {
    const retries = `(async () => { for (let left = 8; ; left--) try { return await call('store'); } catch { assert.ok(left, 'gave up'); } })()`;
    const scenario = cluster({ apps: [serving('response.end();'), working(2, retries)] });
    expect(search(scenario, 8, ['reset']).failure).toContain('gave up');
  });

  test('a power failure during a request leaves its sender waiting', () => {
    const front = serving(
      `const { connect } = await import('node:net');
const ask = () => new Promise((done) => connect(80, 'store').on('error', () => {}).on('close', done).resume().write('GET / HTTP/1.0\\r\\n\\r\\n'));
await (globalThis.queue = Promise.resolve(globalThis.queue).then(ask)); response.end();`,
      'front',
    );
    const source = `await withFaults(() => call('front').catch(() => {})); await eventually(() => call('front'));`;
    const apps = [front, serving('response.end();'), client(source)];
    const scenario = cluster({ apps, duration: '60s' });
    expect(search(scenario, 20, ['power-failure']).failure).toContain('TimeoutError');
  });

  test('clocks step only if the user asks for it, and a pass says so if it matters', () => {
    const rising = `call('store').then((stamp) => always(+stamp >= (globalThis.last ?? 0), 'rises', (globalThis.last = +stamp)), () => {})`;
    const stamps = cluster({
      apps: [serving('response.end(String(Date.now()));'), working(2, rising)],
    });
    expect(search(stamps, 20, ['clock']).failure).toContain('always(rises)');
    expect(search(stamps, 2).lines.join()).toContain('clock steps');
    const hasClock = (beyond: boolean) => generate(stamps, '1', { beyond }).kinds.has('clock');
    expect([hasClock(false), hasClock(true)]).toEqual([false, true]);
    const plain = cluster({ apps: [serving('response.end();'), working(2)] });
    expect(search(plain, 2).lines.join()).not.toContain('clock');
  });
});
