import { cluster, type AppSpec, type ScenarioSpec } from '../../../src';
import { causeOf } from '../../../src/search/report/cause';
import { app, IOREDIS } from '../../support/app-runs';
import { explainedCheck, unwrap } from '../../support/explained-runs';

/** Explains `appsPass`, without times. */
function storyOf(apps: readonly AppSpec[], faults: ScenarioSpec['faults'] = []): string {
  const scenario = cluster({ nodes: 3, preset: 'production', duration: '4s', apps, faults });
  const { lines } = explainedCheck(scenario, '1', 'appsPass')[0]!;
  expect(lines.filter(({ length }) => length > 80)).toEqual([]);
  return unwrap(
    lines.map((line) => line.replace(/^(.) *\d+ +[\d.]+ m?s /, '$1|').replace(/^ \|/, '|')),
  )
    .replace(/ +/g, ' ')
    .replace(/\d\.\d+ s( \(event \d+\))?/g, 'T');
}

test('a call appears where it took effect, with its line, its reply and its fault', () => {
  const worker = `${IOREDIS}const n = Number(await redis.get('n'));
    await redis.set('n', n + 1);
    increasing('n', n + 1);`;
  const interrupt = { with: 'pause', command: 'SET', for: '1s' } as const;
  const story = storyOf([app(worker), app(worker, { at: '1500ms' })], [{ at: '0s', interrupt }]);
  expect(story).toMatch(
    /^Cause.* step .interrupt at 0s.\. Without it, the check passes\.\s+At T, c1 violated increasing\(n\).* \(app\.mjs:7\)\.\s+Faults needed: At T, c1 was paused/s,
  );
  expect(story).toContain(`
| c1 app.mjs:5 GET n ⇒ (nil)
!| c1 app.mjs:6 was paused for 1 s before sending SET n 1
| c2 app.mjs:5 GET n ⇒ (nil)
| c2 app.mjs:6 SET n 1 ⇒ OK
| c2 app.mjs:7 passed increasing(n): 1
| c1 resumed
| c1 app.mjs:6 SET n 1 ⇒ OK
X| c1 app.mjs:7 violated increasing(n)`);
});

test("a stuck program's story has its unanswered call and the cluster's fault", () => {
  const audit = app(`${IOREDIS}await redis.ping(); await sleep(1000); await redis.get('k');`, {
    mustFinish: true,
  });
  const story = storyOf([audit], [{ at: '1500ms', pause: ['n1', 'n2', 'n3'] }]);
  expect(story).toContain('c1 (app.mjs) had not finished when the run ended');
  expect(story).toContain('!| n3 was paused\n| c1 app.mjs:5 GET k ⇒ no reply');
});

test('a long story keeps its first fault, and user text stays within its column', () => {
  const worker = `${IOREDIS}for (let i = 0; i < 40; i++) await redis.incr('n');
    await redis.set('\\u001b[2J' + 'x'.repeat(500), 'a b');
    throw new Error('oops');`;
  const story = storyOf(
    [app(worker)],
    [{ at: '0s', interrupt: { with: 'reset', before: 'reply' } }],
  );
  expect(story).toContain('INCR n ⇒ 1 (not received)\n!| c1 app.mjs:5 lost its connection');
  expect(story).toMatch(/INCR n \(resent\) ⇒ 2\n.*X\| c1 \S+ threw Error: oops/s);
  expect(story).not.toContain('\u001b');
});

test("an audit's story has the key's last write and the logged error, but no polls", () => {
  const worker = `${IOREDIS}console.error('giving up');
    await redis.set('hits', 1);
    for (let i = 0; i < 10; i++) await redis.get('hits');
    setInterval(() => redis.get('poll'), 100);`;
  const audit = `${IOREDIS}await redis.ttl('hits'); throw new Error('no TTL');`;
  const story = storyOf([app(worker), app(audit, { at: '3s' })]);
  expect(story).toMatch(/logged "giving up".*SET hits 1 ⇒ OK.*TTL hits ⇒ -1/s);
  expect(story).not.toContain('poll');
});

test('a step of a report takes at most three lines', () => {
  const worker = `${IOREDIS}const words = Array(12).fill('a few words '.repeat(9));
    await redis.eval('return ARGV -- ' + words[0], 0, ...words);
    throw new Error('oops');`;
  const scenario = cluster({ nodes: 3, preset: 'production', duration: '4s', apps: [app(worker)] });
  const stepOf = (lines: readonly string[]) =>
    /^.* EVAL .*(\n {7,}.*)*/m.exec(lines.join('\n'))![0];
  const whole = stepOf(explainedCheck(scenario, '1', 'appsPass')[0]!.lines);
  expect(whole.split('\n').length).toBeGreaterThan(3);
  expect(stepOf(causeOf({ scenario, seed: '1' }, { check: 'appsPass' })).split('\n')).toHaveLength(
    3,
  );
});
