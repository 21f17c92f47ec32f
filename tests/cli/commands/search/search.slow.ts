import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCli } from '../../../support/run-cli';
import { tempDirectoryPerTest, type Result, ROOT } from '../../../support/cli-program';
import { withPeriodStatement } from '../../../support/custom-protocol';
import { asWritten } from '../../../support/as-written';

const a = tempDirectoryPerTest();

/** With this loss rate, about half of the seeds cause a false removal. */
const FLAKY = `name: five nodes
duration: 20s
cluster: { nodes: 5, membership: { protocol: heartbeat, fail: 3s, remove: 4s } }
network: { loss: 50% }
expect: [viewsAgree, noFalseRemovals]
`;

function search(...args: string[]): Promise<Result> {
  a.here.write('flaky.yaml', FLAKY);
  return runCli(a.here, 'search', '--no-shrink', ...asWritten(args));
}

interface Found {
  readonly runs: number;
  readonly failures: readonly { readonly runs: number; readonly seed: number }[];
}

/** Worker threads need the bundle, so these tests spawn the CLI. */
describe('with worker threads', () => {
  test('the report does not depend on the number of threads', async () => {
    const alone = await search('flaky.yaml', '--seeds', '30');
    expect(
      a.here.run(
        'search',
        'flaky.yaml',
        '--no-faults',
        '--seeds',
        '30',
        '--jobs',
        '3',
        '--no-shrink',
      ),
    ).toEqual(alone);
  });

  test('the report is the same when many seeds run on a single worker', async () => {
    const args = ['flaky.yaml', '--seeds', '100', '--jobs', '1'];
    const alone = await search(...args);
    expect(a.here.run('search', '--no-shrink', ...asWritten(args))).toEqual(alone);
  });

  test('Ctrl-C saves partial results, and --resume completes the search', () => {
    const { here } = a;
    const once = `const { existsSync, writeFileSync } = require('node:fs');
    if (this.host.self === 1 && !existsSync('interrupted')) {
      writeFileSync('interrupted', '');
      process.kill(process.pid, 'SIGINT');
    }`;
    here.write('mine.js', withPeriodStatement(once));
    here.write('mine.yaml', 'duration: 5s\ncluster: { nodes: 3, membership: beats }\n');
    const args = ['search', 'mine.yaml', '--no-faults', '--seeds', '60', '--protocol', './mine.js'];
    const cut = here.run(...args, '--jobs', '2', '--out', 'found.json');
    expect({ code: cut.code, stderr: cut.stderr }).toEqual({ code: 130, stderr: '' });
    const [, next = ''] =
      /Interrupted with \d+ seeds left\. To resume: (.+)$/.exec(cut.lastLine) ?? [];
    const resumed = here.shell(`${next} --json`);
    expect(resumed).toEqual(here.run(...args, '--json'));
    expect((resumed.json() as Found).runs).toBe(60);
  });
});

test('an infinite loop in a built-in handler stops the search and names the handler', () => {
  const bundle = readFileSync(join(ROOT, 'dist/ringsim.js'), 'utf8');
  // The message shows the shorter limit only if the documented one was 5 s.
  const impatient = bundle.replace('{command:5e3,', '{command:1e3,');
  a.here.write('looping.js', impatient.replace(/function handlePing\(.*?\)\{/, '$&for(;;);'));
  a.here.write('swim.yaml', 'duration: 5s\ncluster: { nodes: 3, membership: swim }\n');
  const run = (...args: string[]) =>
    spawnSync(process.execPath, ['looping.js', ...args], {
      cwd: a.here.path,
      encoding: 'utf8',
      env: { ...process.env, NODE_PATH: join(ROOT, 'node_modules') },
      timeout: 300_000,
      killSignal: 'SIGKILL',
    });
  const { status, stdout } = run(
    'search',
    'swim.yaml',
    '--no-faults',
    '--seeds',
    '7..9',
    '--jobs',
    '1',
  );
  expect(status).toBe(1);
  const [, where = ''] =
    /^crash, .*\(first seed: 7\): .*timed out after 1 s, in (event \d+: n\d received ping from .+)$/m.exec(
      stdout,
    )!;
  expect(stdout).toContain('Stopped after an infinite loop, with 2 seeds left.');
  expect(run('run', 'swim.yaml', '--seed', '7', '--no-logs').stderr).toContain(where);
});
