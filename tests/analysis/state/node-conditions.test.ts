import { NodeConditions } from '../../../src/analysis/state/node-conditions';
import type { EventView } from '../../../src/host/base/events';
import { runWith } from '../../support/random-plans';
import { scenarioOf } from '../../support/yaml-files';

const WIPE = 'crash: { nodes: n2, wipe: true, restartAfter: 100ms }';

test.each([
  ['a recent backup', '{ at: 1s, backup: n2 }, { at: 1010ms, restore: n2 }', undefined],
  [
    'an outdated backup',
    '{ at: 1s, backup: n2 }, { at: 1100ms, crash: { nodes: n2, restartAfter: 100ms } }, { at: 3s, restore: n2 }',
    'outdated',
  ],
  [
    'a partial backup',
    `{ at: 1s, ${WIPE} }, { at: 2s, backup: n2 }, { at: 2010ms, restore: n2 }`,
    'restored',
  ],
  [
    'a backup that is then wiped',
    `{ at: 1s, backup: n2 }, { at: 2s, ${WIPE} }, { at: 2010ms, restore: n2 }`,
    'wiped',
  ],
])('a node restored from %s counts as rebuilding only if it rebuilds', (_, faults, cause) => {
  const scenario = scenarioOf(
    `duration: 15s\ncluster: { nodes: 3, preset: production }\nfaults: [${faults}]`,
  );
  const nodes = new NodeConditions(scenario.cluster);
  const rebuilds: number[] = [];
  runWith(scenario, '1', [
    nodes,
    { kinds: ['rebuilt'], on: ({ id }: EventView) => rebuilds.push(id) },
  ]);
  expect(rebuilds.map((id) => nodes.of(2, id - 1))).toMatchObject(cause ? [[{ cause }]] : []);
  expect(nodes.of(2)).toEqual([]);
  expect(nodes.hasLostVote(2)).toBe(false);
});
