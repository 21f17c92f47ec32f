/** All supported commands, keyed by lowercase name. */

import type { RespCommand } from './command';
import { CONNECTION_COMMANDS } from './connection-commands';
import { DATA_COMMANDS } from './data-commands';
import { commandCommand } from './introspection';
import { SCAN_COMMANDS } from './key-commands';
import { KEYSPACE_COMMANDS } from './keyspace-commands';
import { ringCommand } from './ring-command';
import { ringsimCommand } from './ringsim-command';
import { SCRIPT_COMMANDS } from './script-commands';
import { SERVER_COMMANDS } from './server-commands';
import { TRANSACTION_COMMANDS } from './transactions';

const table = new Map<string, RespCommand>(
  [
    ...DATA_COMMANDS.values(),
    ...SCAN_COMMANDS,
    ...KEYSPACE_COMMANDS,
    ...SCRIPT_COMMANDS,
    ...TRANSACTION_COMMANDS,
    ...CONNECTION_COMMANDS,
    ...SERVER_COMMANDS,
    ringCommand,
    ringsimCommand,
  ].map((command) => [command.name, command]),
);
const introspection = commandCommand(table);
table.set(introspection.name, introspection);

export const COMMANDS: ReadonlyMap<string, RespCommand> = table;
