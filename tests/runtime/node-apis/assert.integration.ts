import { compareWithNode } from './compare-with-node';

const PRELUDE = `const assert = require('assert');
  const thrower = (error) => () => { throw error; };
  const coded = Object.assign(new RangeError('too far'), { code: 'FAR', info: { by: 1 } });
  const outcome = async (work) => {
    try { return await work(); } catch (error) {
      const isFailure = error instanceof assert.AssertionError;
      return isFailure ? [String(error), error.operator, error.generatedMessage, Object.keys(error)] : [error.name, error.code];
    }
  };
  const all = async (log, ...works) => { for (const work of works) log(await outcome(work)); };`;

compareWithNode(
  PRELUDE,
  {
    'a message can be a format, a function or an error': `
      const messages = [['mine'], [''], ['%d of %s', 1.5, 'them', 'more'], [(...pair) => pair.join()], [() => 1], [thrower(1)],
        [coded], [coded, 1], [() => 'a', 1], [5], [undefined]];
      for (const name of ['equal', 'strictEqual', 'deepStrictEqual', 'partialDeepStrictEqual'])
        for (const message of messages) log(await outcome(() => assert[name](1, 2, ...message)));
      await all(log, () => assert(0, '%d left', 3), () => assert.ok('', () => 'late'), () => assert.ok(), () => assert.strict(0, 'a'));`,
    'fail has one parameter': `await all(log, () => assert.fail(), () => assert.fail('a', 'b'), () => assert.fail(coded));`,
    'equal and match': `await all(log, () => assert.equal(NaN, NaN), () => assert.notEqual(NaN, NaN), () => assert.equal(1),
      () => assert.strict.equal(1, '1'), () => assert.strict.deepEqual([1], ['1']), () => assert.match('a', /a/), () => assert.match('a', /b/),
      () => assert.match(1, /b/), () => assert.match('a', 'a'), () => assert.doesNotMatch('a', /a/), () => assert.match('a', /b/, '%s!', 'no'));`,
    'throws and rejects': `
      const expectations = [[], [RangeError], [TypeError], [/far/], [/near/], [{ code: 'FAR', message: /far/, info: { by: 1 } }], [{ code: 'NEAR' }],
        [{ absent: undefined }], [{}], [new RangeError('too far')], [new Error('too far')], [() => true], [function isNear() {}], ['too far'],
        ['mine'], ['a', 'b'], [/near/, 'mine'], [TypeError, 'mine'], [5]];
      for (const args of expectations)
        await all(log, () => assert.throws(thrower(coded), ...args), () => assert.throws(() => {}, ...args), () => assert.rejects(Promise.reject(coded), ...args));
      await all(log, () => assert.throws(1), () => assert.rejects(() => 1), () => assert.rejects(1), () => assert.rejects(thrower(coded)),
        () => assert.rejects(async () => {}), () => assert.throws(thrower(undefined)), () => assert.throws(thrower('a'), TypeError));`,
    'doesNotThrow, doesNotReject and ifError': `
      for (const args of [[], ['mine'], [RangeError], [TypeError], [/far/, 'mine'], [/near/]])
        await all(log, () => assert.doesNotThrow(thrower(coded), ...args), () => assert.doesNotReject(Promise.reject(coded), ...args));
      for (const value of [null, undefined, 0, 'a', coded, new Error()]) log(await outcome(() => assert.ifError(value)));`,
    'a forgotten await is no equality': `const load = async (value) => value;
      return [load(1), new WeakMap(), new WeakSet()].map((value, i) => require('util').isDeepStrictEqual(value, [load(1), new WeakMap(), new WeakSet()][i]));`,
  },
  ['program'],
);
