import { Lifecycles } from '../../../src/analysis/state/lifecycles';
import { faultBands, outageBands } from '../../../src/viewer/data/fault-bands';
import { runWith } from '../../support/random-plans';
import { scenarioOf } from '../../support/yaml-files';

test.each([
  [
    'a partition lasts until it heals',
    '{ at: 1s, partition: { groups: [[n1], [n2, n3]], for: 1s } }',
    ['n1 cut off from n2 and n3 1000-2000'],
  ],
  [
    'a crash lasts until the restart or the end of the run',
    '{ at: 1s, crash: [n1, n2, n3] }, { at: 2s, start: n1 }',
    ['n1 down 1000-2000', 'n2 and n3 down 1000-5000'],
  ],
  [
    'a crash ends a pause',
    '{ at: 1s, pause: { nodes: n2, for: 3s } }, { at: 2s, crash: { nodes: n2, restartAfter: 1s } }',
    ['n2 paused 1000-2000', 'n2 down 2000-3000'],
  ],
  [
    'overlapping pauses last until the later end',
    '{ at: 1s, pause: { nodes: n2, for: 3s } }, { at: 2s, pause: { nodes: n2, for: 1s } }',
    ['n2 paused 1000-4000'],
  ],
  [
    'a disk fault lasts until it is undone',
    '{ at: 1s, disk: { nodes: n1, full: true } }, { at: 2s, disk: { nodes: n1, full: false } }',
    ['disk on n1 is full 1000-2000'],
  ],
])('%s', (_, faults, expected) => {
  const scenario = scenarioOf(
    `duration: 5s\ncluster: { nodes: 3, replication: {}, storage: { kind: log } }\nfaults: [${faults}]`,
  );
  const lifecycles = new Lifecycles();
  const { plan } = runWith(scenario, '1', [lifecycles]);
  const bands = [...faultBands(plan.faults, scenario), ...outageBands(lifecycles, scenario)];
  expect(bands.map(({ text, from, to }) => `${text} ${from}-${to}`)).toEqual(expected);
});
