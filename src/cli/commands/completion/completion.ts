/** `completion`: prints a shell completion script. */

import type { Argv } from 'yargs';
import {
  type Command,
  type CommandGroup,
  command,
  requirePositionals,
  collectPositionals,
} from '../../flags/command';
import { COMPLETION_SHELLS, completionScript } from './completion-script';
import { InputError } from '../../../common/input-error';
import { CLI_NAME } from '../../terminal/cli-name';

/**
 * Creates the `completion` command.
 * @param commands returns all commands, including this one, with the default command first
 */
export function createCompletionCommand(
  loadGroups: () => Promise<readonly CommandGroup[]>,
): Command {
  return command({
    name: 'completion',
    words: '[shell]',
    describe: 'Print a completion script for bash or zsh',
    flags: completionFlags,
    run: async ({ shell, _: rest }) => {
      const given = shell === undefined ? [] : [shell];
      const example = `${CLI_NAME} completion bash`;
      const [name, ...more] = requirePositionals(
        collectPositionals(given, rest, 'completion'),
        'shell',
        example,
      );
      const known = COMPLETION_SHELLS.find((each) => each === name);
      if (known === undefined || more.length > 0) {
        throw new InputError(
          CLI_NAME,
          `the completion command requires a shell name, bash or zsh; for example: ${example}`,
        );
      }
      const commands = (await loadGroups()).flatMap((group) => group.commands);
      process.stdout.write(completionScript(known, commands));
      return 0;
    },
  });
}

function completionFlags(flags: Argv) {
  return flags
    .positional('shell', {
      choices: COMPLETION_SHELLS,
      describe: 'Shell to generate the script for',
    } as const)
    .example('source <($0 completion bash)', 'Enable completion in the current bash session')
    .example('$0 completion zsh >> ~/.zshrc', 'Enable completion in all future zsh sessions');
}
