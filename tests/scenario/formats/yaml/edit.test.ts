import { parse } from 'yaml';
import { appendItem, quoteScalar, setValue } from '../../../../src/scenario/formats/yaml/edit';
import { MINIMAL_SCENARIO, scenarioOf } from '../../../support/yaml-files';

const NEW = '{ x: 1 }';

test.each([
  ['no list', 'a: 1 # one\n# end\n', `a: 1 # one\nl:\n  - ${NEW}\n# end\n`],
  ['no final line break', 'a: 1', `a: 1\nl:\n  - ${NEW}\n`],
  ['no items', 'l: # none\nb: 2\n', `l: # none\n  - ${NEW}\nb: 2\n`],
  ['only disabled items', 'l:\n# - a\nb: 2\n', `l:\n- ${NEW}\n# - a\nb: 2\n`],
  ['a block', 'l:\n    - a # one\n\n# b\nb: 2\n', `l:\n    - a # one\n    - ${NEW}\n\n# b\nb: 2\n`],
  ['block items', 'l:\n- a: 1\n  b:\n    c: 2\nb: 2', `l:\n- a: 1\n  b:\n    c: 2\n- ${NEW}\nb: 2`],
  ['a block scalar', 'l:\n  - |+\n    a\n\nb: 2\n', `l:\n  - |+\n    a\n\n  - ${NEW}\nb: 2\n`],
  ['empty brackets', 'l: [] # none\n', `l: [${NEW}] # none\n`],
  ['brackets', '"l": [a, "]"] # two\n', `"l": [a, "]", ${NEW}] # two\n`],
  ['a final comma', 'l: [\n  a, # one\n]\n', `l: [\n  a, # one\n  ${NEW},\n]\n`],
  ['several lines', 'l: [\n  a # one\n]\n', `l: [\n  a, # one\n  ${NEW}\n]\n`],
  ['JSON', '{"a": 1}', `{"a": 1, l: [${NEW}]}`],
  ['no value between braces', '{ l: , a: 1 }', `{ l: [${NEW}] , a: 1 }`],
  ['document markers', '---\n a: 1\n...\n', `---\n a: 1\n l:\n   - ${NEW}\n...\n`],
])('appends to a text with %s', (_, before, after) => {
  expect(appendItem(before, ['l'], NEW)).toBe(after);
  const { l, ...others } = parse(before) as { l?: unknown[] | null };
  expect(parse(after)).toEqual({ ...others, l: [...(l ?? []), { x: 1 }] });
});

test.each([
  ['a: 1\n', `a: 1\nm:\n  l:\n    - ${NEW}\n`],
  ['m:\na: 1\n', `m:\n  l:\n    - ${NEW}\na: 1\n`],
  ['m:\n  b: [1]\na: 1\n', `m:\n  b: [1]\n  l:\n    - ${NEW}\na: 1\n`],
  ['m: { b: 1 }\n', `m: { b: 1, l: [${NEW}] }\n`],
  ['m:\n  {\n    b: 1,\n  }\n', `m:\n  {\n    b: 1,\n    l: [${NEW}],\n  }\n`],
  ['{}', `{m: { l: [${NEW}] }}`],
])('creates a nested list in %j', (before, after) => {
  expect(appendItem(before, ['m', 'l'], NEW)).toBe(after);
});

test('writes a new list of names on one line', () => {
  expect(appendItem('m:\n  a: 1\n', ['m', 'l'], 'n2')).toBe('m:\n  a: 1\n  l: [n2]\n');
});

test.each([
  ['a: 3..5 # some\n', 'a: 9 # some\n'],
  ['{ a: "3" }', '{ a: 9 }'],
  ['a: >-\n  3\nb: 1\n', 'a: 9\nb: 1\n'],
  ['a:\nb: 1\n', 'a: 9\nb: 1\n'],
])('sets a value in %j', (before, after) => {
  expect(setValue(before, ['a'], '9')).toBe(after);
});

test.each(['m: { l: &l [a] }', 'a: &a [b]\nm: { l: *a }', 'a: &a { l: [b] }\nm: { <<: *a }'])(
  'refuses to change the shared list in %j',
  (text) => {
    expect(() => appendItem(text, ['m', 'l'], NEW)).toThrow('an anchor or an alias');
  },
);

test.each([
  ...['007', 'null', '1..5', '-', 'a: b', 'a, b }', '# c', '*a', ' a ', `"it's"\\`, 'a\nb\r\tc'],
  ...['</script><b>', 'é😀', '\u00a0\u200b\u2028\u0085\ufeff\u007f\u{e0001}', '```'],
])('the text %j stays the same as a key and a value', (text) => {
  const quoted = quoteScalar(text);
  const step = `{ at: 1s, operation: put, key: ${quoted}, value: ${quoted} }`;
  const { workload } = scenarioOf(appendItem(MINIMAL_SCENARIO, ['workload', 'operations'], step));
  expect(workload).toMatchObject({ operations: [{ key: text, value: text }] });
  expect(quoted).toMatch(/^[ -~é😀]+$/u);
});
