import { type EventKind, runScenario, type Scenario } from '../../../src/index';
import { explained } from '../../support/explained-runs';
import { scenarioOf } from '../../support/yaml-files';
import { clusterInTicks } from '../../support/cluster-in-ticks';

type Steps = Scenario['faults'];
type Operations = Extract<Scenario['workload'], { operations: unknown }>['operations'];

/** Three nodes that replicate every key. R and W default to 1. */
function storeOf(operations: Operations, faults: Steps = [], quorum = 1): Scenario {
  return clusterInTicks({
    nodes: 3,
    durationTicks: 150,
    faults,
    store: { replicas: 3, readQuorum: quorum, writeQuorum: quorum },
    workload: { announcements: [], operations },
  });
}

const write = { id: 'w', at: 50, operation: 'create', key: 'k', value: 'old', coordinator: 1 };
const OLD = write as Operations[number];
const NEW: Operations[number] = { ...OLD, id: 'n', at: 65, operation: 'update', value: 'new' };
const READ: Operations[number] = {
  id: 'r',
  at: 80,
  operation: 'read',
  key: 'k',
  value: '',
  coordinator: 2,
};

/** Explains the last event of a kind. */
function textOf(scenario: Scenario, kind: EventKind = 'completed'): string {
  const { events } = runScenario(scenario, { seed: '1' });
  const { id } = [...events].findLast((event) => event.kind === kind)!;
  return explained(scenario, '1', id)
    .join('\n')
    .replace(/\n +(?=\S)/g, ' ');
}

describe('a failed operation gives the reason', () => {
  test('the key does not exist', () => {
    const missing = storeOf([{ ...NEW, key: 'other' }]);
    expect(textOf(missing)).toContain('All 3 replicas rejected it (key not found).');
  });

  test('the key already exists', () => {
    const twice = storeOf([OLD, { ...OLD, id: 'again', at: 70 }]);
    expect(textOf(twice)).toContain('All 3 replicas rejected it (key already exists).');
  });

  test('every disk is full', () => {
    const full = storeOf([OLD], [{ id: 'full', at: 40, disk: { nodes: [1, 2, 3] }, full: true }]);
    const text = textOf(full);
    expect(text).toContain('All 3 replicas rejected it (disk full).');
    expect(text).toContain('disk on n1, n2 and n3 is full, since tick 40');
    expect(text).toContain('step "full"');
  });

  test('a read finds no value', () => {
    expect(textOf(storeOf([READ]))).toMatch(/n\d replied, and the key was not found\./);
  });
});

describe('a stale read', () => {
  const split: Steps = [
    { id: 'split', at: 60, partition: [{ nodes: [1] }, { nodes: [2, 3] }], for: 10 },
  ];

  test('names the missed write, the replicas that applied it and why the others did not', () => {
    const text = textOf(storeOf([OLD, NEW, READ], split));
    expect(text).toMatch(
      /At tick 8\d \(event \d+\), n2's read of "k" \(request 3\) returned "old"/,
    );
    expect(text).toMatch(
      /it missed n1's update of "k" \(request 2\) with value "new", which was acknowledged at tick 6\d/,
    );
    expect(text).toMatch(
      /Write path of the newer update:.* n1: received the request at tick 66 and applied it/,
    );
    expect(text).toContain('n2: the request was blocked at tick 65 (link cut by step "split")');
    expect(text).toMatch(
      /n[23] had not received the write: the request was blocked at tick 65 \(link cut by step "split"\)\./,
    );
    expect(text).toMatch(/^60 +CUT +CUT/m);
  });

  test('explains how a replica lost the write after applying it', () => {
    const cut: Steps = [{ id: 'split', at: 60, partition: [{ nodes: [1] }, { nodes: [2, 3] }] }];
    const wipe = { id: 'wipe', at: 70, crash: { nodes: [1] }, restartAfter: 2, wipe: true };
    const text = textOf(storeOf([OLD, NEW, { ...READ, coordinator: 1 }], [...cut, wipe]));
    expect(text).toMatch(/n1 had stored it, but restarted at tick 72 .* wiped by step "wipe"/);
  });

  test('is not reported if the read returned the latest value', () => {
    expect(textOf(storeOf([OLD, READ]))).toMatch(
      /returned "old"\. The quorum of 1 was met by n\d\./,
    );
  });
});

describe('a read from a quorum whose first requests are lost', () => {
  const readAfter = (faults: string) =>
    textOf(
      scenarioOf(`duration: 10s
cluster: { nodes: 3, preset: production, replication: { atomic: false } }
network: { latency: 2ms }
faults: [${faults}]
workload:
  operations:
    - { at: 5s, operation: put, key: k, value: v, coordinator: n1 }
    - { at: 8100ms, operation: read, key: k, coordinator: n1 }`),
    );
  const lossTo = (nodes: string) =>
    `{ at: 8s, link: { from: n1, to: ${nodes}, messages: [replicaRequest], loss: 100%, for: 300ms } }`;

  test('counts the replica that is asked later', () => {
    expect(readAfter(lossTo('n2'))).toContain(
      'returned "v". The quorum of 2 was met by n1 and n3.',
    );
  });

  test('shows the copy that was answered', () => {
    const text = readAfter(`${lossTo('[n2, n3]')}, { at: 8500ms, stop: n3 }`);
    expect(text).toContain('returned "v". The quorum of 2 was met by n1 and n2.');
    expect(text.match(/n2: [a-z ]+/g)).toEqual(['n2: received the request at ']);
  });
});
