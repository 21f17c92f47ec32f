/** An unanswered operation is blamed on what happened to its own messages, and not on a nearby fault. */

import { explainEvidence } from '../../../src/explain/checks/check-explainers';
import { formatLine } from '../../../src/explain/render/format-explanation';
import { UnansweredOperations } from '../../../src/explain/operations/unanswered-operations';
import { listsOf, sectionOf } from '../../../src/explain/model/types';
import { explained, explanationOf, unwrap, withReplays } from '../../support/explained-runs';
import { runWith } from '../../support/random-plans';
import { pinnedScenarioOf } from '../../support/pinned-settings';

const PLAIN = 'membership: swim, start: converged, replication: { n: 3, r: 2, w: 2 }';
const PRODUCTION = 'preset: production';
const NODES = 'from: [n1, n2, n3], to: [n1, n2, n3]';

/** Returns the text of the causes and the reason for the example. */
function explain(cluster: string, faults: string, innocent?: Set<string>, network = '') {
  const scenario = pinnedScenarioOf(`duration: 6s
cluster: { nodes: 3, ${cluster} }
network: { ${network} }
workload: { clients: 2, ratePerClient: 4/s, keys: 3, from: 2500ms, to: 4500ms, retries: 0, mix: { put: 100% } }
faults: [${faults}]`);
  const operations = new UnansweredOperations(scenario, { atLeast: 1 });
  operations.finish({ ...runWith(scenario, '1', [operations]), innocent });
  const passes = explainEvidence(scenario, operations.example);
  const found = withReplays(passes, ({ sinks }) => ({
    ...runWith(scenario, '1', sinks),
    innocent,
  }));
  const explanation = [...operations.sections(), ...found!];
  const lines = listsOf(explanation, 'cause').flatMap((section) => section.lines);
  const causes = lines.map((line) => formatLine(line, scenario)).join('\n');
  return { causes, why: sectionOf(explanation, 'headline')!.why };
}

const both = (real: string, decoy: string) =>
  `{ id: real, at: 3s, ${real} }, { id: decoy, at: 3s, ${decoy} }`;

test.each([
  [
    'slow disk',
    PLAIN,
    'disk: { nodes: [n1, n2, n3], slow: 2s }',
    'link: { from: n1, to: n3, cut: true }',
  ],
  [
    'latency',
    PLAIN,
    `link: { ${NODES}, latency: 2s }`,
    'link: { from: n1, messages: [ping], cut: true }',
  ],
  ['overload', PLAIN, `link: { ${NODES}, bandwidth: 50B }`, 'link: { latency: 2ms }'],
  [
    'partition',
    PLAIN,
    'link: { messages: [replicaReply], cut: true }',
    'disk: { nodes: n2, slow: 20ms }',
  ],
  [
    'hold',
    PLAIN,
    'link: { to: [c1, c2], hold: true }',
    'link: { from: [n1, n2], to: n3, cut: true, messages: [ack] }',
  ],
  ['slow disk', PRODUCTION, 'disk: { nodes: [n1, n2], slowSync: 3s }', 'link: { latency: 5ms }'],
])('the record alone finds "%s" with %s, after %s', (name, cluster, real, decoy) => {
  const { causes, why } = explain(cluster, both(real, decoy));
  expect(causes).toMatch(new RegExp(`^${name}: .*step "real"`));
  expect(why).toContain('step "real"');
  expect(causes + why).not.toMatch(/decoy|timeout: /);
});

test.each([
  [PLAIN, `link: { ${NODES}, hold: true }`, 'crash: n3'],
  [PLAIN, `link: { ${NODES}, cut: true }`, 'link: { to: n1, from: [n1, n2, n3], cut: true }'],
  [PLAIN, 'pause: { nodes: [n1, n2] }', 'link: { from: c1, loss: 30% }'],
  [
    PRODUCTION,
    'link: { messages: [keyPromise, keyAccepted, replicaReply], loss: 100% }',
    'pause: n3',
  ],
])('an innocent step is not named with %s, after %s', (cluster, real, decoy) => {
  const { causes, why } = explain(cluster, both(real, decoy), new Set(['decoy']));
  expect([causes, why]).toEqual([
    expect.stringContaining('"real"'),
    expect.stringContaining('"real"'),
  ]);
  expect(causes + why).not.toContain('decoy');
});

