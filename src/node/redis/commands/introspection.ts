/** The COMMAND command, which lets clients discover the supported commands. */

import {
  type CommandCall,
  type RespCommand,
  CommandError,
  unknownSubcommandError,
  parseKeyword,
} from './command';
import {
  array,
  bulk,
  integer,
  map,
  nullReply,
  type RespVersion,
  set,
  simple,
} from '../protocol/reply';

type Commands = ReadonlyMap<string, RespCommand>;

/**
 * Creates the COMMAND command.
 * @param commands the command table, to which the caller must add the returned command
 */
export function commandCommand(commands: Commands): RespCommand {
  return {
    name: 'command',
    arity: -1,
    summary: 'Returns information about commands; supports COUNT, DOCS and INFO.',
    group: 'server',
    run: ({ args, protocol, respond }: CommandCall) => {
      respond(commandReply(commands, args, protocol));
    },
  };
}

function commandReply(commands: Commands, words: readonly string[], protocol: RespVersion): string {
  const subcommand = parseKeyword(words[1]);
  const names = words.length > 2 ? words.slice(2).map(parseKeyword) : [...commands.keys()];
  switch (subcommand) {
    case 'count':
      return integer(commands.size);
    case '':
    case 'info':
      return array(names.map((name) => encodeCommandInfo(commands.get(name), protocol)));
    case 'docs':
      return map(
        names.flatMap((name) => {
          const command = commands.get(name);
          return command === undefined
            ? []
            : [[name, encodeCommandDocs(command, protocol)] as const];
        }),
        protocol,
      );
    default:
      throw new CommandError(unknownSubcommandError('command', subcommand));
  }
}

/** Encodes a COMMAND INFO entry, which clients use to locate a command's keys. */
function encodeCommandInfo(command: RespCommand | undefined, protocol: RespVersion): string {
  if (command === undefined) return nullReply(protocol);
  const { name, arity, isWrite, keys = [0, 0, 0] } = command;
  const flags = set([simple(isWrite === true ? 'write' : 'readonly')], protocol);
  const none = array([]);
  const categories = set([], protocol);
  return array([
    bulk(name),
    integer(arity),
    flags,
    ...keys.map(integer),
    categories,
    none,
    none,
    none,
  ]);
}

function encodeCommandDocs({ summary, group }: RespCommand, protocol: RespVersion): string {
  return map(
    [
      ['summary', bulk(summary)],
      ['group', bulk(group)],
    ],
    protocol,
  );
}
