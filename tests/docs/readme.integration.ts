import { tempDirectoryPerTest } from '../support/cli-program';
import { codeBlocksOf, missingExcerpts, readDocument, transcriptsOf } from '../support/documents';
import { runCliCommand } from '../support/run-cli';

const a = tempDirectoryPerTest();
const BLOCKS = codeBlocksOf('README.md');

test("the README shows the real output of a search for its store's bug", async () => {
  const at = BLOCKS.findIndex(({ info }) => info === 'diff');
  const [removed, added] = BLOCKS[at]!.content.split('\n').map((line) => line.slice(1));
  a.here.write('my-store.ts', readDocument('examples/quorum-store.ts').replace(removed!, added!));
  const { command, output } = transcriptsOf(BLOCKS[at + 1]!.content)[0]!;
  const { stdout } = await runCliCommand(a.here, command);
  expect(output).toMatch(/\w/);
  expect(missingExcerpts(output, stdout)).toEqual([]);
});
