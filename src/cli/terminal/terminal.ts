/**
 * Terminal output. Colors and progress bars appear only on a TTY, and a closed pipe is not an
 * error.
 */

import { wrapLine } from '../../analysis/wrap-line';
import { wrapTerminalLine } from './word-wrap';
import { describeSystemError } from '../../common/system-error';
import { formatRoughDuration, TimeLeft } from './time-left';

/** Colors for success and failure. */
export interface Colors {
  readonly green: (text: string) => string;
  readonly red: (text: string) => string;
}

const PLAIN: Colors = { green: (text) => text, red: (text) => text };

/** Returns colors for stdout, or plain text if stdout is not a terminal or NO_COLOR is set. */
export async function loadColors(): Promise<Colors> {
  return (await loadChalk()) ?? PLAIN;
}

/** Colors for node output. There are enough to distinguish the nodes of a ten-node cluster. */
const NODE_COLORS = [
  'cyan',
  'yellow',
  'green',
  'magenta',
  'blue',
  'red',
  'cyanBright',
  'yellowBright',
  'greenBright',
  'magentaBright',
  'blueBright',
  'redBright',
] as const;

/** Returns a function that colors text by node. A node always gets the same color. */
export async function loadNodeColors(): Promise<(node: number, text: string) => string> {
  const chalk = await loadChalk();
  if (chalk === undefined) return (_, text) => text;
  return (node, text) => chalk[NODE_COLORS[node % NODE_COLORS.length]!](text);
}

async function loadChalk(): Promise<import('chalk').ChalkInstance | undefined> {
  if (!process.stdout.isTTY || (process.env['NO_COLOR'] ?? '') !== '') return undefined;
  return (await import('chalk')).default;
}

/**
 * Whether stdout still accepts writes. It is tracked here because `process.stdout` resets its error
 * state after a failed write.
 */
let isStdoutWritable = true;

const BAD_INPUT = 2;

/**
 * Installs handlers for output errors. EPIPE, as caused by `| head`, is ignored so that the run can
 * finish. Any other write error, such as a full disk, prints a message and exits if `areFatal`.
 */
export function handleWriteErrors({ areFatal } = { areFatal: true }): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      if (stream === process.stdout) isStdoutWritable = false;
      if (error.code === 'EPIPE' || !areFatal) return;
      if (stream === process.stdout)
        warn(`stdout: cannot be written: ${describeSystemError(error)}`);
      process.exit(BAD_INPUT);
    });
  }
}

/**
 * Whether stdout is still open. Commands that only produce output check this to stop early when the
 * pipe is closed.
 */
export function isStdoutOpen(): boolean {
  return isStdoutWritable;
}

/**
 * Writes text to stdout.
 * @param text complete lines, including their line breaks
 */
export function print(text: string): void {
  writeAboveBar(process.stdout, text);
}

export function printLine(line: string): void {
  print(`${wrapToTerminal(line)}\n`);
}

/**
 * Prints a paragraph wrapped to the terminal width, or to 80 columns if stdout is not a terminal.
 * @param command a shell command to append to the last line; it is wrapped only on a terminal
 */
export function printProse(prose: string, command = ''): void {
  const lines = process.stdout.isTTY ? [prose] : wrapLine(prose);
  const last = lines.pop() ?? '';
  for (const line of lines) printLine(line);
  printLine(command === '' ? last : `${last} ${command}`);
}

export function warn(line: string): void {
  writeAboveBar(process.stderr, `${wrapToTerminal(line, process.stderr)}\n`);
}

/** Assumed width of a terminal that does not report one. */
const COLUMNS = 80;

/** Returns the terminal width, or Infinity if stdout is not a terminal. */
export function stdoutColumns(): number {
  const { isTTY, columns } = process.stdout;
  if (!isTTY) return Infinity;
  return columns > 0 ? columns : COLUMNS;
}

/**
 * Wraps a line to the terminal width. Multi-line text and output to a pipe or file are left
 * unchanged.
 */
