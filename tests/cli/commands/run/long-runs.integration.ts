import { spawnSync } from 'node:child_process';
import * as heapLimit from '../../../../src/watchdog/heap-limit';
import { APPLICATION, ENVIRONMENT, tempDirectoryPerTest } from '../../../support/cli-program';
import { runCli } from '../../../support/run-cli';

const a = tempDirectoryPerTest();

const LONG = 'duration: 15min\ncluster: { nodes: 60 }\n';

afterEach(() => jest.restoreAllMocks());

function runWithHeap(megabytes: number, yaml: string) {
  a.here.write('x.yaml', yaml);
  const args = [`--max-old-space-size=${megabytes}`, APPLICATION, 'run', 'x.yaml', '--no-logs'];
  return spawnSync(process.execPath, args, {
    cwd: a.here.path,
    env: ENVIRONMENT,
    encoding: 'utf8',
  });
}

test('without a terminal, a long run says once how long it will take', async () => {
  a.here.write('x.yaml', LONG);
  // Each look at the clock finds that another half minute has passed.
  let seconds = 0;
  jest.spyOn(process, 'uptime').mockImplementation(() => (seconds += 30));
  const { stderr } = await runCli(a.here, 'run', 'x.yaml', '--no-logs');
  expect(stderr).toMatch(/^note: this run will take about \d+ (s|min) more\n$/);
});

test('keys that cannot fit in the heap are refused before the run', () => {
  const { status, stderr } = runWithHeap(
    500,
    'duration: 9s\ncluster: { nodes: 3, replication: {} }\nworkload: { clients: 1, thinkTime: 1s, keys: { count: 1000000, preload: true } }',
  );
  expect(status).toBe(2);
  expect(stderr).toMatch(/1000000 workload keys need about .* use fewer, or set NODE_OPTIONS/s);
});

test('a run that fills the heap says so once, and names what to reduce', async () => {
  a.here.write('x.yaml', LONG);
  jest.spyOn(heapLimit, 'isHeapFull').mockReturnValue(true);
  const { code, stderr } = await runCli(a.here, 'run', 'x.yaml', '--no-logs');
  expect(code).toBe(0);
  expect(stderr).toMatch(
    /^warning: the heap is almost full at [\d.]+ s of 900 s; .* fewer than 60 nodes .*\n$/,
  );
});
