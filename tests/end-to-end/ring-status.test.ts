/** The node status that operators see during ring changes. */

import { simulation } from '../../src/index';
import { scenarioOf } from '../support/yaml-files';

const SCENARIO = `
duration: 60s
cluster:
  nodes: 5
  later: [n5]
  replication: { n: 3, r: 2, w: 2 }
  ring: { pending: slot, streamFrom: replaced, epochCheck: on }
faults:
  - { at: 1s, start: n5 }
  - { at: 10s, crash: { nodes: n4, restartAfter: 20s } }
  - { at: 15s, removeOwner: { node: n2, by: n1 } }
  - { at: 16s, addOwner: { node: n5, replaces: n3, by: n1 } }
`;

test('status reports the current and queued ring changes, and the nodes that they wait for', () => {
  const sim = simulation(scenarioOf(SCENARIO));
  const ringAt = (tick: number) => sim.runUntil(tick).node('n1').status()?.ring;
  expect(ringAt(14_000)).toMatchObject({ owners: ['n1', 'n2', 'n3', 'n4'], next: [] });
  const changing = ringAt(20_000);
  expect(changing?.movement).toMatchObject({ member: 'n2', change: 'goes', awaited: ['n4'] });
  expect(changing?.movement?.ready).toContain('n1');
  expect(changing?.next).toMatchObject([{ member: 'n5', change: 'comes', replaces: 'n3' }]);
  const after = ringAt(59_000);
  expect(after?.movement).toBeUndefined();
  expect(after).toMatchObject({ owners: ['n1', 'n4', 'n5'], next: [] });
});

test("status reports a node's members and store state", () => {
  const sim = simulation(scenarioOf(SCENARIO));
  sim.runUntil(8000).node('n1').create('k', 'v');
  const { members, store } = sim.runUntil(9000).node('n1').status()!;
  expect(members).toEqual(['n1', 'n2', 'n3', 'n4', 'n5']);
  expect(store).toMatchObject({ operations: 0, isRebuilding: false });
  expect(sim.runUntil(12_000).node('n4').status()).toBeUndefined();
});
