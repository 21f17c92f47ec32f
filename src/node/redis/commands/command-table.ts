/** All supported commands, keyed by lowercase name. */

import { ATOMIC_COMMANDS } from './atomic-commands';
import type { DataCommand, RespCommand } from './command';
import { commandCommand } from './introspection';
import { CONNECTION_COMMANDS, ECHO_COMMANDS } from './connection-commands';
import { EXPIRE_COMMANDS } from './expire-commands';
import { KEY_COMMANDS, SCAN_COMMANDS } from './key-commands';
import { KEYSPACE_COMMANDS } from './keyspace-commands';
import { ringCommand } from './ring-command';
import { ringsimCommand } from './ringsim-command';
import { SERVER_COMMANDS, timeCommand } from './server-commands';
import { STRING_COMMANDS } from './string-commands';

/** The commands that scripts and transactions can contain. */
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

const table = new Map<string, RespCommand>(
  [
    ...DATA_COMMANDS.values(),
    ...SCAN_COMMANDS,
    ...KEYSPACE_COMMANDS,
    ...CONNECTION_COMMANDS,
    ...SERVER_COMMANDS,
    ringCommand,
    ringsimCommand,
  ].map((command) => [command.name, command]),
);
const introspection = commandCommand(table);
table.set(introspection.name, introspection);

export const COMMANDS: ReadonlyMap<string, RespCommand> = table;
