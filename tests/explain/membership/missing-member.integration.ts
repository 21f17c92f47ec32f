/** Explanations of why a live node is missing from another node's view. */

import { explainedCheck, explanationOf } from '../../support/explained-runs';
import { scenarioOf } from '../../support/yaml-files';

function textOf(cluster: string, faults: string, duration = '3min'): string {
  const file = `duration: ${duration}\ncluster: ${cluster}\nfaults: [${faults}]\nexpect: [viewsAgree]\n`;
  const { lines } = explainedCheck(scenarioOf(file), '1', 'viewsAgree')[0]!;
  return lines
    .slice(lines.indexOf('') + 1)
    .join('\n')
    .replace(/\n +(?=\S)/g, ' ');
}

test('the member restarted with an incarnation that was already removed', () => {
  const text = textOf(
    '{ nodes: 3, membership: { protocol: heartbeat, incarnations: forgotten } }',
    '{ id: down, at: 30s, crash: { nodes: n3, restartAfter: 60s } }',
  );
  expect(text).toMatch(
    /^At 90 s \(event \d+, step "down restart"\), n3 restarted \(boot 2\)\. When the run ended at 180 s, n3 was missing from n1's view\. n1 heard from n3 but did not add it\. n1 had removed n3 \(incarnation 0\) at 51 s .* A member can rejoin only with a higher incarnation\./,
  );
  expect(text).toMatch(/n3 to n1: \d+ sent, all arrived\./);
  expect(text).toMatch(/^51 s +-3/m);
});

test.each(['swim', 'lifeguard'])(
  '%s without heal: the two sides never reconnect after a partition',
  (name) => {
    const text = textOf(
      `{ nodes: 4, membership: { protocol: ${name}, heal: false } }`,
      '{ id: split, at: 20s, partition: { groups: [[n1, n2], [n3, n4]], for: 80s } }',
    );
    expect(text).toMatch(
      /^At [\d.]+ s \(event \d+\), n1 removed n3\. .* n3 was missing from n1's view/,
    );
    expect(text).toMatch(
      /In their last attempts, until [23]\d\.\d+ s, .* blocked \(link cut by step "split"\).*heal: false/,
    );
    expect(text).toMatch(/The removal: No refutation reached n1 /);
    expect(text).toMatch(/Use --event \d+ to explain the removal\./);
  },
);

test('the member is still partitioned, or cannot learn of its removal', () => {
  const cut = (link: string) =>
    textOf(
      '{ nodes: 3, membership: lifeguard }',
      `{ id: cut, at: 30s, link: { ${link}, cut: true } }`,
      '20min',
    );
  expect(cut('from: n3')).toMatch(/from n3 to n1 were blocked \(link cut by step "cut"\)/);
  expect(cut('to: n3')).toMatch(/from n1 to n3 were blocked \(link cut by step "cut"\)/);
});

test("the member's only introducer is down", () => {
  const text = textOf(
    '{ nodes: 4, later: [n4], membership: { protocol: swim, introducers: [n1] } }',
    '{ at: 30s, crash: n1 }, { at: 60s, start: n4 }',
  );
  expect(text).toMatch(
    /^At 60 s .*, n4 started\. .* n2 and n4 did not try to contact each other\. n2 has not had n4 in its view since it started at .* n4 has not had n2 in its view since it started at 60 s\. A node contacts only/,
  );
  expect(text).toMatch(/n4 to any node: \d+ sent, all dropped \(n1 crashed, step "crash/);
});

test.each([
  ['n1', 'n2'],
  ['n2', 'n1'],
])('the only introducer, %s, restarts after %s gave it up', (seed, peer) => {
  const text = textOf(
    `{ nodes: 2, membership: { protocol: lifeguard, preset: memberlist, introducers: [${seed}] } }`,
    `{ at: 20s, crash: { nodes: ${seed}, restartAfter: 60s } }`,
  );
  expect(text).toMatch(
    new RegExp(`${seed} is the only introducer.* ${peer} had removed ${seed} .*heal: false`),
  );
});

test.each(['heartbeat', 'swim'])(
  'a replica lacks a key because it never joined with %s',
  (name) => {
    const yaml = `duration: 60s
cluster: { nodes: 4, later: [n4], membership: { protocol: ${name}, introducers: [n1] }, replication: { n: 3 } }
faults:
  - { at: 12s, crash: n1 }
  - { at: 13s, start: n4 }
  - { at: 20s, addOwner: { node: n4, replaces: n1 } }
workload: { operations: [{ at: 7s, operation: put, key: k, value: A, coordinator: n1 }] }
expect: [{ replicated: { within: 10s } }]`;
    expect(explanationOf(yaml, 'replicated')).toMatch(
      /n4 started\. It never joined the cluster\. It asked its introducer n1, but \d+ messages from n4 to n1 were dropped \(n1 crashed/,
    );
  },
);
