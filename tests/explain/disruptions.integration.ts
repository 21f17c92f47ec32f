/** Explanations name the restarts, pauses, delays and retries that the history shows. */

import raft from '../../examples/raft-store';
import { History } from '../../src/history/history';
import { createPlugins } from '../../src/scenario/builder/plugins';
import { readYaml } from '../../src/scenario/formats/yaml/read';
import { auditCheck } from '../support/audit-explanation';
import { explained, explainedCheck, explanationOf, unwrap } from '../support/explained-runs';
import { runWith } from '../support/random-plans';
import { pinnedScenarioOf } from '../support/pinned-settings';

test('a paused replacement is not called down, and the node that it replaces is not blamed', () => {
  const text = explanationOf(
    `duration: 8s
cluster: { nodes: 4, later: [n4], ring: { policy: operator, pending: inflate }, replication: { n: 3, r: 2, w: 2 } }
workload: { operations: [{ at: 7s, operation: put, key: k, value: v, coordinator: n1 }] }
faults:
  - { at: 1s, crash: n3 }
  - { at: 2s, start: n4 }
  - { at: 6s, addOwner: { node: n4, replaces: n3 } }
  - { when: ringChanged, from: 6s, pause: n4 }
expect: [{ availability: { atLeast: 99% } }]`,
    'availability',
  );
  expect(text).toContain('n4: the request was still in flight (n4 was paused by step');
  expect(text).toContain('Blocked: n4 is paused, so');
  expect(text).not.toMatch(/(is|are) down/);
});

test('lists what happened between a write and the read that missed it, and nothing earlier', () => {
  const text = explanationOf(
    `duration: 10s
cluster: { nodes: 3, replication: { n: 3, r: 2, w: 2 } }
workload:
  operations:
    - { at: 2s, operation: put, key: k, value: v, coordinator: n1 }
    - { at: 8s, operation: read, key: k, coordinator: n1 }
faults:
  - { id: early, at: 1s, pause: { nodes: n1, for: 100ms } }
  - { id: hold, at: 2s, link: { to: n3, hold: true, for: 1s } }
  - { id: nap, at: 3500ms, pause: { nodes: n2, for: 100ms } }
  - { id: all, at: 4s, crash: { nodes: [n1, n2, n3], restartAfter: 1s, wipe: true } }
expect: [linearizable]`,
    'linearizable',
  );
  const [section] = /Disruptions from.*/.exec(text)!;
  expect(section.replace(/event \d+, /g, '')).toBe(
    'Disruptions from 2 s to 8.002 s: ' +
      'Messages held from all nodes to n3, from 2 s to 3 s (step "hold"). ' +
      'n2 was paused at 3.5 s (step "nap") and resumed at 3.6 s. ' +
      'n1, n2 and n3 crashed at 4 s (step "all") and restarted at 5 s with an empty disk.',
  );
});

test("a violated invariant lists the store's events and the restart between them", () => {
  const firstTermOnly = (nodes: ReadonlyMap<string, { term: number; isLeader: boolean }>) =>
    [...nodes.values()].every(({ term, isLeader }) => term < 2 || !isLeader);
  const store = { ...raft, invariants: { firstTermOnly } };
  const yaml = `duration: 4s
cluster: { nodes: 3, replication: {} }
faults: [{ at: 2s, crash: { nodeOf: elected, restartAfter: 50ms } }]`;
  const plugins = createPlugins({ store });
  const scenario = readYaml('x.yaml', Buffer.from(yaml), [], plugins).scenarioFor('1');
  expect(unwrap(explainedCheck(scenario, '1', 'invariants')[0]!.lines)).toMatch(
    /violated the invariant firstTermOnly.*The invariant is at \S*disruptions\.integration\.ts:\d+, and read term and isLeader\..*recorded elected \(term 1\).*n\d crashed at 2 s .* restarted at 2.05 s/s,
  );
  expect(auditCheck(scenario, '1', 'invariants')).toEqual([]);
});

const LATE_HEARTBEATS = `duration: 120s
cluster: { nodes: 3, membership: { protocol: phi } }
faults:
  - { id: slow, at: 20s, link: { from: n3, latency: { distribution: uniform, min: 1s, max: 60s } } }
  - { at: 40s, crash: n3 }
`;

test('a late detection names the heartbeats that arrived after the crash', () => {
  const yaml = `${LATE_HEARTBEATS}expect: [{ detectionTime: { first: 25s, of: suspicion } }]`;
  expect(explanationOf(yaml, 'detectionTime')).toMatch(
    /n1 suspected n3 at .* later\. n3 still seemed alive, because \d+ messages from n3 to n1 were late \(delayed by step "slow"\)/,
  );
});

