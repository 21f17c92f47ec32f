import * as fc from 'fast-check';
import { anchorAt, findAnchor } from '../../../src/scenario/model/line-anchors';

const SOURCE = `const fs = require('fs');
function save(value) {
  fs.writeFileSync('http://a', value, { flag: 'w' }); // not synced
  reply.end();
}
function load() {
  const value = fs.readFileSync('a');
  reply.end();
  count++;
}`;

const follow = (line: number, edited: string) => findAnchor(edited, anchorAt(SOURCE, line)!);

test.each<[string, number, string, number[]]>([
  ['a comment above', 3, `// edited\n${SOURCE}`, [4]],
  ['a commented copy', 3, `/*\n${SOURCE}\n*/\n${SOURCE}`, [15]],
  ['another comment on it', 3, SOURCE.replace('not synced', 'see the notes'), [3]],
  ['Windows line ends', 3, SOURCE.replaceAll('\n', '\r\n'), [3]],
  ['other quotes and no semicolons', 3, SOURCE.replaceAll("'", '"').replaceAll(';', ''), [3]],
  ['a split', 3, SOURCE.replace("Sync('http://a', ", "Sync(\n'http://a',\n"), [3, 4, 5]],
  ['a join', 3, SOURCE.replace('save(value) {\n', 'save(value) {'), [2]],
  ['logs on both sides', 3, SOURCE.replace(/.*not synced/, 'log(1);\n$&\nlog(2);'), [4]],
  ['a new copy above', 3, `${SOURCE.split('\n')[2]!}\n${SOURCE}`, [4]],
  ['a move of its twin to its line', 8, `\n\n\n\n${SOURCE}`, [12]],
  ['a log above one of two twins', 8, SOURCE.replace("('a');", '$&\nlog(1);'), [9]],
  ['a rewrite', 3, SOURCE.replace('writeFileSync', 'appendFileSync'), []],
  ['the removal of one of two twins', 8, SOURCE.replace('reply.end();\n  count', 'count'), []],
])('after %s, line %d', (_, line, edited, expected) => {
  expect(follow(line, edited)).toEqual(expected);
});

test('a line is lost if it is joined with another call of the same function', () => {
  const split = (first: string) => `await Promise.all([\n  ${first}(a),\n  fetch(b),\n]);`;
  const afterJoin = (source: string) =>
    findAnchor(source.replaceAll('\n', ''), anchorAt(source, 3)!);
  expect([afterJoin(split('fetch')), afterJoin(split('sleep'))]).toEqual([[], [1]]);
});

test('every line is found, however often its code repeats', async () => {
  const line = fc.constantFrom('a();', 'b();', 'a(b);', 'b(a, a);', '}', '', '// a');
  const property = fc.property(fc.array(line, { maxLength: 12 }), fc.nat(3), (lines, shift) => {
    const source = lines.join('\n');
    for (const [index, text] of lines.entries()) {
      const anchor = anchorAt(source, index + 1);
      const found = anchor && findAnchor('added();\n'.repeat(shift) + source, anchor);
      expect(found).toEqual(text.includes('(') ? [index + 1 + shift] : undefined);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});
