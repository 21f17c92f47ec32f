import { tempDirectoryPerTest } from '../support/cli-program';
import { codeBlocksOf, missingExcerpts, transcriptsOf } from '../support/documents';
import { runCliCommand } from '../support/run-cli';

const a = tempDirectoryPerTest();
const BLOCKS = codeBlocksOf('README.md');

test.each(transcriptsOf(BLOCKS.findLast(({ info }) => info === 'console')!.content))(
  'the README shows the real output of $command',
  async ({ command, output }) => {
    const { file, content } = BLOCKS.find(({ info }) => info === 'yaml')!;
    a.here.write(file!, content);
    const { stdout } = await runCliCommand(a.here, command);
    expect(output).toMatch(/\w/);
    expect(missingExcerpts(output, stdout)).toEqual([]);
  },
);