test('a failure that is never detected exceeds the declared limit', () => {
  const text = explanationOf(
    `duration: 60s
cluster: { nodes: 2 }
faults: [{ at: 5s, crash: n2 }, { at: 5s, clock: { nodes: n1, drift: -900000ppm } }]
expect: [failedRemoved]`,
    'failedRemoved',
  );
  expect(text).toMatch(/55 s had passed, which exceeds the protocol's declared limit of \d/);
});

test('identical siblings are traced to the retries of one put', () => {
  const text = explanationOf(
    `duration: 20s
cluster: { nodes: 5, replication: { n: 3, r: 2, w: 2, clock: vector } }
workload: { clients: 1, thinkTime: 1s, keys: 1, mix: { put: 50%, read: 50% }, stamp: coordinator, timeout: 200ms, retries: 5 }
faults: [{ at: 10s, link: { messages: [dotReply], latency: 2s, for: 5s } }]
expect: [acknowledgedWritesSurvive]`,
    'acknowledgedWritesSurvive',
  );
  expect(text).toMatch(
    /returned 6 siblings: "\S+" 6 times\. The put of "k1" \(request \d+\) was retried 5 times, and 6 of/,
  );
  expect(text).toContain('for dotReply, from 10 s to 15 s');
});

test("a node's response to a command is explained like the end of an operation", () => {
  const scenario = pinnedScenarioOf(`duration: 9s
cluster: { nodes: 3, preset: production }
workload: { clients: 1, from: 3s, keys: 1, mix: { change: 100% }, thinkTime: 10s }
faults: [{ at: 2s, pause: { nodes: [n2, n3] } }]`);
  const history = new History('messages');
  runWith(scenario, '1', [history]);
  const response = history
    .where({})
    .find((event) => event.kind === 'sent' && event.type === 'answer')!;
  expect(unwrap(explained(scenario, '1', response.id))).toMatch(
    /reported reason was "no quorum".* to n[23], sent at .* was paused by step .*; likewise for n[23]/,
  );
});

test('an unfinished ring change is described although no node is down', () => {
  const text = explanationOf(
    `duration: 8s
cluster: { nodes: 4, later: [n4], replication: {}, ring: { policy: operator, pending: inflate } }
faults:
  - { at: 1s, start: n4 }
  - { at: 1s, link: { messages: [streamKeys], latency: 60s } }
  - { at: 4s, addOwner: { node: n4, by: n1 } }
expect: [{ ringChangesFinish: { within: 1s } }]`,
    'ringChangesFinish',
  );
  expect(text).toMatch(/A ring change had not finished \(.*n4/);
});

describe('with the production preset', () => {
  const yamlOf = (operations: string, faults: string) => `duration: 9s
cluster: { nodes: 3, preset: production }
workload: { operations: [${operations}] }
faults: [${faults}]
expect: [storageKeepsAcknowledged]`;
  const lastResult = (yaml: string) => {
    const scenario = pinnedScenarioOf(yaml);
    const history = new History('messages');
    runWith(scenario, '1', [history]);
    return unwrap(
      explained(scenario, '1', history.where({}).findLast(({ kind }) => kind === 'completed')!.id),
    );
  };

  test('a success is described by what the replicas recorded', () => {
    const text = lastResult(yamlOf('{ at: 3s, operation: put, key: k, value: v }', ''));
    expect(text).toMatch(/executed a put of the key; no node recorded a consensus proposal/);
  });

  test('membership traffic does not count as messages about the key', () => {
    const text = lastResult(
      yamlOf(
        '{ at: 3s, operation: increment, key: k, value: "1", coordinator: n1 }',
        '{ at: 2s, link: { messages: [keyAccepted], latency: 700ms } }, { at: 2s, link: { messages: [greeting], loss: 100% } }',
      ),
    );
    expect(text).not.toMatch(/greeting to n\d was lost/);
  });

  test('a restore is named as the loss of a key, and is not called a wipe', () => {
    const scenario = pinnedScenarioOf(
      yamlOf(
        ['2s', '4s']
          .map((at) => `{ at: ${at}, operation: put, key: k, value: v${at} }`)
          .join(', ') +
          ', { at: 6500ms, operation: increment, key: other, value: "1", coordinator: n1 }',
        '{ at: 3s, backup: n2 }, { at: 4100ms, restore: n2 }',
      ),
    );
    const text = unwrap(explainedCheck(scenario, '1', 'storageKeepsAcknowledged')[0]!.lines);
    expect(text).toContain('from a backup, restored by step "restore at 4100ms"');
    expect(text).toContain('restarted at 4.1 s, after a restore from backup');
    expect(text).not.toMatch(/wiped|empty disk/);
  });
});

test('names the traffic that filled a link', () => {
  const text = explanationOf(
    `duration: 12s
cluster: { nodes: 3, replication: { n: 3, r: 2, w: 2 }, membership: { protocol: phi, distribution: normal, remove: 2s } }
workload: { operations: [{ at: 4s, operation: put, key: k, value: ${'x'.repeat(20_000)}, coordinator: n1 }] }
faults: [{ id: thin, at: 1s, link: { bandwidth: 2000B } }]
expect: [noFalseRemovals]`,
    'noFalseRemovals',
  );
  expect(text).toContain('still in flight (bandwidth limited by step "thin")');
  expect(text).toMatch(/What kept n1's link busy: Between [34].* its time on replicaRequest \(9/);
});

test.each([
  ['cut: true', '{ hash: murmur3, tokens: 4, pending: slot }', 'had not finished'],
  ['loss: 100%', '{ hash: murmur3, tokens: 4, pending: slot }', 'had not finished'],
  ['cut: true', '{ policy: operator }', 'has not reached every node.'],
])('blames only the step that blocked ring messages: %s, ring %s', (fault, ring, start) => {
  const text = explanationOf(
    `duration: 20s
cluster: { nodes: 4, membership: swim, replication: {}, ring: ${ring} }
workload: { clients: 1, ratePerClient: 1/s, to: 12s }
faults:
  - { id: guilty, at: 9s, link: { to: n1, messages: [ringState], ${fault} } }
  - { id: unused, at: 9s, link: { from: n1, messages: [ringForceVeto], cut: true } }
  - { id: unrelated, at: 9s, link: { from: n1, to: n3, messages: [replicaRequest], cut: true } }
  - { at: 10s, removeOwner: { node: n4, by: n2 } }
expect: [ringChangesFinish]`,
    'ringChangesFinish',
  );
  expect(text).toContain(start);
  expect(text).toMatch(/ringState messages to n1 had not arrived \([^)]* by step "guilty"\)/);
  expect(text).not.toMatch(/by step "un/);
});

test('says that a fallback node answered a stale read', () => {
  const text = explanationOf(
    `duration: 30s
cluster: { nodes: 5, membership: swim, replication: { quorum: sloppy, hints: { window: 60s } } }
workload: { clients: 3, ratePerClient: 5/s, keys: 5, mix: { read: 50%, put: 50% } }
faults: [{ at: 10s, partition: { groups: [[n1, n2], [n3, n4, n5]] } }]
expect: [acknowledgedWritesSurvive]`,
    'acknowledgedWritesSurvive',
  );
  expect(text).toContain('n2 answered in place of n4, which n2 suspected or had removed');
  expect(text).toContain('n2 (fallback for n4): received the request');
  expect(text).not.toMatch(/n1 (\(fallback|answered as)/);
});

test.each(['exponential', 'normal, pause: 3s'])(
  'gives the timeout that phi learned: %s',
  (kind) => {
    const text = explanationOf(
      `duration: 110s
cluster: { nodes: 3, membership: { protocol: phi, distribution: ${kind} } }
network: { latency: 2ms }
faults: [{ every: 30s, link: { from: n2, hold: true, for: 14s } }]
expect: [{ falseSuspicions: { atMost: 0 } }]`,
      'falseSuspicions',
    );
    const seconds = (pattern: RegExp) => Number(pattern.exec(text)![1]);
    const silence = seconds(/At ([\d.]+) s/) - seconds(/since ([\d.]+) s/);
    expect(seconds(/learned a timeout of ([\d.]+) s/)).toBeCloseTo(silence, 6);
    expect(text).toMatch(/\(\d+ intervals measured and [12] assumed at the start\)/);
  },
);

test('says that phi assumed the interval of a member that sent only one heartbeat', () => {
  const text = explanationOf(
    `duration: 60s
cluster: { nodes: 3, later: [n3], membership: phi }
faults: [{ at: 10s, start: n3 }, { at: 10500ms, crash: n3 }]
expect: [{ detectionTime: { first: 20s, of: suspicion } }]`,
    'detectionTime',
  );
  expect(text).toContain('so it assumed a mean heartbeat interval of 2 s');
  expect(text).not.toContain('learned');
});
