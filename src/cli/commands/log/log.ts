/** `log`: pretty-prints and filters a dbg.log. */

import type { Argv } from 'yargs';
import { nodeName, parseLoggedAddress } from '../../../host/base/address';
import type { LogFilter } from '../../../course/log-filter';
import { DbgLogReader } from '../../../course/dbg-log-reader';
import { ReadableLog } from '../../../course/readable-log';
import { InputError, escapeControlCharacters } from '../../../common/input-error';
import { yieldToEventLoop } from '../../../os/event-loop';
import { parseIntegerFlag } from '../../flags/integer-flag';
import { command, requirePositionals, collectPositionals } from '../../flags/command';
import { readChunks, resolveLogPath } from './log-file';
import { CLI_NAME } from '../../terminal/cli-name';
import { wrapToTerminal, isStdoutOpen, loadNodeColors, printLine } from '../../terminal/terminal';
import { switchFlag, textFlag } from '../../flags/flag-types';

export const log = command({
  name: 'log',
  words: '[log]',
  describe: 'Pretty-print and filter a dbg.log',
  flags: logFlags,
  run: ({ log: word, _: rest, ...flags }) => {
    const given = collectPositionals(word === undefined ? [] : [word], rest, 'log');
    const [path, ...more] = requirePositionals(given, 'log', `${CLI_NAME} log dbg.log`);
    if (more.length > 0) throw new InputError(CLI_NAME, 'the log command takes only one log file');
    const filter = parseFilter(flags);
    return logCommand(resolveLogPath(path!), filter, flags.all);
  },
});

function logFlags(flags: Argv) {
  return flags
    .positional('log', {
      type: 'string',
      describe: 'Path of a dbg.log, or of the directory that contains it',
    } as const)
    .options({
      node: textFlag('Show only lines logged by this node, written as n3, 3:0 or 3.0.0.0:0'),
      key: textFlag('Show only lines that mention this key'),
      from: textFlag('First tick to show (default: the start of the log)'),
      to: textFlag('Last tick to show (default: the end of the log)'),
      grep: textFlag('Show only lines that contain this text, ignoring case'),
      all: switchFlag('List each node join and removal instead of summarizing them'),
    })
    .example('$0 log dbg.log --from 150 --to 180', 'Show ticks 150 to 180')
    .example('$0 log logs --node n3 --all', 'Show all lines that node n3 wrote to logs/dbg.log')
    .example('$0 log dbg.log --grep fail', 'Show lines that mention a failure');
}

interface FilterFlags {
  readonly node?: string | undefined;
  readonly key?: string | undefined;
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  readonly grep?: string | undefined;
}

function parseFilter({ node: name, key, from: first, to: last, grep }: FilterFlags): LogFilter {
  const node = name === undefined ? undefined : parseLoggedAddress(name);
  if (name !== undefined && node === undefined) {
    throw new InputError(
      '--node',
      `invalid value ${JSON.stringify(name)}: expected a node such as n3, 3:0 or 3.0.0.0:0`,
    );
  }
  const from = parseTick('--from', first);
  const to = parseTick('--to', last);
  if (from !== undefined && to !== undefined && from > to) {
    throw new InputError(`--from ${from} --to ${to}`, '--from must not be later than --to');
  }
  return { node, key, from, to, grep };
}

function parseTick(flag: string, text: string | undefined): number | undefined {
  return text === undefined ? undefined : parseIntegerFlag(flag, text, 0, 999_999_999);
}

/** Prints the log lines that match the filter. The exit code is 0 even if none match. */
async function logCommand(path: string, filter: LogFilter, all: boolean): Promise<number> {
  const readable = new ReadableLog(filter, !all, await loadNodeColors());
  let text = '';
  const reader = new DbgLogReader((entry) => {
    // Skip malformed lines. The log parser has already counted them.
    if (Number.isNaN(entry.time)) return;
    if (readable.entries === 0) text += `${wrapToTerminal(formatTitle(path, filter))}\n`;
    const line = readable.formatEntry(entry);
    if (line !== undefined) text += `${wrapToTerminal(line)}\n`;
  });
  const print = () => {
    process.stdout.write(text);
    text = '';
  };
  for await (const chunk of readChunks(path)) {
    reader.add(chunk);
    print();
    await yieldToEventLoop();
    if (!isStdoutOpen()) return 0;
  }
  reader.finish();
  if (readable.entries === 0) {
    throw new InputError(
      path,
      'not a valid dbg.log: expected lines such as " 3.0.0.0:0 [150] TEXT"',
    );
  }
  print();
  for (const line of readable.collapsedLines()) printLine(line);
  printLine(readable.summaryLine(reader.malformed.count, reader.tooLong.count));
  return 0;
}

function formatTitle(path: string, { node, key, from, to, grep }: LogFilter): string {
  const filters = [
    ...(node === undefined ? [] : [`node ${nodeName(node)}`]),
    ...(key === undefined ? [] : [`key ${key}`]),
    ...(from === undefined ? [] : [`from tick ${from}`]),
    ...(to === undefined ? [] : [`to tick ${to}`]),
    ...(grep === undefined ? [] : [`lines with "${grep}"`]),
  ];
  return escapeControlCharacters([`Reading ${path}`, ...filters].join(', '));
}
