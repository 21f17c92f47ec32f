import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { codeBlocksOf } from '../support/documents';
import { runCli, runCliCommand } from '../support/run-cli';

const a = tempDirectoryPerTest();

test("the README's search finds a bug in Chord", async () => {
  symlinkSync(join(ROOT, 'examples'), a.here.at('examples'));
  const { content } = codeBlocksOf('README.md').find((block) => block.content.includes('chord'))!;
  const { code, stdout } = await runCliCommand(a.here, content.trim());
  expect([code, stdout]).toEqual([1, expect.stringMatching(/violated.*scenario, saved as/s)]);
}, 180_000);

test('the example rate limiter fails by a crash between INCR and EXPIRE', async () => {
  symlinkSync(join(ROOT, 'examples'), a.here.at('examples'));
  const file = 'examples/apps/rate-limit/bug.yaml';
  const { stdout } = await runCli(a.here, 'search', file, '--faults', '--fail-fast');
  expect(stdout).toMatch(/^Minimal scenario.*^! [^\n]*before (the reply to INCR|[^\n]*EXPIRE)/ms);
}, 180_000);
