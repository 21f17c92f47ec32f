import {
  type Path,
  type Problem,
  type Tree,
  YamlDocument,
} from '../../../../src/scenario/formats/yaml/document';
import {
  withPlaceholder,
  isSideEffectOf,
} from '../../../../src/scenario/formats/yaml/error-recovery';

const TEXT = 'a: { b: 1, c: [{ d: 2, e: 3 }, 4] }\nf: 5';
const { tree } = new YamlDocument(TEXT);

/** Converts a tree to JSON data. Leaves are functions, so they are replaced with their text. */
function plain(value: unknown): unknown {
  return JSON.parse(
    JSON.stringify(value, (_, each: unknown) => {
      if (typeof each !== 'function') return each;
      return 'isStandIn' in each ? '?' : (each as () => string)();
    }),
  );
}

const at = (path: Path, more: Partial<Problem> = {}): Problem => ({ path, text: '', ...more });

test.each([
  [at(['f']), { a: { b: '1', c: [{ d: '2', e: '3' }, '4'] }, f: '?' }],
  [at(['a', 'c', 0, 'd']), { a: { b: '1', c: [{ d: '?', e: '3' }, '4'] }, f: '5' }],
  [at(['a', 'c', 0]), { a: { b: '1', c: ['?', '4'] }, f: '5' }],
  // A missing key is added.
  [at(['a', 'x']), { a: { b: '1', c: [{ d: '2', e: '3' }, '4'], x: '?' }, f: '5' }],
  [at(['a'], { lacks: 'x' }), { a: { b: '1', c: [{ d: '2', e: '3' }, '4'], x: '?' }, f: '5' }],
  // An invalid key is removed.
  [at(['a', 'b'], { isOfKey: true }), { a: { c: [{ d: '2', e: '3' }, '4'] }, f: '5' }],
  [at(['a', 'c', 0], { spare: 'e' }), { a: { b: '1', c: [{ d: '2' }, '4'] }, f: '5' }],
  // A path that cannot be reached leaves the tree unchanged.
  [at(['f', 'x', 'y']), { a: { b: '1', c: [{ d: '2', e: '3' }, '4'] }, f: '5' }],
  [at([]), { a: { b: '1', c: [{ d: '2', e: '3' }, '4'] }, f: '5' }],
])('withPlaceholder repairs %j', (problem, left) => {
  const before = plain(tree);
  expect(plain(withPlaceholder(tree, problem))).toEqual(left);
  expect(plain(tree)).toEqual(before);
});

test('repeated repairs try a scalar, a map and then a list', () => {
  let now: Tree = tree;
  const found = ['?', {}, ['?', '?']].map(() => {
    now = withPlaceholder(now, at(['a']));
    return (plain(now) as { readonly a: unknown }).a;
  });
  expect(found).toEqual(['?', {}, ['?', '?']]);
});

test.each<[boolean, Problem, Problem]>([
  [true, at(['a']), at(['a'])],
  [true, at(['a', 'b']), at(['a'])],
  [false, at(['a']), at(['a', 'b'])],
  [false, at(['a', 'c']), at(['a', 'b'])],
  [false, at(['a']), at([])],
  // A removed key could have been a misspelling of any sibling key.
  [true, at(['a']), at(['a', 'b'], { isOfKey: true })],
  [true, at(['a']), at(['a'], { spare: 'b' })],
  [true, at(['x'], { basis: ['a', 'd'] }), at(['a', 'b'], { isOfKey: true })],
  [false, at(['x'], { basis: ['a', 'd'] }), at(['a', 'b'])],
  [true, at(['x'], { basis: ['a'] }), at(['a', 'b'])],
  [true, at(['x'], { basis: ['a', 'b'] }), at(['a'])],
  [true, at(['a', 'x']), at(['a'], { lacks: 'x' })],
  [false, at(['a']), at(['a'], { lacks: 'x' })],
])('isSideEffectOf is %j for %j after repairing %j', (does, problem, mend) => {
  expect(isSideEffectOf(problem, mend)).toBe(does);
});
