import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { codeBlocksOf, missingExcerpts, transcriptsOf } from '../support/documents';
import { runCli, runCliCommand } from '../support/run-cli';

const a = tempDirectoryPerTest();

test("the README shows the real report of the first guide's election", async () => {
  const blocks = codeBlocksOf('README.md');
  const guide = codeBlocksOf('docs/guides/write-a-protocol.md');
  a.here.write('election.js', blocks.find(({ file }) => file === 'election.js')!.content);
  a.here.write('election.yaml', guide.find(({ file }) => file === 'election.yaml')!.content);
  const [transcript] = transcriptsOf(blocks.findLast(({ info }) => info === 'console')!.content);
  const { code, stdout } = await runCliCommand(a.here, transcript!.command);
  expect([code, missingExcerpts(transcript!.output, stdout)]).toEqual([1, []]);
}, 180_000);

test('the example rate limiter fails by a crash between INCR and EXPIRE', async () => {
  symlinkSync(join(ROOT, 'examples'), a.here.at('examples'));
  const file = 'examples/apps/rate-limit/bug.yaml';
  const { stdout } = await runCli(a.here, 'search', file, '--faults', '--fail-fast');
  expect(stdout).toMatch(/^Minimal scenario.*^! [^\n]*before (the reply to INCR|[^\n]*EXPIRE)/ms);
}, 180_000);
