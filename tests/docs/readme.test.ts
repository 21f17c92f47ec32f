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
/** `readme.integration.ts` runs the search. */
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

test('the README, the help and the package have one description', async () => {
  const { description } = JSON.parse(readDocument('package.json')) as { description: string };
  const { stdout } = await runCliCommand(a.here, './Application --help');
  for (const text of [readDocument('README.md'), stdout])
    expect(text.replaceAll('\n', ' ')).toContain(`ringsim is a${description.slice(1)}`);
});

test('the index links to every page', () => {
  const index = readDocument('docs/README.md');
  const pages = DOCUMENTS.filter((document) => !document.endsWith('README.md'));
  expect(pages.filter((page) => !index.includes(`](${page.replace('docs/', '')})`))).toEqual([]);
});
