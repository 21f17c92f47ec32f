import { mkdirSync, symlinkSync } from 'node:fs';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { codeBlocksOf, missingExcerpts, transcriptsOf } from '../support/documents';
import { runCliCommand } from '../support/run-cli';
import { sweep } from '../support/trials';

const a = tempDirectoryPerTest();

describe('in a project with ringsim installed', () => {
  const blocks = codeBlocksOf('README.md');

  beforeEach(() => {
    mkdirSync(a.here.at('node_modules'));
    symlinkSync(ROOT, a.here.at('node_modules/ringsim'));
    for (const { file, content } of blocks) if (file !== undefined) a.here.write(file, content);
  });

  test('the README shows the real report of its election', async () => {
    const [write, search] = transcriptsOf(
      blocks.findLast(({ info }) => info === 'console')!.content,
    );
    a.here.shell(write!.command);
    const command = search!.command.replace('npx ringsim', './Application');
    const { code, stdout } = await runCliCommand(a.here, command);
    expect([code, missingExcerpts(search!.output, stdout)]).toEqual([1, []]);
  });

  test.each(sweep(['RINGSIM_SEED=14 jest'], ['jest']))(
    "the README's simulated test finds a repeated ID: %s",
    (command) => {
      a.here.write('jest.config.json', '{ "transform": {} }');
      const { stdout } = a.here.shell(`PATH='${ROOT}/node_modules/.bin':$PATH ${command} 2>&1`);
      expect(stdout).toMatch(/ids\.test\.js:8.*^Tests: +1 failed/ms);
      const saved = a.here.read(/shrunk\/\S+yaml/.exec(stdout)![0]);
      expect(saved).toMatch(/with: (crash|disk-error).*line: ids\.js:5/s);
    },
  );
});
