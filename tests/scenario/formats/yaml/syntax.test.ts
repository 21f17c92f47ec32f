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

/** What is said of a text, a line each; nothing of a scenario. */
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
  ['no blank after the colon', (line) => line.replace(': ', ':')],
  ['no comma', (line) => line.replace(',', '')],
  ['no opening bracket', (line) => line.replace(/[{[]/, '')],
  ['no closing bracket', (line) => line.replace(/[}\]]$/, '')],
  ['a bracket too many', (line) => `${line} }`],
  ['an open quote', (line) => line.replace(/: (?=.)/, ': "')],
  ['a tab', (line) => `\t${line}`],
  ['a blank too many', (line) => ` ${line}`],
  ['a blank too few', (line) => line.replace(/^ /, '')],
  ['no dash', (line) => line.replace('- ', '')],
  ['a star', (line) => line.replace(': ', ': *')],
  ['an ampersand', (line) => line.replace(': ', ': &')],
  ['an at sign', (line) => line.replace(': ', ': @')],
];

test.each(BREAKS)('%s, in whatever line, is one message', (_, broken) => {
  expect(said(SCENARIO)).toEqual([]);
  const lines = SCENARIO.split('\n').slice(0, -1);
  const messages = lines.map((line, i) => said(lines.with(i, broken(line)).join('\n')));
  expect(messages.filter((each) => each.length > 1)).toEqual([]);
  expect(messages.flat().length).toBeGreaterThan(2);
});

test.each([
  ['a: [1, 2\nb: 3', '1:4: not YAML: what begins here is not closed'],
  ['a: { b: [1 }\nc: 3', '1:9: not YAML: what begins here is not closed'],
  ["a: 'x\nb: 3", '1:4: not YAML: what begins here is not closed'],
  ['a: 1 }\nb: {} }', '2:7: not YAML: this does not belong here'],
  ['a 1\nb: 2', '1:1: not YAML: no ": " after the key'],
  ['a: 1\n b: 2', '2:2: not YAML: this line is not indented like those that it belongs to'],
  ['a:\n\tb: 2', '2:1: not YAML: a tab: indent with blanks'],
  // A bracket in quotes, in a word or in a text of several lines is none.
  ['a: "{"\nb: x[\nc: |\n  {\nd 1', '5:1: not YAML: no ": " after the key'],
])('%j is told where it is', (text, problem) => {
  expect(said(text)).toEqual([`x.yaml:${problem}`]);
});

test('two mistakes in what is YAML are two messages', () => {
  const text = SCENARIO.replace('60s', 'soon').replace('nodes: 5', 'nodse: 5');
  expect(said(text).map((line) => line.split(' ')[0])).toEqual(['x.yaml:2:11:', 'x.yaml:4:3:']);
});
