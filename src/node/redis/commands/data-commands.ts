import { ATOMIC_COMMANDS } from './atomic-commands';
import type { DataCommand } from './command';
import { ECHO_COMMANDS } from './connection-commands';
import { EXPIRE_COMMANDS } from './expire-commands';
import { KEY_COMMANDS } from './key-commands';
import { timeCommand } from './server-commands';
import { STRING_COMMANDS } from './string-commands';

/** The commands that scripts and transactions can contain, keyed by lowercase name. */
export const DATA_COMMANDS: ReadonlyMap<string, DataCommand> = new Map(
  [
    ...STRING_COMMANDS,
    ...ATOMIC_COMMANDS,
    ...KEY_COMMANDS,
    ...EXPIRE_COMMANDS,
    ...ECHO_COMMANDS,
    timeCommand,
  ].map((command) => [command.name, command]),
);
