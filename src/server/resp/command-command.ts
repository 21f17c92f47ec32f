/** The COMMAND command, which lets clients discover the supported commands. */

import { type Call, type Command, CommandError, unknownSubcommand, wordOf } from './command';
import { array, bulk, integer, map, nothing, type Protocol, set, simple } from './reply';

type Commands = ReadonlyMap<string, Command>;

/** @param commands the command table, to which the caller must add the returned command */
export function commandCommand(commands: Commands): Command {
  return {
    name: 'command',
    arity: -1,
    summary: 'Returns information about commands; supports COUNT, DOCS and INFO.',
    group: 'server',
    run: ({ words, protocol, answer }: Call) => {
      answer(commandReply(commands, words, protocol));
    },
  };
}

function commandReply(commands: Commands, words: readonly Buffer[], protocol: Protocol): string {
  const subcommand = wordOf(words[1]);
  const names = words.length > 2 ? words.slice(2).map(wordOf) : [...commands.keys()];
  switch (subcommand) {
    case 'count':
      return integer(commands.size);
    case '':
    case 'info':
      return array(names.map((name) => shape(commands.get(name), protocol)));
    case 'docs':
      return map(
        names.flatMap((name) => {
          const command = commands.get(name);
          return command === undefined ? [] : [[name, documentation(command, protocol)] as const];
        }),
        protocol,
      );
    default:
      throw new CommandError(unknownSubcommand('command', subcommand));
  }
}

/** Encodes a COMMAND INFO entry, which clients use to locate a command's keys. */
function shape(command: Command | undefined, protocol: Protocol): string {
  if (command === undefined) return nothing(protocol);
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

function documentation({ summary, group }: Command, protocol: Protocol): string {
  return map(
    [
      ['summary', bulk(summary)],
      ['group', bulk(group)],
    ],
    protocol,
  );
}