test.each([
  ['network.zoneLatency', 'replication: { n: 3 }, zones: 3', 'zoneLatency: 300ms'],
  [
    'network.zoneLatency',
    'replication: { n: 3 }, zones: 3',
    'zoneLatency: { roundTrip: { a: { b: 600ms, c: 620ms }, b: { c: 640ms } } }',
  ],
  ['network loss', PLAIN, 'loss: 60%'],
  ['cluster.cpu', `${PLAIN}, cpu: { perMessage: 200ms }`, ''],
])('without a fault, the reason is %s', (setting, cluster, network) => {
  expect(explain(cluster, '', undefined, network).why).toContain(setting);
});

test('a slight slowdown does not take the blame for the queues of a surge', () => {
  const faults = both('surge: { by: 30, for: 1s }', 'slow: { nodes: [n1, n2, n3], by: 1.1 }');
  const { causes, why } = explain(`${PLAIN}, cpu: { perMessage: 5ms }`, faults, new Set(['decoy']));
  expect(why).toContain('queue (cluster.cpu)');
  expect(causes).toMatch(/^overload: .*followed a step at 3 s: surge/s);
});

test('an operation that never ends is followed to the end of the run', () => {
  const text = explanationOf(
    `duration: 6s
cluster: { nodes: 3, preset: production }
workload: { clients: 1, libraryClients: 1, ratePerClient: 2/s, keys: 3, from: 2500ms }
faults: [{ id: real, at: 3s, link: { from: c1, hold: true } }]
expect: [{ availability: { atLeast: 99% } }]`,
    'availability',
  );
  expect(text).toMatch(
    /It had not ended when the run did\. c1's \w+ to n\d, .*held by step "real"/,
  );
});

test('a replica that crashed before it replied is named, although no message was lost', () => {
  const faults = `{ id: slow, at: 2s, disk: { nodes: [n2, n3], slow: 100ms } },
    { id: real, when: { event: invoked }, from: 3s, after: 50ms, times: 1, crash: [n2, n3] }`;
  const { causes } = explain(PLAIN, faults);
  expect(causes).toMatch(/^no quorum: .*step "real/m);
  expect(causes).not.toMatch(/timeout: |"slow"/);
});

describe('an operation is counted under its own fate', () => {
  const causesOf = (duration: string, workload: string, faults: string) => {
    const scenario = pinnedScenarioOf(`duration: ${duration}
realistic: true
cluster: { nodes: 3, preset: production }
workload: { clients: 3, retries: 0, ${workload} }
faults: [${faults}]`);
    const operations = new UnansweredOperations(scenario, { atLeast: 1 });
    operations.finish(runWith(scenario, '1', [operations]));
    const lines = listsOf(operations.sections(), 'cause').flatMap((section) => section.lines);
    return { scenario, text: lines.map((line) => formatLine(line, scenario)).join('\n') };
  };

  test('a node that drains has refused it', () => {
    const { scenario, text } = causesOf(
      '7500ms',
      'ratePerClient: 10/s, keys: 10, mix: { read: 100% }, from: 3s',
      `{ at: 6s, crash: [n1, n2] }, { id: term, at: 7s, stop: n3 }, { at: 7100ms, start: [n1, n2] }`,
    );
    expect(text).not.toContain('timed out');
    const [, id] = /^shutdown: .*\(n3; step "term"\)\. The first: --event (\d+)/m.exec(text)!;
    expect(unwrap(explained(scenario, '1', Number(id)))).toMatch(
      /arrived at 7\.\d+ s, but n3 was shutting down \(step "term"\)/,
    );
  });

  test('a coordinator that rebuilds its data is not a dead node', () => {
    const { text } = causesOf(
      '8s',
      'ratePerClient: 10/s, keys: 20, from: 4500ms',
      '{ at: 3s, crash: { nodes: n1, wipe: true, restartAfter: 1s } }, { at: 4s, link: { messages: [streamKeys], cut: true } }, { id: real, at: 6s, stop: n3 }',
    );
    expect(text).toMatch(/^no quorum: .*\(n1 and n3; .*step "real"/);
    expect(text).not.toMatch(/^(dead node|failover|timeout)/m);
  });
});

test.each([
  ['link: { to: [n1, n2, n3], from: [c1, c2], hold: true }', PLAIN, '\\(held by step "real"'],
  [
    'slow: { nodes: [n1, n2, n3], by: 5000 }',
    `${PLAIN}, cpu: { perMessage: 1ms }`,
    "in n\\d's queue",
  ],
])(
  'a wait that outlasts its operation is not given as complete, after %s',
  (real, cluster, where) => {
    const { why } = explain(cluster, `{ id: real, at: 3s, ${real} }`);
    expect(why).toMatch(new RegExp(`was still waiting after [\\d.]+ m?s ${where}`));
  },
);
