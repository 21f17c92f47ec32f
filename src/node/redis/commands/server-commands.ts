/** INFO, TIME and CONFIG. */

import {
  type CommandCall,
  type DataCall,
  type DataCommand,
  type RespCommand,
  CommandError,
  requireShortPatterns,
  unknownSubcommandError,
  parseKeyword,
  arityError,
} from './command';
import type { Info } from './info';
import { matchesGlob } from './glob';
import { toByteString } from '../protocol/byte-string';
import { array, bulk, map, verbatim } from '../protocol/reply';

const EVERY_SECTION = ['all', 'everything', 'default'];

/** INFO [section ...] */
function info({ args, protocol, server, respond }: CommandCall): void {
  const wanted = args.slice(1).map(parseKeyword);
  const isWanted = (section: string) =>
    wanted.length === 0 ||
    wanted.some((name) => EVERY_SECTION.includes(name) || name === section.toLowerCase());
  const sections = Object.entries(server.info())
    .filter(([section]) => isWanted(section))
    .map(([section, fields]) => `# ${section}\r\n${formatInfoFields(fields)}`);
  respond(verbatim(sections.join('\r\n'), protocol));
}

/** Formats fields as `name:value` lines. */
export function formatInfoFields(fields: Info[string]): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}:${value}\r\n`)
    .join('');
}

function time(call: DataCall): void {
  const now = call.now();
  call.respond(array([bulk(String(Math.floor(now / 1000))), bulk(String((now % 1000) * 1000))]));
}

/** CONFIG GET pattern [pattern ...] */
function config({ args, protocol, server, respond }: CommandCall): void {
  const name = parseKeyword(args[1]);
  if (name !== 'get') throw new CommandError(unknownSubcommandError('config', name));
  if (args.length < 3) throw new CommandError(arityError('config|get'));
  requireShortPatterns(args.slice(2));
  const patterns = args.slice(2).map(parseKeyword);
  const settings = Object.entries(server.settings())
    .filter(([setting]) => patterns.some((pattern) => matchesGlob(setting, pattern)))
    .map(([setting, value]) => [setting, bulk(toByteString(value))] as const);
  respond(map(settings, protocol));
}

export const timeCommand: DataCommand = {
  name: 'time',
  arity: 1,
  summary: 'Returns the server time as Unix seconds and microseconds.',
  group: 'server',
  run: time,
};

export const SERVER_COMMANDS: readonly RespCommand[] = [
  {
    name: 'info',
    arity: -1,
    summary: 'Returns information and statistics about the server.',
    group: 'server',
    run: info,
  },
  {
    name: 'config',
    arity: -2,
    summary: 'Returns configuration parameters; only CONFIG GET is supported.',
    group: 'server',
    run: config,
  },
];
