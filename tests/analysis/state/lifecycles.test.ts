import { stepOf } from '../../../src/analysis/state/fault-steps';
import { Lifecycles } from '../../../src/analysis/state/lifecycles';
import { runWith } from '../../support/random-plans';
import { scenarioOf } from '../../support/yaml-files';

test("a node's earlier state is still known after many restarts", () => {
  const crashes = [2, 3, 4].map(
    (at) => `{ at: ${at}s, crash: { nodes: n2, restartAfter: 500ms } }`,
  );
  const faults = `{ at: 1s, pause: n2 }, ${crashes.join()}`;
  const lifecycles = new Lifecycles();
  runWith(scenarioOf(`duration: 5s\ncluster: { nodes: 3 }\nfaults: [${faults}]`), '1', [
    lifecycles,
  ]);
  const states = [999, 1000, 2000, 2500].map((tick) => lifecycles.stateOf(2, tick));
  expect(states).toEqual(['up', 'paused', 'down', 'up']);
});

test('an outage is known at any event, with its step and what became of the disk', () => {
  const lifecycles = new Lifecycles();
  const yaml = `duration: 20s
cluster: { preset: production, nodes: 3 }
faults:
  - { id: term, at: 5s, stop: n2 }
  - { at: 8s, start: n2 }
  - { id: wipe, at: 12s, crash: { nodes: n2, wipe: true, restartAfter: 1s } }`;
  const { plan } = runWith(scenarioOf(yaml), '1', [lifecycles]);
  const outages = lifecycles.of(2).map(({ id }) => lifecycles.outageAt(2, id));
  expect(outages.map((each) => each && [stepOf(each.start, plan)?.id, each.disk])).toEqual([
    undefined,
    ['term', undefined],
    undefined,
    ['wipe', 'wiped'],
    undefined,
  ]);
});
