import type { Reproducer } from '../../../../src/outputs/reproducer';
import { tempDirectoryPerTest } from '../../../support/cli-program';
import { expireAfterFirstSeed } from '../../../support/out-of-time';
import { runCli, runCliCommand } from '../../../support/run-cli';

const a = tempDirectoryPerTest();
const STALE = 'testcases/anomalies/S01-stale-read.fault.yaml';
const QUIET = 'duration: 9s\ncluster: { nodes: 3 }\n';

const search = (...args: string[]) => runCli(a.here, 'search', ...args);

test('a search ends on a file that alone reproduces, explains and shows the failure', async () => {
  const { code, stdout, lines } = await search(STALE, '--seeds', '7..8');
  const [, file = ''] = /^Minimal scenario, saved as (.+):$/m.exec(stdout)!;
  expect(code).toBe(1);
  expect(stdout).toMatch(/had\s+not\s+received\s+the\s+write/);
  const view = `./Application view ${file}`;
  expect(lines.filter((line) => line.includes('View:'))).toEqual([`View: ${view}`]);
  expect((await runCliCommand(a.here, `${view} --no-open`)).stdout).toMatch(/seed\s+7/);
  expect((await runCli(a.here, 'explain', file)).stdout).toMatch(
    /seed\s+7.*The\s+read\s+is\s+stale/s,
  );
});

test('a directory that cannot be written does not hide the answer', async () => {
  a.here.write('shrunk', 'a file');
  const result = await search(STALE, '--seeds', '1', '--json');
  const { failures } = result.json() as { failures: [{ reproducer: Reproducer }] };
  expect(result.code).toBe(1);
  expect(failures[0].reproducer.notes[0]).toMatch(/^Cannot write shrunk/);
  expect(failures[0].reproducer.cause.join(' ')).toMatch(/had\s+not\s+received\s+the\s+write/);
});

test('--fail-fast stops at the first failure, and --no-shrink writes nothing', async () => {
  const { code, lastLine } = await search(STALE, '--fail-fast', '--no-shrink');
  expect([code, a.here.list().includes('shrunk')]).toEqual([1, false]);
  expect(lastLine).toMatch(/^1 of 1 runs failed\. Stopped at the first failure, with 999 seeds/);
});

test.each([
  ['noFalseRemovals', 0],
  ['{ sometimes: { event: removed } }', 3],
])('--max-time ends a search for %s with code %d', async (check, expected) => {
  a.here.write('x.yaml', `${QUIET}expect: [${check}]`);
  expireAfterFirstSeed();
  const { code, lastLine } = await search('x.yaml', '--no-faults', '--max-time', '1s');
  expect(code).toBe(expected);
  expect(lastLine).toContain(
    'Seed 2 did not finish. Stopped at the time limit, with 999 seeds left',
  );
  expect((await search('x.yaml', '--max-time', '5')).stderr).toContain('such as 30s');
});

test('run --quiet names a failed check before an undecided one', async () => {
  a.here.write('x.yaml', `${QUIET}expect: [failedRemoved]\nexpectFailure: [noFalseRemovals]`);
  const { stdout } = await runCli(a.here, 'run', 'x.yaml', '--quiet', '--no-logs');
  expect(stdout).toMatch(/^noFalseRemovals: .*\nfailedRemoved: undecided/);
  const sweep = await runCli(a.here, 'run', 'x.yaml', '--quiet', '--seeds', '2');
  expect(sweep.stdout).toMatch(/^noFalseRemovals .*\nfailedRemoved is undecided/);
});
