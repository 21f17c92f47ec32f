/** All supported commands, keyed by lowercase name. */

import type { RespCommand } from './commands/command';
import { CONNECTION_COMMANDS } from './commands/connection-commands';
import { DATA_COMMANDS } from './commands/data-commands';
import { commandCommand } from './commands/introspection';
import { SCAN_COMMANDS } from './commands/key-commands';
import { KEYSPACE_COMMANDS } from './commands/keyspace-commands';
import { ringCommand } from './commands/ring-command';
import { ringsimCommand } from './commands/ringsim-command';
import { SCRIPT_COMMANDS } from './procedures/script-commands';
import { SERVER_COMMANDS } from './commands/server-commands';
import { TRANSACTION_COMMANDS } from './procedures/transactions';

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
