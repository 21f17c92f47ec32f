/** No path leads from simulated code to the clock, the time zone or the locale of the real machine. */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { APPLICATION, ENVIRONMENT } from '../../support/cli-program';
import { expectSameAsNode, outputOf, writeFiles } from './test-machine';

test('nothing that a program can reach is a source of real time or locale', () => {
  const mark = Symbol.for('real');
  const local = /^(constructor|[gs]et(?!UTC|Time$)|to(?!ISO|UTC|GMT|JSON))/;
  const membersOf = (owner: object, pattern = /./) =>
    Object.getOwnPropertyNames(owner)
      .filter((key) => pattern.test(key))
      .map((key) => Reflect.get(owner, key) as object);
  const sources = [
    ...[globalThis, process, performance, Function, eval, Intl, Date.now, Date.parse],
    ...[Temporal.Now, ...membersOf(Temporal.Now), ...membersOf(Intl)],
    ...membersOf(Date.prototype, local),
    ...membersOf(Temporal, /^(?!Now)/).flatMap((type) =>
      membersOf((type as typeof Object).prototype, /^toLocaleString$/),
    ),
  ];
  for (const each of sources) Reflect.set(each, mark, true);
  const source = `const seen = new Map(), add = (value, path) => Object(value) === value && !seen.has(value) && seen.set(value, path);
    add(globalThis, 'globalThis');
    for (const name of require('module').builtinModules) add(process.getBuiltinModule(name), name);
    for (const each of [function* () {}, async () => {}, async function* () {}, new Date(), new Date().toTemporalInstant(),
      structuredClone(new Date()), require('fs').statSync('.'), new Error(), [].values().take(1), setImmediate(() => {})]) add(each, 'a value');
    for (const [object, path] of seen) {
      if (Object.hasOwn(object, Symbol.for('real'))) console.log(path);
      add(Object.getPrototypeOf(object), path + '.__proto__');
      for (const key of Reflect.ownKeys(object)) {
        const { value, get, set } = Object.getOwnPropertyDescriptor(object, key);
        // A getter of a prototype needs an instance, and that of an unsupported member stops the run.
        const isReadable = get && !Object.hasOwn(object, 'constructor') && !/rejectApi/.test(get);
        let read;
        try { read = isReadable && object[key]; } catch {}
        for (const each of [value, get, set, read]) add(each, path + '.' + String(key));
      }
    }
    console.log(seen.size > 3000);`;
  try {
    expect(outputOf({ 'main.js': source })).toEqual(['true']);
  } finally {
    for (const each of sources) Reflect.deleteProperty(each, mark);
  }
});

/** Calls every own or inherited method of values that have a time or a format. */
const PROBE = `const SavedDate = Date, instant = new Date(1e12).toTemporalInstant(), zoned = instant.toZonedDateTimeISO('UTC');
  const day = zoned.toPlainDate(), dates = Array.from({ length: 99 }, () => new Date(1e12));
  const samples = [instant, zoned, day, zoned.toPlainTime(), zoned.toPlainDateTime(), day.withCalendar('gregory').toPlainYearMonth(),
    day.withCalendar('gregory').toPlainMonthDay(), Temporal.Duration.from('PT1000H'), Temporal.Now, 1234.5, 1234n, 'Ii', [1234n], Float64Array.of(1234.5)];
  function probe() {
    const attempt = (name, work) => { try { console.log('probe', name, JSON.stringify(String(work()))); } catch { console.log('probe', name, 'threw'); } };
    for (const next of [() => dates.pop(), ...samples.map((each) => () => each)])
      for (let owner = Object(next()); owner !== Object.prototype; owner = Object.getPrototypeOf(owner))
        for (const key of Object.getOwnPropertyNames(owner)) {
          const { value } = Object.getOwnPropertyDescriptor(owner, key), self = next();
          if (typeof value !== 'function') continue;
          attempt(key, () => value.call(self));
          attempt(key, () => value.call(self, key.startsWith('set') ? 1 : 'zz'));
        }
    attempt('new', () => [+new SavedDate(2020, 1), +new SavedDate()]);
    for (const text of ['2024-06-01 12:00', '12345', '1EST', 'Jun 1 2024 (a (b) Z)', '2024-6-1\\0', '1 Jun_Z 2024']) attempt(text, () => SavedDate.parse(text));
  }`;

const plugin = (isAsync: boolean) => `${PROBE}
  module.exports = { name: 'probe', async: ${String(isAsync)}, ownsNode: true, messages: {},
    create: () => (probe(), { onMessage() {}, inspect: () => ({}) }) };`;
const AT_TOP_LEVEL = `${PROBE} probe();
  console.log('probe', Date(), Date.now(), Math.random(), performance.now(), performance.timeOrigin, process.uptime(),
    process.hrtime([0, 1]), process.hrtime.bigint(), Intl.DateTimeFormat(undefined, { timeStyle: 'full' }).format());
  const definition = { name: 'probe', ownsNode: true, messages: {}, create: () => ({ onMessage() {} }) };`;
