import { runCli, runCliCommand } from '../support/run-cli';
import { tempDirectoryPerTest } from '../support/cli-program';
import { codeBlocksOf, readDocument } from '../support/documents';

const FAULTS = codeBlocksOf('docs/guides/faults.md');

const a = tempDirectoryPerTest();

/** Runs the command in the faults guide that uses the given flag. */
async function runExampleWith(flag: string): Promise<void> {
  const block = FAULTS.find(({ info, content }) => info === 'sh' && content.includes(flag))!;
  await runCliCommand(a.here, block.content.trim());
}

test('the sample event in the faults guide is in the saved run', async () => {
  await runExampleWith('--save');
  const event = FAULTS.find(({ info }) => info === 'json')!.content;
  expect(a.here.read('saved', 'events.ndjson')).toContain(event);
});

test('the diagram in the faults guide is up to date (run make docs)', async () => {
  await runExampleWith('--svg');
  expect(readDocument('docs/stale-read.svg')).toBe(a.here.read('stale-read.svg'));
});

test('the sample lines in the course guide are from real logs', async () => {
  const sample = codeBlocksOf('docs/guides/course.md').find(({ info }) => info === 'text')!;
  const shown = sample.content.split('\n').filter((line) => line !== '');
  await runCli(a.here, 'testcases/singlefailure.conf', 'testcases/read.conf', '--out', 'logs');
  const logs = ['singlefailure', 'read'].map((name) => a.here.read(`logs/${name}/dbg.log`));
  const lines = logs.flatMap((log) => log.split('\n'));
  expect(shown.length).toBeGreaterThan(3);
  expect(shown.filter((line) => !lines.includes(line))).toEqual([]);
});
