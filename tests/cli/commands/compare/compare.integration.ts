import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCli, runCliCommand } from '../../../support/run-cli';
import { tempDirectoryPerTest, ROOT } from '../../../support/cli-program';
import { missingExcerpts } from '../../../support/documents';

const a = tempDirectoryPerTest();

/** One of five nodes crashes. */
const SCENARIO = `name: five nodes
duration: 50s
cluster: { nodes: 5, membership: heartbeat }
faults: [{ at: 10s..11s, crash: n3 }]
expect: [failedRemoved, noFalseRemovals]
`;

test('worker threads report an invalid scenario with the same error as the main thread', async () => {
  // About half of the seeds pick a `remove` that is shorter than `fail`.
  const membership = '{ fail: 5s..19s, remove: 6s..20s }';
  a.here.write('some.yaml', SCENARIO.replace('heartbeat', membership));
  const args = ['some.yaml', '--vary', 'network.loss=1%,2%', '--seeds', '10'];
  const alone = await runCli(a.here, 'compare', ...args);
  const threads = a.here.run('compare', ...args, '--jobs', '2');
  expect(threads).toEqual(alone);
  expect(alone.code).toBe(2);
  expect(alone.stderr).toMatch(/^some\.yaml:3:\d+: cluster\.membership\.remove: [^\n]+\n$/);
});

test('the compare example in the docs matches the real output', async () => {
  const text = readFileSync(join(ROOT, 'docs', 'reference', 'cli.md'), 'utf8');
  const [, command = '', shown = ''] =
    /^\$ (\.\/Application compare .*)\n((?:(?!```).+\n)+)/m.exec(text) ?? [];
  expect(shown).toMatch(/\w/);
  expect(missingExcerpts(shown, (await runCliCommand(a.here, command)).stdout)).toEqual([]);
});
