import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { codeBlocksOf, missingExcerpts, transcriptsOf } from '../support/documents';
import { runCliCommand } from '../support/run-cli';

const a = tempDirectoryPerTest();

test("the README's rate limiter fails, shrinks and is explained as shown", async () => {
  symlinkSync(join(ROOT, 'examples'), a.here.at('examples'));
  const [, example] = codeBlocksOf('README.md').filter(({ info }) => info === 'console');
  const transcripts = transcriptsOf(example!.content);
  const printed: string[] = [];
  for (const { command, output } of transcripts) {
    const { stdout } = await runCliCommand(a.here, command);
    expect(missingExcerpts(output, stdout)).toEqual([]);
    printed.push(stdout);
  }
  expect(printed[0]).toContain(`Shrink: ${transcripts[1]!.command}\n`);
}, 180_000);
