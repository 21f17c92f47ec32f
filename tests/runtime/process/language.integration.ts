/** The compiler keeps the meaning of a program, and its results do not depend on the engine. */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { compileProgram } from '../../../src/runtime/compiler/compile-program';
import { asyncDefinition } from '../../../src/plugins/loading/async-module';
import { HELPERS, LANGUAGE_FORMS } from './language-forms';
import { expectSameAsNode, outputOf, writeFiles } from './test-machine';

/** Plug-ins are compiled differently. The program runs as the top-level code of one. */
function expectSameAsPlugin(files: Readonly<Record<string, string>>): void {
  const plugin = `const lines = []; console.log = (line) => void lines.push(line);
    await import('./main.mjs');
    export default { name: 'forms', async: true, create() {}, lines };`;
  const cwd = writeFiles({ ...files, 'plugin.mjs': plugin });
  const real = spawnSync(process.execPath, ['main.mjs'], { cwd, encoding: 'utf8' });
  let lines: string[] = [];
  asyncDefinition(compileProgram(join(cwd, 'plugin.mjs'), cwd, {}, true), (exports) => {
    const { default: definition } = exports as { default: { lines: string[] } };
    lines = definition.lines;
    return definition;
  });
  expect(lines.join('\n')).toBe(real.stdout.trimEnd());
}

describe.each([
  ['an app', expectSameAsNode],
  ['a plug-in', expectSameAsPlugin],
])('%s behaves as in Node.js', (_, expectSame) => {
  test.each(Object.entries(LANGUAGE_FORMS))('%s', (_, source) => {
    expectSame({ 'main.mjs': `${HELPERS} await (async () => { ${source} })();` });
  });

  test('names that several modules declare', () => {
    const declarations = `console.log(early.name);
      class Ping { static of() { return new Ping(); } } class Pong {} const arrow = () => {};
      console.log([Ping, Pong, arrow].map((each) => each.name).join()); function early() {}`;
    expectSame({
      'main.mjs': `import a from './a.mjs'; import b from './b.mjs'; import './c.cjs';
        console.log(a.name + b.name); ${declarations}`,
      'a.mjs': `${declarations} export default class {}`,
      'b.mjs': `${declarations} export default function () {}`,
      'c.cjs': declarations,
    });
  });

  test('sorting with a consistent comparator', () => {
    const source = `let state = 1; const draw = () => (state = state * 48271 % 2147483647) % 20;
      for (const length of [0, 1, 2, 3, 10, 63, 64, 65, 300]) {
        const items = Array.from({ length }, (_, i) => [draw(), i]), bytes = Buffer.from(items.map(([key]) => key));
        log(items.toSorted(([a], [b]) => a - b), items.toSorted(([a], [b]) => a < b ? -1 : 1), items.sort(([a], [b]) => b - a) === items, items);
        log([...bytes.toSorted((a, b) => a % 3 - b % 3)], [...bytes.toSorted((a, b) => a > b)], [...bytes.toSorted()], [...bytes.sort((a, b) => b - a)]);
      }
      const sparse = [3, , undefined, 1], like = { length: 3, 0: 2, 2: 1 }, descending = (a, b) => b - a;
      log(Object.keys(sparse.toSorted(descending)), Object.entries(sparse.sort(descending)), [].sort.call(like, (a, b) => a - b));
      log([10, 9].sort(), [2, 1].sort(() => NaN), [1, 2].sort(() => '-1'), [...BigInt64Array.of(1n, 2n).sort((a, b) => Number(b - a))].join());
      for (const f of [() => [].sort(null), () => Object.freeze([1, 2]).sort(descending), () => [1n, 2n].sort(descending).length]) await attempt(f);`;
    expectSame({ 'main.mjs': HELPERS + source });
  });
});

test('an inconsistent comparator gives the order of Node.js in every engine', () => {
  const native = Reflect.get(Array.prototype, 'sort');
  expectSameAsNode({
    'main.mjs': `let state = 7; const coin = () => (state = state * 48271 % 2147483647) / 2147483647 - 0.5;
    for (const items of [...Array.from({ length: 64 }, (_, length) => [...Array(length).keys()]), Uint8Array.of(1, 2, 3, 4, 5, 6, 7)])
      console.log(JSON.stringify([items.toSorted(coin), items.sort(coin)]));`,
  });
  expect(Reflect.get(Array.prototype, 'sort')).toBe(native);
});

test('powers and logarithms are within one rounding of those of the engine', () => {
  const special = [
    0,
    -0,
    1,
    -1,
    -2.5,
    5e-324,
    1e-300,
    1e308,
    709.7,
    -745,
    Infinity,
    -Infinity,
    NaN,
  ];
  const inputs = [...special, ...Array.from({ length: 60 }, (_, i) => 1 + (i - 9) ** 3 / 777)];
  const exponents = [0.5, -1 / 3, 7.25, 1e300, Infinity, NaN];
  const source = `[${inputs.map((x) => (Object.is(x, -0) ? '-0' : x)).join()}].flatMap((x) =>
    [Math.exp(x), Math.log(x), Math.log2(x), Math.log10(x), ...[${exponents.join()}].map((y) => x ** y)])`;
  const expected = JSON.parse(
    spawnSync(process.execPath, ['-p', `JSON.stringify(${source}.map(String))`]).stdout.toString(),
  ) as string[];
  const actual = outputOf(`for (const result of ${source}) console.log(String(result))`);
  const isClose = (text: string, i: number) =>
    text === expected[i] || Math.abs(Number(text) / Number(expected[i]) - 1) <= 2 * Number.EPSILON;
  expect(actual.map((text, i) => (isClose(text, i) ? expected[i] : text))).toEqual(expected);
});

test('powers and logarithms are exact where the result is a number', () => {
  const source = `for (let n = -1074; n < 1024; n++) if (Math.log2(2 ** n) !== n) console.log(n);
    for (let n = 0; n < 23; n++) if (Math.log10(10 ** n) !== n || (n * n) ** 0.5 !== n) console.log(n);
    console.log(Math.log(Math.E), Math.exp(1) === Math.E, 2 ** 0.5 === Math.SQRT2, Math.pow('2', '3'));`;
  expect(outputOf(source)).toEqual(['1 true true 8']);
});
