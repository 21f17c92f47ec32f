import { stripVTControlCharacters } from 'node:util';
import { runCliOnTerminal } from '../support/run-cli';
import { tempDirectoryPerTest } from '../support/cli-program';
import {
  codeBlocksOf,
  DOCUMENTS,
  missingExcerpts,
  readDocument,
  transcriptsOf,
} from '../support/documents';

const BLOCKS = codeBlocksOf('README.md');
/** The first example. `readme.integration.ts` runs the second. */
const TRANSCRIPTS = transcriptsOf(BLOCKS.find(({ info }) => info === 'console')!.content);

const a = tempDirectoryPerTest();

test('the README shows a failure and its explanation', () => {
  expect(TRANSCRIPTS.map(({ command }) => command.split(' ')[1])).toEqual(['run', 'explain']);
});

test.each(TRANSCRIPTS)(
  'the README shows the real output of $command',
  async ({ command, output }) => {
    const { stdout } = await runCliOnTerminal(80, a.here, ...command.split(' ').slice(1));
    expect(output).toMatch(/\w/);
    expect(missingExcerpts(output, stripVTControlCharacters(stdout))).toEqual([]);
  },
);

test('the README shows the scenario that it runs', () => {
  const file = readDocument(TRANSCRIPTS[0]!.command.split(' ')[2]!);
  expect(file.replace(/^#.*\n/gm, '')).toBe(BLOCKS.find(({ info }) => info === 'yaml')!.content);
});

test('the README shows the program that it searches', () => {
  const { content } = BLOCKS.find(({ info }) => info === 'js')!;
  expect(content).toBe(readDocument('examples/apps/rate-limit/bug.mjs'));
});

test('the README links to every page', () => {
  const [, table = ''] = readDocument('README.md').split('\n## Documentation\n');
  const pages = DOCUMENTS.filter((document) => document !== 'README.md');
  expect(pages.filter((page) => !table.includes(`](${page})`))).toEqual([]);
});
