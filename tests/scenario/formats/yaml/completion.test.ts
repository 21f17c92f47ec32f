import { completionAt, descriptionAt } from '../../../../src/scenario/formats/yaml/completion';

/** The words at the `|` in a text: those of keys with a colon. */
function wordsAt(marked: string): string[] {
  const at = marked.indexOf('|');
  const { suggestions } = completionAt(marked.replace('|', ''), at);
  return suggestions.map(({ word, isKey }) => (isKey ? `${word}:` : word));
}

const RING = ['policy:', 'preset:', 'hash:', 'tokens:'];

test.each([
  ['an empty text', '|', ['duration:', 'cluster:', 'expect:']],
  ['a map below its key', 'cluster:\n  ring:\n    |\nfaults:\n', RING],
  ['a map in braces', 'cluster: { nodes: 5, ring: { | } }', RING],
  ['a map that is not closed yet', 'cluster: { nodes: 5, ring: { |', RING],
  ['an item of a list', 'faults:\n  - { at: 5s, cr| }\nexpect: []\n', ['crash:', 'partition:']],
  ['a value', 'cluster: { membership: | }', ['heartbeat', 'swim', 'lifeguard', 'phi']],
  ['a value with a default', 'cluster: { replication: { timeout: | } }', ['500ms']],
  ['an item that may be a word', 'expect:\n  - ack|\n', ['acknowledgedWritesSurvive']],
])('completes %s', (_, text, words) => {
  expect(wordsAt(text)).toEqual(expect.arrayContaining(words));
});

test.each([
  ['what the map has', 'duration: 5s\ncluster:\n  nodes: 5\n  |\n', ['nodes:', 'duration:']],
  ['keys where a value stands', 'cluster: { membership: | }', ['nodes:', 'protocol:']],
])('does not offer %s', (_, text, words) => {
  const found = wordsAt(text);
  expect(found).not.toHaveLength(0);
  for (const word of words) expect(found).not.toContain(word);
});

test.each(['# |', 'name: "|"', 'nothing: { | }', '!!! [ | {'])(
  'has nothing to say in %s',
  (text) => {
    expect(wordsAt(text)).toEqual([]);
  },
);

test('tells of a key, and of a value what its key means', () => {
  const text = 'cluster: { nodes: 5 }\nexpect:\n  - replicated\n';
  const nodes = descriptionAt(text, text.indexOf('nodes'));
  expect(nodes).toMatch(/^Nodes n1, n2, .* from 1 to 1000000/);
  expect(descriptionAt(text, text.indexOf('5'))).toBe(nodes);
  expect(descriptionAt(text, text.indexOf('replicated'))).toMatch(/^At the end every acknowledged/);
  expect(descriptionAt('network: { loss: 1% }', 11)).toMatch(/Default: 0%\./);
  expect(descriptionAt(text, text.indexOf('{'))).toBeUndefined();
});
