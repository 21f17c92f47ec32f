/** Generates programs whose output shows the order of all their jobs. */

import { RandomRoot } from '../../../src/simulation/random';

/**
 * `S` stands for statements, `E` for an expression, `I` for an iterable, `#` for a new number and
 * `@` for a number that the whole form shares. `P`, `A` and `G` stand for the body of a plain
 * function, an async function and an async generator.
 */
const LEAVES = ['#', 'Promise.resolve(#)', 'Promise.reject(#)', 'sleep(#)', 'thenable(#)'];
const EXPRESSIONS = [
  '(async () => { A })()',
  '({ async method() { A } }).method()',
  'Promise.resolve(E).then(() => { P }, () => { P })',
  'Promise.resolve(E).finally(() => { P })',
  'new Promise((resolve) => resolve(#))',
  ...['all', 'allSettled', 'race', 'any'].map((name) => `Promise.${name}([E, E])`),
];
const ITERABLES = [
  '(async function* () { G })()',
  '(async function* () { try { yield E; G } finally { G } })()',
  '(function* () { try { yield sleep(#); yield #; } finally { log(#); } })()',
  'counter({})',
  'counter({ return: async () => { await E; return { done: true, value: # }; } })',
];
const PLAIN = [
  'watch(E);',
  'process.nextTick(guard(() => { P }));',
  'queueMicrotask(guard(() => { P }));',
  'later(guard(() => { P }));',
  'twice(guard(() => { P }));',
  'try { S } catch (error) { log(error); S }',
  'try { S } finally { S }',
  'if (flip()) throw #;',
  'if (flip()) return E;',
  'for (const round of [1, 2]) try { S } catch (error) { log(error); }',
  '{ const it = (async function* () { G })(); R R R R }',
];
const ASYNC = [
  'log(await E);',
  'log(await E, await E);',
  'for await (const item of I) { log(item); S }',
  'for await (const item of I) { log(item); if (flip()) break; S }',
  'for await (const item of [E, E]) log(item);',
  'l@: for await (const a of I) for await (const b of I) { log(a, b); if (flip()) continue l@; }',
];
const YIELDING = ['log(yield E);', 'log(yield* I);', 'try { yield* I; } finally { await E; S }'];
const STATEMENTS = {
  P: PLAIN,
  A: [...PLAIN, ...ASYNC, ...ASYNC],
  G: [...PLAIN, ...ASYNC, ...YIELDING, ...YIELDING, ...YIELDING],
};
const REQUESTS = ['next(#)', 'next(#)', 'next(#)', 'return(E)', 'throw(#)'];

/**
 * Node.js orders timeouts of different lengths and immediates by real time, so each program uses
 * only one of them.
 */
const TIMERS = [
  'const later = setImmediate, twice = (f) => later(() => { f(); later(f); });',
  `const later = (f) => setTimeout(f, 1);
  const twice = (f, n = 0, timer = setInterval(() => { if (n++) clearInterval(timer); f(); }, 1)) => {};`,
];
/** After each entry, a few jobs of `clock` run, so that one job more or less changes the output. */
const HELPERS = `let flips = 0, jobs = 0, fuel = 0;
  const clock = () => { jobs++; if (--fuel > 0) queueMicrotask(clock); };
  const log = (...values) => { lines.push([jobs, ...values]); if (fuel === 0) queueMicrotask(clock); fuel = 12; };
  const flip = () => flips++ % 3 === 0;
  const sleep = (value) => new Promise((resolve) => later(() => resolve(value)));
  const thenable = (value) => ({ then: (resolve) => resolve(value) });
  const watch = (value) => Promise.resolve(value).then(log, (error) => log('rejected', error));
  const guard = (f) => () => { try { f(); } catch (error) { log(error); } };
  const counter = (more, n = 0) => ({ [Symbol.asyncIterator]: () => ({ next: async () => ({ value: n, done: n++ > 1 }), ...more }) });`;

function randomProgram(seed: string): string {
  const random = new RandomRoot(seed).stream('program');
  const pick = (forms: readonly string[]) => forms[Math.floor(random.between(0, forms.length))]!;
  let numbers = 0;
  const expand = (form: string, scope: keyof typeof STATEMENTS, depth: number): string =>
    form.replaceAll('@', String(++numbers)).replace(/#|\b[SEIRPAG]\b/g, (symbol) => {
      if (symbol === '#') return String(++numbers);
      if (symbol === 'R') return expand(`watch(it.${pick(REQUESTS)});`, scope, depth);
      if (symbol === 'I') return expand(pick(ITERABLES), scope, depth);
      if (symbol === 'E')
        return expand(pick(depth > 0 ? [...LEAVES, ...EXPRESSIONS] : LEAVES), scope, depth - 1);
      const inner = symbol === 'S' ? scope : (symbol as typeof scope);
      const statement = () => (depth > 0 ? pick(STATEMENTS[inner]) : '');
      return expand(`${statement()} log(#); ${statement()}`, inner, depth - 1);
    });
  return `${pick(TIMERS)}${HELPERS}\n${expand('log(); watch((async () => { A })());', 'P', 3)}`;
}

/** Returns a file that runs one program for each seed, and prints one line for each. */
export function randomPrograms(seeds: readonly string[]): string {
  const programs = seeds.map(
    (seed) => `setImmediate((lines) => { ${randomProgram(seed)} }, (logs[${seed}] = []));`,
  );
  return `const logs = {};
    process.on('unhandledRejection', () => {}).on('rejectionHandled', () => {});
    process.once('beforeExit', () => Object.entries(logs).forEach((each) => console.log(JSON.stringify(each))));
    ${programs.join('\n')}`;
}
