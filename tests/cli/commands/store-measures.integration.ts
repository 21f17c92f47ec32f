import { readFileSync } from 'node:fs';
import { loadScenario, runScenario } from '../../../src/index';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';

const a = tempDirectoryPerTest();
const OUTAGE = `duration: 12s
cluster: { nodes: 3, coordinator: client, replication: { n: 3, r: 1, w: 3 } }
workload:
  clients: 2
  ratePerClient: 10/s
  operations: [{ at: 5s, operation: put, key: '=1+1', value: 'a;"b"' }]
faults: [{ at: 7s, crash: n3 }]`;
const read = (name: string) => readFileSync(a.here.at(name), 'utf8');
const linesOf = (name: string) => read(name).trimEnd().split('\r\n');
const runOf = (seed: string) => runScenario(loadScenario(a.here.at('s.yaml')), { seed });

beforeEach(() => {
  a.here.write('s.yaml', OUTAGE);
});

test('run has the measures and the operations of the library', async () => {
  const { stdout } = await runCli(a.here, 'run', 's.yaml', '--json', '--operations-csv', 'o.csv');
  const { measures, operations } = runOf('1');
  expect(JSON.parse(stdout)).toHaveProperty('measures.keyValue', measures.keyValue);
  const rows = operations
    .filter(({ client }) => client !== undefined)
    .map((each) => {
      const {
        id,
        client,
        operation,
        key,
        value,
        coordinator,
        outcome,
        reason,
        invokedAt,
        completedAt,
      } = each;
      const times = [invokedAt / 1000, completedAt && (completedAt - invokedAt) / 1000];
      return [
        `"${id}"`,
        client,
        operation,
        key,
        value,
        coordinator,
        outcome,
        reason,
        ...times,
      ].join();
    });
  expect(linesOf('o.csv')).toEqual([
    'id,client,operation,key,value,coordinator,outcome,reason,start (s),latency (s)',
    ...rows,
    expect.stringContaining(`,,put,'=1+1,"a;""b""",`),
  ]);
});

test('the summary shows timeouts and missing replicas, but not in a course run', async () => {
  const { stdout } = await runCli(a.here, 'run', 's.yaml');
  expect(stdout).toMatch(/^ {2}during .* 2\.7 s +from 7 s on/m);
  expect(stdout).toMatch(
    /^replication +up to (\d+) keys under-replicated for 5 s, \1 at the end$/m,
  );
  a.here.write('calm.yaml', OUTAGE.replace(/faults.*/, ''));
  const calm = await runCli(a.here, 'run', 'calm.yaml');
  expect(calm.stdout).toMatch(/^latency \(all\) reads p50 2 ms, p99 2 ms; writes .* p99 2 ms$/m);
  const course = await runCli(a.here, 'run', 'testcases/create.conf');
  expect(course.stdout).toContain('ops answered');
  expect(course.stdout).not.toMatch(/^(latency|stale reads|balance) /m);
});

test('compare writes each run', async () => {
  const measures = 'under-replicated time,latency p99 of successes,write latency p99';
  const flags = '--vary cluster.replication.w=2,3 --seeds 4..5 --jobs 1 --runs-csv r.csv';
  await runCli(a.here, 'compare', 's.yaml', ...flags.split(' '), '--measures', measures);
  expect(linesOf('r.csv')).toEqual([
    'cluster.replication.w,seed,result,unmet,under-replicated time (s),latency p99 of successes (s),write latency p99 (s)',
    '2,4,,,5,0.002,0.002',
    '2,5,,,5,0.002,0.002',
    '3,4,,,5,0.002,2.7',
    '3,5,,,5,0.002,2.7',
  ]);
});

test.each([
  ['run s.yaml --operations-csv o.csv --seeds 2', /--seeds; use it with a single run/],
  ['run s.yaml --operations-csv o --events o', /also used for another output/],
  ['run s.yaml --operations-csv s.yaml', /--operations-csv s.yaml/],
  ['compare s.yaml --vary duration=9s --runs-csv o --svg o', /also the file of --svg/],
])('rejects %s', async (command, message) => {
  const { code, stderr } = await runCli(a.here, ...command.split(' '));
  expect(stderr).toMatch(message);
  expect([code, read('s.yaml')]).toEqual([2, OUTAGE]);
});

test('a table of R and W fits 80 columns, and the runs have the units of the table', async () => {
  const vary = '--vary cluster.replication.r=1 --vary cluster.replication.w=2';
  const command = `compare s.yaml ${vary} --seeds 1 --runs-csv r.csv --measures`.split(' ');
  const { lines } = await runCli(a.here, ...command, 'stale reads,messages of gossip');
  expect(lines[1]).toMatch(/^measure +r +w +median +95% interval$/);
  expect(linesOf('r.csv')[0]).toContain('messages of gossip (per node per second)');
});
