import { InputError } from '../../../../src/common/input-error';
import { readYaml } from '../../../../src/scenario/formats/yaml/read';

const SCENARIO = `name: x
duration: 60s
cluster:
  nodes: 5
  replication: { n: 3, r: 2, w: 2 }
network:
  latency: { distribution: uniform, min: 1ms, max: 10ms }
  loss: 1%
faults:
  - { at: 10s, partition: { groups: [[n1, n2], [n3, n4, n5]], for: 5s } }
  - at: 30s
    crash: { random: 1, restartAfter: 3s }
expect:
  - viewsAgree
`;

/** Returns the error lines for a file, or an empty list if it is valid. */
function said(text: string): string[] {
  try {
    readYaml('x.yaml', Buffer.from(text)).scenarioFor('1');
    return [];
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return error.message.split('\n');
  }
}

const BREAKS: [string, (line: string) => string][] = [
  ['no colon', (line) => line.replace(':', '')],
  ['two colons', (line) => line.replace(':', '::')],
  ['no space after the colon', (line) => line.replace(': ', ':')],
  ['no comma', (line) => line.replace(',', '')],
  ['no opening bracket', (line) => line.replace(/[{[]/, '')],
  ['no closing bracket', (line) => line.replace(/[}\]]$/, '')],
  ['an extra bracket', (line) => `${line} }`],
  ['an unclosed quote', (line) => line.replace(/: (?=.)/, ': "')],
  ['a tab', (line) => `\t${line}`],
  ['an extra space of indentation', (line) => ` ${line}`],
  ['a missing space of indentation', (line) => line.replace(/^ /, '')],
  ['no dash', (line) => line.replace('- ', '')],
  ['an asterisk', (line) => line.replace(': ', ': *')],
  ['an ampersand', (line) => line.replace(': ', ': &')],
  ['an at sign', (line) => line.replace(': ', ': @')],
];

test.each(BREAKS)('%s on any line gives at most one error', (_, broken) => {
  expect(said(SCENARIO)).toEqual([]);
  const lines = SCENARIO.split('\n').slice(0, -1);
  const messages = lines.map((line, i) => said(lines.with(i, broken(line)).join('\n')));
  expect(messages.filter((each) => each.length > 1)).toEqual([]);
  expect(messages.flat().length).toBeGreaterThan(2);
});

test.each([
  ['a: [1, 2\nb: 3', '1:4: invalid YAML: this bracket or quote is never closed'],
  ['a: { b: [1 }\nc: 3', '1:9: invalid YAML: this bracket or quote is never closed'],
  ["a: 'x\nb: 3", '1:4: invalid YAML: this bracket or quote is never closed'],
  ['a: 1 }\nb: {} }', '2:7: invalid YAML: unexpected token'],
  ['a 1\nb: 2', '1:1: invalid YAML: missing ": " after the key'],
  ['a: 1\n b: 2', '2:2: invalid YAML: this line is indented differently from its siblings'],
  ['a:\n\tb: 2', '2:1: invalid YAML: indent with spaces, not tabs'],
  // Brackets in quoted, plain and block scalars do not count.
  ['a: "{"\nb: x[\nc: |\n  {\nd 1', '5:1: invalid YAML: missing ": " after the key'],
])('reports the position of the error in %j', (text, problem) => {
  expect(said(text)).toEqual([`x.yaml:${problem}`]);
});

test('two schema errors in valid YAML give two messages', () => {
  const text = SCENARIO.replace('60s', 'soon').replace('nodes: 5', 'nodse: 5');
  expect(said(text).map((line) => line.split(' ')[0])).toEqual(['x.yaml:2:11:', 'x.yaml:4:3:']);
});

describe('text from other editors', () => {
  const read = (text: string) => readYaml('x.yaml', Buffer.from(text)).scenarioFor('1');

  test.each([
    ['True', true],
    ['TRUE', true],
    ['False', false],
    ['FALSE', false],
  ])('%s is a boolean', (word, value) => {
    const withDedupe = (text: string) => read(SCENARIO.replace('w: 2', `w: 2, dedupe: ${text}`));
    expect(withDedupe(word)).toEqual(withDedupe(String(value)));
  });

  test('a lone CR ends a line, also after a comment and in error locations', () => {
    const text = `# A comment.\n${SCENARIO}`.replaceAll('\n', '\r');
    expect(read(text)).toEqual(read(SCENARIO));
    expect(said(text.replace('1%', 'x'))[0]).toMatch(/^x.yaml:9:9: network.loss/);
  });

  test('a no-break space in place of any space is ignored or named with its line', () => {
    const text = SCENARIO.replace('name: x', 'name: x # A comment.').replace('60s', '60 s');
    for (const { index } of text.matchAll(/ /g)) {
      const changed = `${text.slice(0, index)}\u00a0${text.slice(index + 1)}`;
      const [problem] = said(changed);
      const line = text.slice(0, index).split('\n').length;
      if (problem === undefined) expect(read(changed)).toEqual(read(text));
      else expect(problem).toMatch(new RegExp(`^x.yaml:${line}:.*no-break space \\(U\\+00A0\\)`));
    }
  });

  test('an invisible character after a value is named', () => {
    expect(said(SCENARIO.replace('name: x', 'name: x\u200b'))).toEqual([
      'x.yaml:1:8: found a Unicode space (U+200B); replace it with an ordinary space',
    ]);
  });

  test.each(['a\u00a0b', '"\u00a0b"', '|-\n  a:\u00a0b'])('the name %j keeps its space', (name) => {
    expect(read(SCENARIO.replace('name: x', `name: ${name}`)).name).toContain('\u00a0b');
  });

  test('a Markdown code fence is named', () => {
    expect(said(`\`\`\`yaml\n${SCENARIO}\`\`\`\n`)).toEqual([
      'x.yaml:1:1: invalid YAML: remove the Markdown code fence (```)',
    ]);
  });
});
