import { runCliCommand } from '../support/run-cli';
import { tempDirectoryPerTest } from '../support/cli-program';
import {
  codeBlocksOf,
  DOCUMENTS,
  missingExcerpts,
  readDocument,
  transcriptsOf,
} from '../support/documents';

const BLOCKS = codeBlocksOf('README.md');
/** `examples.integration.ts` runs the Jest test. */
const TRANSCRIPTS = transcriptsOf(BLOCKS.find(({ info }) => info === 'console')!.content);

const a = tempDirectoryPerTest();

test.each(TRANSCRIPTS)(
  'the README shows the real output of $command',
  async ({ command, output }) => {
    const { stdout } = await runCliCommand(a.here, command);
    expect(output).toMatch(/\w/);
    expect(missingExcerpts(output, stdout)).toEqual([]);
  },
);

test('the README shows the program that it searches', () => {
  const { content } = BLOCKS.find(({ info }) => info === 'js')!;
  expect(content).toBe(readDocument('examples/apps/rate-limit/bug.mjs'));
});

test('the README links to every page', () => {
  const [, table = ''] = readDocument('README.md').split('\n## Documentation\n');
  const pages = DOCUMENTS.filter((document) => document !== 'README.md');
  expect(pages.filter((page) => !table.includes(`](${page})`))).toEqual([]);
});
