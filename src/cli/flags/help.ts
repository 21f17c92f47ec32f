/**
 * Formats `--help` from the commands' declarations. yargs' own formatter cannot group commands, and
 * it wraps examples so that they can no longer be pasted into a shell.
 */

import { wordsOf, wrapWords } from '../../common/word-wrap';
import type { Command, CommandGroup } from './command';
import { type Declarations, readDeclarations, type DeclaredOption } from './declared-flags';
import { wrapTerminalLine } from '../terminal/word-wrap';
import { CLI_NAME } from '../terminal/cli-name';
import { stdoutColumns } from '../terminal/terminal';

type Row = readonly [term: string, description: string];

const WIDTH_MAX = 80;
const INDENT = '  ';
const GAP = '  ';

const ABOUT =
  'ringsim is a deterministic simulator of a cluster: the built-in ring, your protocol or your programs.';
const USAGE = 'The default command is run. Every command takes --help and --version:';
const EXAMPLES = ['testcases/create.conf', 'run --help'];

/** Formats the top-level help, which lists the commands by group. */
export function formatTopLevelHelp(groups: readonly CommandGroup[]): string {
  const rowsOf = ({ commands }: CommandGroup) =>
    commands.map(({ name, describe }): Row => [name, describe]);
  const column = descriptionColumn(groups.flatMap(rowsOf));
  return joinSections([
    wrapProse(ABOUT, helpWidth()),
    ...groups.map((group) => formatSection(group.title, rowsOf(group), column)),
    [...wrapProse(USAGE, helpWidth()), ...EXAMPLES.map((words) => `${INDENT}${CLI_NAME} ${words}`)],
  ]);
}

export function formatCommandHelp(command: Command): string {
  return joinSections([
    [formatUsage(command)],
    wrapProse(command.describe, helpWidth()),
    ...formatDeclarations(readDeclarations(command)),
  ]);
}

function helpWidth(): number {
  return Math.min(WIDTH_MAX, stdoutColumns());
}

function joinSections(sections: readonly (readonly string[])[]): string {
  const filled = sections.filter((lines) => lines.length > 0);
  return `${filled.map((lines) => lines.join('\n')).join('\n\n')}\n`;
}

function formatUsage({ name, words }: Command): string {
  return `${CLI_NAME} ${name} ${words}`.trimEnd();
}

function formatDeclarations({ positionals, flags, examples }: Declarations): string[][] {
  const wordRows = positionals.map((word): Row => [word.name, describeOption(word)]);
  const flagRows = flags.map((flag): Row => {
    const names = [flag.name, ...flag.aliases].map((name) => `--${name}`).join(', ');
    const repeatable = flag.isRepeatable ? ' (repeatable)' : '';
    return [names + (flag.takesValue ? ' <value>' : ''), describeOption(flag) + repeatable];
  });
  return [
    formatSection('Arguments', wordRows),
    formatSection('Options', flagRows),
    ['Examples:', ...examples.flatMap((example) => formatExample(...example))],
  ];
}

function describeOption({ describe, choices, defaultValue, isRequired }: DeclaredOption): string {
  const notes = [
    ...(choices.length > 0 ? [`choices: ${choices.join(', ')}`] : []),
    ...(defaultValue === '' ? [] : [`default: ${defaultValue}`]),
    ...(isRequired ? ['required'] : []),
  ];
  return notes.length === 0 ? describe : `${describe} (${notes.join('; ')})`;
}

/** Formats an example as a shell comment followed by the command, so that both can be pasted. */
function formatExample(command: string, description: string): string[] {
  const prefix = `${INDENT}# `;
  const line = INDENT + command.replaceAll('$0', () => CLI_NAME);
  return [
    ...wrapProse(description, helpWidth() - prefix.length).map((text) => prefix + text),
    ...wrapTerminalLine(line, helpWidth(), ({ length }) => length),
  ];
}

/** Returns the column at which descriptions start, leaving them at least half of the line width. */
function descriptionColumn(rows: readonly Row[]): number {
  const longest = Math.max(...rows.map(([term]) => (INDENT + term + GAP).length));
  return Math.min(longest, Math.floor(helpWidth() / 2));
}

/** Formats a two-column list. A term that is too long for its column gets a line of its own. */
function formatSection(
  title: string,
  rows: readonly Row[],
  column = descriptionColumn(rows),
): string[] {
  if (rows.length === 0) return [];
  const lines = rows.flatMap(([term, description]) => {
    const head = INDENT + term;
    const fits = (head + GAP).length <= column;
    const body = wrapProse(description, helpWidth() - column).map(
      (text, i) => (fits && i === 0 ? head : '').padEnd(column) + text,
    );
    return fits ? body : [head, ...body];
  });
  return [`${title}:`, ...lines];
}

/** Wraps at spaces. A word longer than `width` is left whole. */
function wrapProse(text: string, width: number): string[] {
  return text.split('\n').flatMap((line) => wrapWords(wordsOf(line), width));
}
