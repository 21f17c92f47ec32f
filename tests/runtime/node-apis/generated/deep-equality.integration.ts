/** Every kind of deep equality on random pairs of similar values, and the messages that show them. */

import { type Choices, compareGenerated } from './compare-generated';

const PRELUDE = `const assert = require('assert'), util = require('util'), crypto = require('crypto');
  class A { constructor(a) { this.a = a; } }
  const symbol = Symbol('s'), promise = Promise.resolve(), cyclic = (a) => { const all = [a]; all.push(all); return all; };
  const holds = (name, ...pair) => { try { assert[name](...pair); return true; } catch (error) { return error.code; } };
  const verdicts = (...pair) => [...['deepEqual', 'deepStrictEqual', 'partialDeepStrictEqual'].map((name) => holds(name, ...pair)), util.isDeepStrictEqual(...pair, true)];
  const messages = (...pair) => ['equal', 'strictEqual', 'notStrictEqual', 'deepEqual', 'notDeepEqual', 'deepStrictEqual', 'notDeepStrictEqual']
    .map((name) => { try { assert[name](...pair); } catch (error) { return error.message; } });`;

const PRINTABLE = {
  leaves: `0;-0;1;'1';NaN;null;undefined;true;1n;'';'some text';'some test';"it's";new Date(0);new Date(NaN);/a/g;[];{}`,
  nodes: [
    '[$, $]',
    '[$, 1, 2, 3, 4, 5, 6, 7, 8, $]',
    '({ b: $, a: $ })',
    '({ a: $, "a-b": $ })',
    'new A($)',
    'new Set([$, $])',
    'new Map([[$, $], [2, $]])',
  ],
};
const ALL = {
  leaves: `${PRINTABLE.leaves};promise;Promise.resolve();new WeakMap();new WeakSet();Object(1);Object('1');
    Object.assign(/a/g, { lastIndex: 1 });Buffer.from('ab');Buffer.from('b');new Uint8Array([97, 98]);new Float64Array([0]);
    new Float64Array([-0]);new ArrayBuffer(1);new URL('http://a');new URL('http://b');new Error('a');new Error();new TypeError('a');
    crypto.createSecretKey('a');crypto.createSecretKey('b');[, 1];[2, 1];[1]`,
  nodes: [
    ...PRINTABLE.nodes,
    '({ a: $ })',
    '({ __proto__: null, a: $ })',
    '({ [symbol]: $ })',
    'Object.assign([1], { a: $ })',
    "new Error('a', { cause: $ })",
    "new AggregateError([$], 'a')",
    'cyclic($)',
  ],
};

/** Returns the code of two values that mostly have the same shape. */
function pairOf(random: Choices, parts: typeof ALL, depth: number): string[] {
  const isLeaf = depth === 0 || random.chance(0.25);
  const choices = isLeaf ? parts.leaves.split(';') : parts.nodes;
  const first = random.pick(choices);
  const inner = isLeaf ? [] : [0, 1, 2].map(() => pairOf(random, parts, depth - 1));
  return [first, random.chance(0.2) ? random.pick(choices) : first].map((shape, side) => {
    let index = 0;
    return shape.replaceAll('$', () => inner[index++]![side]!);
  });
}

compareGenerated(
  PRELUDE,
  40,
  (random) =>
    [
      ...random.list(40, 40, () => `log(verdicts(${pairOf(random, ALL, 2).join()}));`),
      ...random.list(10, 10, () => `log(messages(${pairOf(random, PRINTABLE, 2).join()}));`),
    ].join('\n'),
  { pinned: 2 },
);
