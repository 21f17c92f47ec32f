/** Different ways to write the same scenario. */

import { problemsIn, scenarioOf } from '../../../support/yaml-files';

const withOperations = (...operations: string[]) =>
  `duration: 3s\ncluster: { nodes: 3, replication: {} }\nworkload: { operations: [${operations.join(', ')}] }`;
const FIRST = '&a { at: 1s, operation: put, key: k, value: a }';

test.each([
  '{ <<: *a, at: 2s, value: b }',
  '{ at: 2s, value: b, <<: *a }',
  '{ <<: [{ at: 2s, value: b }, *a] }',
  '{ <<: { <<: *a, at: 2s }, value: b }',
  '{ at: 2s, operation: PUT, key: k, value: b }',
])('reads %s', (second) => {
  expect(scenarioOf(withOperations(FIRST, second))).toEqual(
    scenarioOf(withOperations(FIRST, '{ at: 2s, operation: put, key: k, value: b }')),
  );
});

test.each([
  ['{ <<: *a, at: soon }', /^x\.yaml:3:89: .*"soon"/],
  ['{ at: soon, <<: *a }', /^x\.yaml:3:81: .*"soon"/],
  ['{ <<: *a, <<: *a }', /duplicate key/],
  ['{ <<: text }', /"<<" needs a map/],
  ['{ <<: *b }', /"<<" needs a map/],
  ['&b { <<: *b }', /"<<" is circular/],
  ['&b { <<: [*b, *b] }', /"<<" is circular|too large/],
])('rejects %s', (second, problem) => {
  expect(problemsIn(withOperations(FIRST, second))).toContainEqual(expect.stringMatching(problem));
});

test('a preset may be in any letter case', () => {
  const withPreset = (name: string) =>
    scenarioOf(`duration: 3s\ncluster: { nodes: 3, preset: ${name} }`);
  expect(withPreset('Production')).toEqual(withPreset('production'));
});
