/** Generates the inputs of the growth benchmark, at any size. */

const OPERATIONS_PER_SECOND = 60;

interface Job {
  readonly operations: number;
  /** By default, most operations have a key of their own. */
  readonly keys?: number;
  readonly nodes?: number;
  readonly checks?: readonly string[];
}

function workload({ operations, keys = operations }: Job) {
  const end = 3 + Math.ceil(operations / OPERATIONS_PER_SECOND);
  const clients = { clients: 3, ratePerClient: `${OPERATIONS_PER_SECOND / 3}/s`, retries: 0 };
  const mix = { put: '70%', read: '30%' };
  return { end, workload: { ...clients, from: '3s', to: `${end}s`, keys, mix } };
}

/** A scenario that passes. Its duration grows with its operations. */
export function passingScenario(job: Job): string {
  const { end, ...rest } = workload(job);
  return JSON.stringify({
    duration: `${end + 5}s`,
    cluster: { nodes: job.nodes ?? 5, replication: { n: 3, r: 2, w: 2 } },
    network: { latency: '5ms' },
    ...rest,
    expect: job.checks ?? ['acknowledgedWritesSurvive', 'readsWereWritten'],
  });
}

/** A scenario in which a partition after the workload makes a read of one of its keys stale. */
export function failingScenario(job: Job): string {
  const { end, workload: clients } = workload(job);
  const at = (seconds: number) => `${end + seconds}s`;
  const operations = [
    { at: at(1), operation: 'put', key: 'k1', value: 'old', coordinator: 'n1' },
    { at: at(3), operation: 'put', key: 'k1', value: 'new', coordinator: 'n1' },
    { at: at(4), operation: 'read', key: 'k1', coordinator: 'n3' },
  ];
  return JSON.stringify({
    duration: at(7),
    cluster: { nodes: 3, replication: { n: 3, r: 1, w: 1 } },
    network: { latency: '5ms' },
    workload: { ...clients, mix: { put: '100%' }, operations },
    faults: [{ at: at(2), partition: { groups: [['n1', 'n2'], ['n3']], for: '3s' } }],
    expect: ['acknowledgedWritesSurvive'],
  });
}

export function lines(count: number, line: (i: number) => string): string {
  return Array.from({ length: count }, (_, i) => `${line(i)}\n`).join('');
}

/** A scenario with one scripted operation on each line. */
export function scriptedScenario(operations: number): string {
  const put = (i: number) =>
    `    - { at: ${3000 + 10 * i}ms, operation: put, key: k${i}, value: v, id: o${i} }`;
  const head = `duration: ${5000 + 10 * operations}ms\ncluster: { nodes: 5, replication: {} }`;
  return `${head}\nworkload:\n  operations:\n${lines(operations, put)}`;
}

/** A linearizable Jepsen history of one register, in which each read overlaps a write. */
export function history(operations: number): string {
  return lines(
    operations / 2,
    (i) => `{:process 0, :type :invoke, :f :write, :value ${i}}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value ${i}}
{:process 0, :type :ok, :f :write, :value ${i}}`,
  );
}

/** A file for `restore`. */
export function keysAndValues(keys: number): string {
  const entries = Array.from({ length: keys }, (_, i) => [`k${i}`, 'v'.repeat(100)] as const);
  return JSON.stringify(Object.fromEntries(entries));
}

/** A Jest test that applies each kind of matcher to a run of `x.yaml`. */
export const MATCHERS_TEST = `require('ringsim/jest');
const { loadScenario, runScenario } = require('ringsim');
test('matchers', () => {
  const run = runScenario(loadScenario('x.yaml'));
  expect(run).toMeetExpectations();
  expect(run).toHaveJoined();
  expect(run).not.toHaveFalseRemovals();
  expect(run).toHaveEventsInOrder([{ kind: 'started' }, { kind: 'joined' }]);
  expect(run).availability({ atLeast: '99%' });
  expect(run).stabilizes();
  for (const { key } of run.operations.filter(({ operation }) => operation === 'put').slice(-3))
    expect(run).toReplicate(key);
});`;
