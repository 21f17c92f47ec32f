/** `init`: creates a starter scenario and a Jest test for it, or a project from a template. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Argv } from 'yargs';
import { InputError, escapeControlCharacters } from '../../../common/input-error';
import { PACKAGE_RUNNER } from '../../../shell/package-runner';
import { command, collectPositionals } from '../../flags/command';
import { OutputFiles } from '../../files/output-files';
import { CLI_NAME } from '../../terminal/cli-name';
import { formatCommand } from '../../files/scenario-file';
import { printLine } from '../../terminal/terminal';
import { projectFiles, TEMPLATE_NAMES } from './project';
import { SCENARIO, SCHEMA, starterFiles } from './starter-scenario';

/** The files are the user's from the start. */
const NEW_FILE = { name: 'a file', isOwn: () => false };

export const init = command({
  name: 'init',
  words: '[directory]',
  describe: 'Create a starter scenario or project',
  flags: initFlags,
  run: async ({ directory: word, template, _: rest }) => {
    const given = collectPositionals(word === undefined ? [] : [word], rest, 'init');
    const [directory = '.', ...more] = given;
    if (more.length > 0)
      throw new InputError(CLI_NAME, 'the init command accepts only one directory');
    const { publishedSchema } = await import('../../../scenario/schema/schema.js');
    const texts = template === undefined ? starterFiles() : projectFiles(template);
    texts.set(SCHEMA, `${JSON.stringify(publishedSchema(), null, 2)}\n`);
    const existing = [...texts.keys()].find((name) => existsSync(join(directory, name)));
    if (existing !== undefined) {
      throw new InputError(join(directory, existing), 'already exists; nothing was written');
    }
    printLine(escapeControlCharacters(`Writing ${[...texts.keys()].join(', ')} in ${directory}`));
    const outputs = Object.fromEntries(texts.keys().map((name) => [name, NEW_FILE]));
    const files = new OutputFiles(directory, outputs, directory);
    for (const [name, text] of texts) files.write(name, text);
    files.commit();
    const again = formatCommand('run', join(directory, SCENARIO));
    printLine(
      template === undefined
        ? `Done. Run the scenario with ${again}, and the test with ${PACKAGE_RUNNER} jest`
        : 'Done. Run npm install in that directory, then follow its README.md',
    );
    return 0;
  },
});

function initFlags(flags: Argv) {
  return flags
    .positional('directory', {
      type: 'string',
      describe: 'Directory to create the files in (default: the current directory)',
    } as const)
    .options({
      template: {
        choices: TEMPLATE_NAMES,
        requiresArg: true,
        describe:
          'Create a TypeScript project for your own membership protocol, store or Redis app',
      } as const,
    })
    .example('$0 init', 'Create the files in the current directory')
    .example('$0 init tests/partition', 'Create the files in a new directory')
    .example('$0 init mp2 --template store', 'Start your own key-value store');
}
