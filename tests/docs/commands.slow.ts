/** Runs the commands of each page in order, in one directory, and compares the output shown. */

import { runCliCommand } from '../support/run-cli';
import {
  ROOT,
  tempDirectoryPerTest,
  withoutAnnouncements,
  type Result,
} from '../support/cli-program';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { codeBlocksOf, DOCUMENTS, missingExcerpts, transcriptsOf } from '../support/documents';
import { sweep } from '../support/trials';

/** Pages that other suites in this directory cover, or whose commands need a running cluster. */
const SKIPPED_PAGES = /README|operations\/|membership|guides\/plan/;
/** Matches the commands that work without a running cluster. */
const OFFLINE_COMMAND = /^\.\/Application(?! (serve|cluster|owners|kv|load)\b)/;

const a = tempDirectoryPerTest();

function offlineCommandsIn(block: string): string[] {
  // This block prepares files for the commands that follow it.
  if (block.startsWith('cp ')) return [`set -e\n${block}`];
  const valueOf = (name: string) => new RegExp(`^${name}=(\\S+)$`, 'm').exec(block)?.[1];
  return block
    .replace(/\$([A-Z]+)/g, (variable, name: string) => valueOf(name) ?? variable)
    .replaceAll('\\\n', ' ')
    .split('\n')
    .map((line) => line.replace(/^\$ /, ''))
    .filter((line) => OFFLINE_COMMAND.test(line));
}

/** One seed is enough to check that a command works. */
function withOneSeed(command: string): string {
  const short = command.replace(/--seeds[ =]\S+/, '--seeds 1');
  const hasDefaultSeeds = / (grade|compare) /.test(short) && !/--(seeds|log|help)/.test(short);
  return hasDefaultSeeds ? short.replace(/ (grade|compare) /, ' $1 --seeds 1 ') : short;
}

/** Keeps the first two values of each `--vary`, except in `make test-slow`. */
function withPinnedSettings(command: string): string {
  return command.replace(/(?<=--vary \S+=)\S+/g, (list) => {
    const values = list.split(',');
    return sweep(values.slice(0, 2), values.slice(2)).join();
  });
}

/** Runs a command in this process, unless it needs a shell. */
async function run(command: string): Promise<Result> {
  const needsShell = !OFFLINE_COMMAND.test(command) || /[|<>;&#]/.test(command);
  return needsShell ? a.here.shell(command) : runCliCommand(a.here, command);
}

const PAGES = DOCUMENTS.filter((document) => !SKIPPED_PAGES.test(document)).filter((document) =>
  codeBlocksOf(document).some(({ content }) => content.includes('./Application')),
);

test('the tutorial and the command reference contain commands', () => {
  expect(PAGES).toEqual(
    expect.arrayContaining(['docs/getting-started.md', 'docs/reference/cli.md']),
  );
});

test.each(PAGES)('the commands in %s work as documented', async (document) => {
  symlinkSync(join(ROOT, 'examples'), a.here.at('examples'));
  for (const { info, content, file } of codeBlocksOf(document)) {
    if (info === 'yaml' && file !== undefined) a.here.write(file, content);
    for (const command of info === 'sh' ? offlineCommandsIn(content) : []) {
      const { code, stderr } = await run(withPinnedSettings(withOneSeed(command)));
      expect({ command, code, stderr }).toEqual({ command, code: 0, stderr: '' });
    }
    for (const { command, output } of info === 'console' ? transcriptsOf(content) : []) {
      const { code, stdout, stderr } = await run(command);
      const expectedCode = /failed( its expectation)?\. Re(play|run):|is not linearizable/.test(
        output,
      )
        ? 1
        : 0;
      const missing = missingExcerpts(output, stdout);
      expect({ command, code, stderr: withoutAnnouncements(stderr), missing }).toEqual({
        command,
        code: expectedCode,
        stderr: '',
        missing: [],
      });
    }
  }
});
