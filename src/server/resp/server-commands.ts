/** INFO, TIME and CONFIG. */

import {
  type Call,
  type Command,
  CommandError,
  requireShortPatterns,
  unknownSubcommand,
  wordOf,
  wrongNumber,
} from './command';
import type { Info } from '../info';
import { matchesGlob } from './glob';
import { array, bulk, map, plainText, utf8Characters } from './reply';

const EVERY_SECTION = ['all', 'everything', 'default'];

/** INFO [section ...] */
function info({ words, protocol, server, answer }: Call): void {
  const wanted = words.slice(1).map(wordOf);
  const isWanted = (section: string) =>
    wanted.length === 0 ||
    wanted.some((name) => EVERY_SECTION.includes(name) || name === section.toLowerCase());
  const sections = Object.entries(server.info())
    .filter(([section]) => isWanted(section))
    .map(([section, facts]) => `# ${section}\r\n${linesOf(facts)}`);
  answer(plainText(sections.join('\r\n'), protocol));
}

/** Formats fields as `name:value` lines. */
export function linesOf(facts: Info[string]): string {
  return Object.entries(facts)
    .map(([name, value]) => `${name}:${value}\r\n`)
    .join('');
}

function time({ answer }: Call): void {
  const now = Date.now();
  answer(array([bulk(String(Math.floor(now / 1000))), bulk(String((now % 1000) * 1000))]));
}

/** CONFIG GET pattern [pattern ...] */
function config({ words, protocol, server, answer }: Call): void {
  const name = wordOf(words[1]);
  if (name !== 'get') throw new CommandError(unknownSubcommand('config', name));
  if (words.length < 3) throw new CommandError(wrongNumber('config|get'));
  requireShortPatterns(words.slice(2));
  const patterns = words.slice(2).map(wordOf);
  const settings = Object.entries(server.settings())
    .filter(([setting]) => patterns.some((pattern) => matchesGlob(setting, pattern)))
    .map(([setting, value]) => [setting, bulk(utf8Characters(value))] as const);
  answer(map(settings, protocol));
}

export const SERVER_COMMANDS: readonly Command[] = [
  {
    name: 'info',
    arity: -1,
    summary: 'Returns information and statistics about the server.',
    group: 'server',
    run: info,
  },
  {
    name: 'time',
    arity: 1,
    summary: 'Returns the server time as Unix seconds and microseconds.',
    group: 'server',
    run: time,
  },
  {
    name: 'config',
    arity: -2,
    summary: 'Returns configuration parameters; only CONFIG GET is supported.',
    group: 'server',
    run: config,
  },
];
