/** Ring changes that are canceled while in progress, with clients writing throughout. */

import { runScenario } from '../../src/index';
import { unmetOf } from '../support/yaml-files';
import { pinnedScenarioOf } from '../support/pinned-settings';

function scenario(movement: string, pending: string): string {
  return `
duration: 90s
cluster:
  nodes: 6
  later: [n5, n6]
  replication: { n: 3, r: 2, w: 2, quorum: strict, clock: hybrid, readRepair: blocking }
  ring: { hash: murmur3, tokens: 16, pending: ${pending}, streamFrom: replaced, epochCheck: on }
network: { latency: 1ms..5ms }
workload: { clients: 3, ratePerClient: 10/s, keys: 40, mix: { read: 50%, put: 50% }, stamp: client, to: 70s }
faults:
  - { at: 8s, start: [n5, n6] }
${movement}
expect: [acknowledgedWritesSurvive, quorumsMeet, readsAreMonotone, replicasAgree, replicated]
`;
}

/** The joining node dies before it finishes streaming. */
const COMING = `
  - { at: 20s, link: { to: n5, latency: 400ms, for: 3s } }
  - { at: 20s, addOwner: { node: n5, by: n1 } }
  - { at: 20500ms..21500ms, crash: n5 }
  - { at: 40s, removeOwner: { node: n5, by: n1 } }`;

/** A node that must take over n2's ranges is down, and the operator cancels n2's removal. */
const GOING = `
  - { at: 20s, crash: { nodes: n3, restartAfter: 35s } }
  - { at: 25s, removeOwner: { node: n2, by: n1 } }
  - { at: 40s, addOwner: { node: n2, by: n4 } }`;

describe.each([
  ['join', COMING],
  ['removal', GOING],
])('a canceled %s', (_, movement) => {
  test.each(['inflate', 'slot'])('preserves the ring and all writes (%s)', (pending) => {
    for (const seed of ['1', '2']) {
      const run = runScenario(pinnedScenarioOf(scenario(movement, pending), seed), { seed });
      const changes = [...run.events.where({ kind: 'ringChanged', node: 'n1' })];
      expect(
        changes.map(({ epoch, added, taken, moving }) => [epoch, added, taken, moving.length]),
      ).toEqual([
        [2, [], [], 1],
        [3, [], [], 0],
      ]);
      expect(unmetOf(run)).toEqual([]);
    }
  });
});

/**
 * The joining node dies permanently, and the operator requests another join at a different node.
 */
const GONE = `
  - { at: 20s, link: { to: n5, latency: 400ms, for: 3s } }
  - { at: 20s, addOwner: { node: n5, by: n1 } }
  - { at: 20500ms..21500ms, crash: n5 }
  - { at: 25s, addOwner: { node: n6, by: n2 } }`;

test.each(['inflate', 'slot'])(
  'the join of a dead node is canceled automatically, and the next join proceeds (%s)',
  (pending) => {
    for (const seed of ['1', '2']) {
      const run = runScenario(pinnedScenarioOf(scenario(GONE, pending), seed), { seed });
      const changes = [...run.events.where({ kind: 'ringChanged', node: 'n1' })];
      expect(changes.map(({ added, moving }) => [added, moving])).toEqual([
        [[], ['n5']],
        [[], ['n5', 'n6']],
        [[], ['n6']],
        [['n6'], []],
      ]);
      const refused = [...run.events.where({ kind: 'moveRefused' })];
      expect(refused.map(({ member, reason }) => [member, reason])).toEqual([
        ['n5', 'it was down for too long'],
      ]);
      expect(unmetOf(run)).toEqual([]);
    }
  },
);