const PLUGIN_SCENARIO = 'protocol: ./code.js\nduration: 1s\ncluster: { nodes: 1 }';

test.each([
  ['an app', 'duration: 1s\napps: [{ name: a, run: ./code.js }]', `${PROBE} probe();`],
  ['an async plug-in', PLUGIN_SCENARIO, plugin(true)],
  ['a synchronous plug-in', PLUGIN_SCENARIO, plugin(false)],
  [
    'the top level of a CommonJS module',
    PLUGIN_SCENARIO,
    `${AT_TOP_LEVEL} module.exports = definition;`,
  ],
  [
    'the top level of an imported module',
    PLUGIN_SCENARIO,
    `${AT_TOP_LEVEL} import './empty.cjs'; export default definition;`,
  ],
])('%s gets the same results in every time zone and locale', (_, scenario, code) => {
  const cwd = writeFiles({ 's.yaml': scenario, 'code.js': code, 'empty.cjs': '' });
  const [first, second] = [
    { TZ: 'UTC', LC_ALL: 'en_US.UTF-8' },
    { TZ: 'Asia/Kathmandu', LC_ALL: 'tr_TR.UTF-8' },
  ].map((settings) => {
    const args = [APPLICATION, 'run', 's.yaml', '--events', `${settings.LC_ALL}.jsonl`];
    const env = { ...ENVIRONMENT, ...settings };
    const { stdout, stderr } = spawnSync(process.execPath, args, { cwd, env, encoding: 'utf8' });
    // An app's output is among the events.
    const events = readFileSync(join(cwd, args.at(-1)!), 'utf8');
    return (stdout + stderr + events).match(/probe .*/g) ?? [stderr];
  });
  expect(first!.join()).toContain('toZonedDateTimeISO');
  expect(second).toEqual(first);
});

test('`Temporal.Now` follows the virtual clock', () => {
  const source = `const { Now } = Temporal;
    await new Promise((resolve) => setTimeout(resolve, 1500));
    console.log([Now.instant(), Now.zonedDateTimeISO(), Now.plainDateTimeISO('Asia/Tokyo'), Now.plainDateISO(), Now.plainTimeISO(), Now.timeZoneId()].join(' '));`;
  expect(outputOf(source)).toEqual([
    '2024-01-02T03:04:06.5Z 2024-01-02T03:04:06.5+00:00[UTC] 2024-01-02T12:04:06.5 2024-01-02 03:04:06.5 UTC',
  ]);
});

test('`Temporal` works as in Node.js', () => {
  const source = `const instant = new Date(1e12).toTemporalInstant(), zoned = instant.toZonedDateTimeISO('Europe/Paris');
    for (const each of [instant, zoned, zoned.add({ months: 3 }).toPlainDateTime(), zoned.toPlainDate(), zoned.toPlainTime(), instant.since('2000-01-01T00:00Z')])
      console.log(String(each), each.toLocaleString(), each.toLocaleString('de'), each.toLocaleString(undefined, { numberingSystem: 'arab' }));
    console.log(instant instanceof Temporal.Instant, instant.toLocaleString('en', { timeZone: 'Asia/Tokyo' }));
    for (const each of [Temporal, Temporal.Now]) console.log(String(each), Object.keys(each).length, Object.getOwnPropertyNames(each).join());`;
  expectSameAsNode({ 'main.js': source });
});

test("a program's change to `Temporal` stays in its process", () => {
  const source = `console.log(typeof Temporal.Instant.prototype.extra); Temporal.Instant.prototype.extra = 1;`;
  expect([outputOf(source), outputOf(source)]).toEqual([['undefined'], ['undefined']]);
});

test('random texts of dates are parsed as in Node.js', () => {
  const source = `let state = 1; const pick = (list) => (list = list.split('|'))[(state = state * 48271 % 2147483647) % list.length];
    for (let i = 0; i < 3000; i++) {
      const day = pick('2024-06-01|2024-06|+002024-06-01|-000000-01-01|2024-13-01|2024-02-31|6/1/2024|June 1, 2024|1-Jun-2024|12345|EST 2024-1-2|x|');
      const time = pick('T| |t|, ') + pick('12:00|12:00:00.5|24:00|25:00|1:2|3:04 PM|12');
      const text = pick('|| ') + day + (i % 4 ? time : '') + pick('||Z| UTC|+02:00|+02| -5| GMT+0200 (CEST)| (EST)|EST| CET| (a (b) Z)| (open|(a)');
      const date = new Date(text);
      console.log(text, +date, date.getTimezoneOffset(), date.setYear(i % 200));
    }`;
  expectSameAsNode({ 'main.js': source });
});
