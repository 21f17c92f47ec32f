import { completionAt, descriptionAt } from '../../../../src/scenario/formats/yaml/completion';

/** Returns the completions at the `|` in `marked`. Keys end with a colon. */
function wordsAt(marked: string): string[] {
  const at = marked.indexOf('|');
  const { suggestions } = completionAt(marked.replace('|', ''), at);
  return suggestions.map(({ word, isKey }) => (isKey ? `${word}:` : word));
}

const RING = ['policy:', 'preset:', 'hash:', 'tokens:'];

test.each([
  ['an empty document', '|', ['duration:', 'cluster:', 'expect:']],
  ['a block map', 'cluster:\n  ring:\n    |\nfaults:\n', RING],
  ['a flow map', 'cluster: { nodes: 5, ring: { | } }', RING],
  ['an unclosed flow map', 'cluster: { nodes: 5, ring: { |', RING],
  ['an item of a list', 'faults:\n  - { at: 5s, cr| }\nexpect: []\n', ['crash:', 'partition:']],
  ['a value', 'cluster: { membership: | }', ['heartbeat', 'swim', 'lifeguard', 'phi']],
  ['a value with a default', 'cluster: { replication: { timeout: | } }', ['500ms']],
  ['a list item that can be a string', 'expect:\n  - ack|\n', ['acknowledgedWritesSurvive']],
])('completes %s', (_, text, words) => {
  expect(wordsAt(text)).toEqual(expect.arrayContaining(words));
});

test.each([
  [
    'keys that the map already has',
    'duration: 5s\ncluster:\n  nodes: 5\n  |\n',
    ['nodes:', 'duration:'],
  ],
  ['keys in a value position', 'cluster: { membership: | }', ['nodes:', 'protocol:']],
])('does not offer %s', (_, text, words) => {
  const found = wordsAt(text);
  expect(found).not.toHaveLength(0);
  for (const word of words) expect(found).not.toContain(word);
});

test.each(['# |', 'name: "|"', 'nothing: { | }', '!!! [ | {'])('offers nothing in %s', (text) => {
  expect(wordsAt(text)).toEqual([]);
});

test('describes a key when the cursor is on the key or its value', () => {
  const text = 'cluster: { nodes: 5 }\nexpect:\n  - replicated\n';
  const nodes = descriptionAt(text, text.indexOf('nodes'));
  expect(nodes).toMatch(/^Number of nodes, named n1, n2 .* from 1 to 1000000/);
  expect(descriptionAt(text, text.indexOf('5'))).toBe(nodes);
  expect(descriptionAt(text, text.indexOf('replicated'))).toMatch(
    /^At the end of the run, every acknowledged/,
  );
  expect(descriptionAt('network: { loss: 1% }', 11)).toMatch(/Default: 0%\./);
  expect(descriptionAt(text, text.indexOf('{'))).toBeUndefined();
});
