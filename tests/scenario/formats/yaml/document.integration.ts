import {
  isLeaf,
  type Tree,
  VALUES_MAX,
  TOKENS_MAX,
  YamlDocument,
} from '../../../../src/scenario/formats/yaml/document';
import { YAML_BYTES_MAX } from '../../../../src/scenario/formats/yaml/read';

/** Replaces each leaf with its text. */
function plain(tree: Tree): unknown {
  if (isLeaf(tree)) return tree();
  if (Array.isArray(tree)) return (tree as Tree[]).map(plain);
  if (tree === undefined) return undefined;
  return Object.fromEntries(Object.entries(tree).map(([key, value]) => [key, plain(value)]));
}

function problems(text: string): string[] {
  const yaml = new YamlDocument(text);
  return yaml.problems.map(
    (problem) => `${yaml.lineAndColumn(yaml.offsetOfProblem(problem))} ${problem.text}`,
  );
}

test('scalars keep their source text', () => {
  const text = 'a: 007\nb: [1e3, yes, 0x10, .5, 2001-01-01]\nc: "x\\ty"\nd: >-\n  one\n  two\n';
  expect(plain(new YamlDocument(text).tree)).toEqual({
    a: '007',
    b: ['1e3', 'yes', '0x10', '.5', '2001-01-01'],
    c: 'x\ty',
    d: 'one two',
  });
});

test('a missing value is undefined, but a quoted string is not', () => {
  expect(plain(new YamlDocument("a:\nb: ''\nc: []\nd: {}\ne: ~\nf: 'null'").tree)).toEqual({
    a: undefined,
    b: '',
    c: [],
    d: {},
    e: undefined,
    f: 'null',
  });
});

test('an alias resolves to the latest preceding anchor of that name', () => {
  const text = '- &a [x]\n- *a\n- &a y\n- *a\n- { k: *a }';
  expect(plain(new YamlDocument(text).tree)).toEqual([['x'], ['x'], 'y', 'y', { k: 'y' }]);
});

test('leaves have a path, and a path maps to a line and column', () => {
  const yaml = new YamlDocument('a:\n  - b: x\n    c: y\n');
  const leaf = (yaml.tree as { a: { c: Tree }[] }).a[0]!.c;
  expect(isLeaf(leaf) && leaf.path).toEqual(['a', 0, 'c']);
  const place = (isOfKey: boolean, ...path: (string | number)[]) =>
    yaml.lineAndColumn(yaml.offsetOfProblem({ path, isOfKey, text: '' }));
  expect(place(false, 'a', 0, 'c')).toBe('3:8');
  expect(place(true, 'a', 0, 'c')).toBe('3:5');
  // A missing key maps to its parent.
  expect(place(false, 'a', 0, 'd')).toBe('2:5');
});

test('__proto__ is a key like any other', () => {
  const { tree } = new YamlDocument('__proto__: { x: 1 }');
  expect(Object.keys(tree as object)).toEqual(['__proto__']);
  expect(({} as Record<string, unknown>)['x']).toBeUndefined();
});

test.each([
  ['a: [', '1:4 invalid YAML: this bracket or quote is never closed'],
  ['a: "x', '1:4 invalid YAML: this bracket or quote is never closed'],
  ['a: 1\nb: 2\n  c: 3', '3:3 invalid YAML: this line is indented differently from its siblings'],
  ['a: 1\na: 2', '2:1 duplicate key'],
  ['a: { b: 1, b: 2 }', '1:12 duplicate key'],
  ['? [x]\n: y', '1:3 a key must be a string'],
  ['a: *b', '1:4 no such anchor'],
  ['a: &a [*a]', '1:8 alias is circular or nested too deeply'],
  ['a: !!int 5', '1:4 invalid YAML: Unresolved tag: tag:yaml.org,2002:int'],
  ['a: 1\n---\nb: 2\n', '2:1 a file may contain only one YAML document'],
])('%j is rejected', (text, problem) => {
  expect(problems(text)[0]).toContain(problem);
});

/** A hundred million values in a few lines. */
const BOMB = `a0: &a0 [${'x,'.repeat(99)}x]\n${[1, 2, 3]
  .map((i) => `a${i}: &a${i} [${`*a${i - 1},`.repeat(99)}x]`)
  .join('\n')}`;

const DEEP = 'lists and maps are nested too deeply';
const RICH = `more than ${TOKENS_MAX} YAML tokens`;

test.each([
  ['an alias bomb', BOMB, `more than ${VALUES_MAX} values`],
  ['nested flow lists', '['.repeat(TOKENS_MAX), `1:65 ${DEEP}`],
  ['nested block lists', '- '.repeat(TOKENS_MAX), DEEP],
  ['nested complex keys', '? '.repeat(TOKENS_MAX), DEEP],
  ['nested flow maps', '{a: '.repeat(TOKENS_MAX), DEEP],
  [
    'nested block maps',
    Array.from({ length: 700 }, (_, i) => `${' '.repeat(i)}a:`).join('\n'),
    DEEP,
  ],
  ['too many commas', `[${','.repeat(TOKENS_MAX)}`, RICH],
])('rejects %s without exhausting resources', (_, text, problem) => {
  expect(text.length).toBeLessThanOrEqual(YAML_BYTES_MAX);
  expect(problems(text).some((line) => line.includes(problem))).toBe(true);
});

test('accepts a plan of 2,000 steps', () => {
  const step = '  - { at: 5s, partition: { groups: [[n1, n2], [n3, n4, n5]], for: 15s } }\n';
  expect(problems(`faults:\n${step.repeat(2000)}`)).toEqual([]);
});

test('restores Error.stackTraceLimit after a syntax error', () => {
  const { stackTraceLimit } = Error;
  expect(problems('[,,')).toHaveLength(1);
  expect(Error.stackTraceLimit).toBe(stackTraceLimit);
});
