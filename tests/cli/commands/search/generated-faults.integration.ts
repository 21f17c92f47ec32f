import { VERSION } from '../../../../src/common/bundle';
import type { Coverage } from '../../../../src/search/coverage/coverage';
import { tempDirectoryPerTest } from '../../../support/cli-program';
import { withPeriodStatement } from '../../../support/custom-protocol';
import { runCli, runCliCommand } from '../../../support/run-cli';
import { asWritten } from '../../../support/as-written';

const a = tempDirectoryPerTest();

const SMALL =
  'duration: 20s\nnetwork: { latency: 50ms }\ncluster: { nodes: 4, membership: swim }\n';

test('a protocol that detects no failures fails, and the printed commands work', async () => {
  const { here } = a;
  // Without its timeouts, the example protocol never suspects or removes a node.
  here.write('never.js', withPeriodStatement('this.others[Symbol.iterator] = () => [].values();'));
  here.write('never.yaml', SMALL.replace('swim', 'beats'));
  const { code, stdout } = await runCli(
    here,
    ...'search never.yaml --protocol ./never.js --faults --seeds 4 --no-shrink'.split(' '),
  );
  expect(code).toBe(1);
  const [, reason = ''] = /^viewsAgree, in .*\d\): (n\d's view still includes n\d.*)$/m.exec(
    stdout,
  )!;
  const follow = (label: string, more = '') =>
    runCliCommand(here, new RegExp(`^ {2}${label}: (.+)$`, 'm').exec(stdout)![1]! + more);

  const replayed = await follow('Replay');
  expect(replayed.code).toBe(1);
  expect(replayed.stdout).toContain(`viewsAgree: failed: ${reason}`);
  expect(replayed.lastLine).toContain(' --faults ');
  expect((await follow('Explain')).stdout).toContain('generated permanent');
  expect(await follow('View', ' --no-open')).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/^The fault generator /) as string,
  });
  expect(here.read('never.run.html')).toContain('generated permanent');
  expect((await follow('Shrink')).stdout).toMatch(/Done: reduced .* to 1 step,/);
});

test('the report names undecided checks, skipped checks and what was never reached', async () => {
  a.here.write(
    'two.yaml',
    `${SMALL.replace('nodes: 4', 'nodes: 1')}expect: [failedRemoved, noFalseRemovals]`,
  );
  const args = ['search', 'two.yaml', '--faults', '--seeds', '1..12'];
  const { code, stdout } = await runCli(a.here, ...args);
  expect(code).toBe(3);
  const [, replay = ''] =
    /^failedRemoved undecided, in \d+ of 12 runs .*\(first seed: \d+\): no failures to check\n {2}Replay: (.+)$/m.exec(
      stdout,
    )!;
  expect((await runCliCommand(a.here, replay)).code).toBe(3);
  expect(stdout).toContain(
    'Undecided on the scenario as written: failedRemoved, noFalseRemovals\n',
  );
  const few = await runCli(a.here, ...args.slice(0, -1), '1');
  expect(few.stdout).toMatch(
    /^Not injected, because they took effect in none [^:]*:[^:]*duplicate/m,
  );
  const { coverage } = (await runCli(a.here, ...args.slice(0, -1), '1', '--json')).json() as {
    coverage: Coverage;
  };
  expect(coverage.events).toContainEqual({ kind: 'suspected', runs: 0 });
  expect(coverage.events).not.toContainEqual({ kind: 'groupStarted', runs: 0 });
});

test('--fault-kinds selects the faults, also when the search is saved and replayed', async () => {
  a.here.write('small.yaml', SMALL);
  const flags = ['--seeds', '3', '--fault-kinds', 'pause, loss', '--out', 'named.json'];
  const verdict = /Faults: loss, pause\. Rerun: .* --fault-kinds loss,pause$/;
  expect((await runCli(a.here, 'search', 'small.yaml', ...flags)).lastLine).toMatch(verdict);
  expect((await runCli(a.here, 'search', '--merge', 'named.json')).lastLine).toMatch(verdict);
});

