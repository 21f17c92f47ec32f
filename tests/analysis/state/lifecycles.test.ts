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