export function wrapToTerminal(
  line: string,
  { isTTY, columns }: NodeJS.WriteStream = process.stdout,
): string {
  if (!isTTY || line.includes('\n')) return line;
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- needed only on a terminal
  const { default: widthOf } = require('string-width') as typeof import('string-width');
  return wrapTerminalLine(line, columns > 0 ? columns : COLUMNS, widthOf).join('\n');
}

/** True while a progress bar is on the terminal. */
let isBarShown = false;
const ERASE_LINE = '\r\u001b[K';
/**
 * ANSI escape sequence that saves the cursor position. cli-progress restores that position when it
 * clears the progress bar.
 */
const SAVE_CURSOR = '\u001b7';

/** Erases the progress bar before writing; the bar is then redrawn below the new text. */
function writeAboveBar(stream: NodeJS.WriteStream, text: string): void {
  if (isBarShown && text !== '') process.stderr.write(ERASE_LINE);
  stream.write(text);
  if (isBarShown && text !== '') process.stderr.write(SAVE_CURSOR);
}

/** The events that a command simulates between updates of its output: tens of milliseconds of work. */
export const SLICE_EVENTS = 100_000;

const PROGRESS_AFTER_SECONDS = 1;
/**
 * When a log gets a note on the remaining time, how much must remain, and how many times longer than
 * foreseen the work must take for another note.
 */
const FORECAST = { afterSeconds: 10, minSeconds: 20, overrun: 2 };
const BAR_COLUMNS = 30;
/** Number of terminal columns reserved for the text next to the progress bar. */
const TEXT_COLUMNS = 45;

/**
 * A progress bar on stderr that appears after one second and is erased when stopped. Always call
 * `stop`, even after an error, because the bar's timer keeps the process alive.
 */
export class Progress {
  private readonly startedAt = process.uptime();
  private bar: import('cli-progress').SingleBar | undefined;
  private readonly timeLeft: TimeLeft;
  private foreseenSeconds = 0;

  /** @param forecast names the work in a note on its remaining time, if there is no terminal */
  constructor(
    private readonly total: number,
    private readonly unit: string,
    private readonly isEnabled: boolean,
    private readonly forecast?: string,
  ) {
    this.timeLeft = new TimeLeft(total);
  }

  async update(done: number): Promise<void> {
    if (!this.isEnabled) return;
    const passed = process.uptime() - this.startedAt;
    const left = this.timeLeft.estimate(done, passed);
    if (!process.stderr.isTTY) {
      if (this.forecast === undefined || passed < FORECAST.afterSeconds) return;
      if (left === undefined || left < FORECAST.minSeconds) return;
      if (passed + left <= FORECAST.overrun * this.foreseenSeconds) return;
      warn(`note: ${this.forecast} will take about ${formatRoughDuration(left)} more`);
      this.foreseenSeconds = passed + left;
      return;
    }
    const toGo = left === undefined ? '' : `, about ${formatRoughDuration(left)} left`;
    if (this.bar === undefined && passed > PROGRESS_AFTER_SECONDS) {
      const { SingleBar, Presets } = await import('cli-progress');
      this.bar = new SingleBar(this.barOptions(), Presets.rect);
      this.bar.start(this.total, done, { toGo });
      isBarShown = true;
    }
    this.bar?.update(done, { toGo });
  }

  stop(): void {
    this.bar?.stop();
    isBarShown = false;
  }

  private barOptions(): import('cli-progress').Options {
    const { columns } = process.stderr;
    const room = (columns > 0 ? columns : COLUMNS) - TEXT_COLUMNS;
    return {
      format: `{bar} {value} of {total} ${this.unit}{toGo}`,
      stream: process.stderr,
      barsize: Math.max(0, Math.min(BAR_COLUMNS, room)),
      clearOnComplete: true,
      // Let Ctrl-C exit the CLI rather than just stop the bar, and leave the terminal modes
      // alone.
      gracefulExit: false,
      linewrap: true,
    };
  }
}