test('a search that injects nothing is undecided', async () => {
  a.here.write('small.yaml', SMALL);
  const { code, lastLine } = await runCli(
    a.here,
    'search',
    'small.yaml',
    '--seeds',
    '2',
    '--fault-kinds',
    'load',
  );
  expect([code, lastLine]).toEqual([3, expect.stringContaining('it injected no fault')]);
});

test.each([
  [VERSION, 0],
  ['0.10.0', 2],
])('resuming a search of %s with this generator exits with %i', async (ringsim, code) => {
  a.here.write('small.yaml', SMALL);
  await runCli(a.here, ...'search small.yaml --faults --seeds 1 --out old.json'.split(' '));
  const saved = JSON.parse(a.here.read('old.json')) as { search: object };
  const seeds = { first: 1, last: 2 };
  const search = { ...saved.search, ringsim, seeds };
  a.here.write('old.json', JSON.stringify({ ...saved, version: 5, search, part: seeds }));
  expect((await runCli(a.here, 'search', '--resume', 'old.json')).code).toBe(code);
  const merged = await runCli(a.here, 'search', '--merge', 'old.json', '--json');
  expect(merged.json()).toMatchObject({ runs: code === 0 ? 2 : 1 });
});

describe('a result file of format version 1', () => {
  /** Writes the file that version 0.2 would have saved after two of four seeds. */
  async function saveOld(...flags: string[]): Promise<void> {
    a.here.write('small.yaml', SMALL);
    await runCli(
      a.here,
      'search',
      'small.yaml',
      '--seeds',
      '4',
      '--shard',
      '2/2',
      '--out',
      'new.json',
      ...asWritten(flags),
    );
    const { format, search } = JSON.parse(a.here.read('new.json')) as {
      format: string;
      search: object;
    };
    const failures = [{ check: 'viewsAgree', reason: "…'s view lack …", runs: 1, seed: 1 }];
    const old = {
      format,
      version: 1,
      search: { ...search, ringsim: '0.2.0', generator: undefined },
      part: { first: 1, last: 2 },
      found: { runs: 1, unknown: 0, failures, goals: [] },
    };
    a.here.write('old.json', JSON.stringify(old));
    a.here.write(
      'same-release.json',
      JSON.stringify({ ...old, search: { ...search, generator: undefined } }),
    );
  }

  test('resumes without generated faults, but not from a release with other defaults', async () => {
    await saveOld();
    const refused = await runCli(a.here, 'search', '--resume', 'old.json');
    expect(refused.stderr).toContain('a different version of ringsim (0.2.0)');
    const resumed = await runCli(a.here, 'search', '--resume', 'same-release.json', '--json');
    expect(resumed.json()).toMatchObject({ runs: 2, passed: 1 });
  });

  test('opens, but never mixes with the seeds of the current generator', async () => {
    await saveOld('--faults');
    const { stdout } = await runCli(a.here, 'search', '--merge', 'old.json');
    expect(stdout).toContain('viewsAgree, in 1 of 1 runs');
    expect(stdout).toContain('cannot be replayed');
    expect(stdout).not.toContain('Replay:');
    const resumed = await runCli(a.here, 'search', '--resume', 'old.json');
    expect([resumed.code, resumed.stderr]).toEqual([
      2,
      expect.stringContaining('different fault generator'),
    ]);
    const merged = await runCli(a.here, 'search', '--merge', 'same-release.json', 'new.json');
    expect([merged.code, merged.stderr]).toEqual([2, expect.stringContaining('different search')]);
  });
});

test.each([
  [
    'run testcases/read.conf --faults',
    '--faults: this flag can be used only with a .yaml scenario',
  ],
  ['run testcases/loss.yaml --fault-kinds crashes', 'unknown fault kind "crashes"'],
  ['view --beyond', '--beyond: this flag cannot be used with the scenario editor'],
  [
    'run testcases/loss.yaml --faults --seeds 1..2',
    '--faults: this flag cannot be used with --seeds',
  ],
])('%s is rejected', async (command, why) => {
  const { code, stderr } = await runCli(a.here, ...command.split(' '));
  expect([code, stderr]).toEqual([2, expect.stringContaining(why)]);
});
