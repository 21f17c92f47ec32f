/**
 * `console`, `process.stdout` and `process.stderr`.
 *
 * Unlike in Node.js, its timers always print milliseconds.
 */

import { Buffer } from 'buffer';
import { EventEmitter } from 'events';
import { privately, share } from '../built-in-changes';
import { partialApi } from '../complete-api';
import { host } from '../current-realm';
import { callHost, siteWithCallers, execution, originOf } from '../execution';
import { ticks } from '../jobs';
import { monotonicMs } from '../timers';
import { format, inspect } from './util';

const ignore = () => undefined;
const writable = partialApi(
  'process.stdout',
  Object.assign(Object.create(EventEmitter.prototype) as object, { cork: ignore, uncork: ignore }),
);

function outputStream(name: 'stdout' | 'stderr', fd: number) {
  const write = (chunk: string | Uint8Array, ...rest: unknown[]) => {
    const text = typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString();
    callHost(() => {
      host.print(name, text, siteWithCallers());
    });
    const callback = rest.at(-1);
    if (typeof callback === 'function') ticks.add(callback as () => void);
    return true;
  };
  const emitter = Object.setPrototypeOf(new EventEmitter(), writable) as EventEmitter;
  return Object.assign(emitter, { fd, isTTY: false, writable: true, write });
}

export const stdout = outputStream('stdout', 1);
export const stderr = outputStream('stderr', 2);

/** This boot's depth of groups, its counters and the start of each of its timers. */
const state = share(privately<Record<string, number | undefined>>({}), 'console');
const depth = () => state['depth'] ?? 0;

/** Output that shows an error has the site at which the error was thrown. */
function printer(stream: typeof stdout) {
  return (...args: unknown[]): void => {
    const { site } = execution;
    const indent = '  '.repeat(depth());
    const text = indent + format(...args).replaceAll('\n', `\n${indent}`);
    execution.site = originOf(
      args.find((arg) => arg instanceof Error),
      site,
    );
    stream.write(`${text}\n`);
    execution.site = site;
  };
}

const log = printer(stdout);
const error = printer(stderr);

function timeLog(label: unknown = 'default', ...args: unknown[]): void {
  const startMs = state[`time ${String(label)}`];
  if (startMs === undefined) error("Warning: No such label '%s' for a timer of console", label);
  else log('%s: %sms', label, Math.round((monotonicMs() - startMs) * 1000) / 1000, ...args);
}

function group(...args: unknown[]): void {
  if (args.length > 0) log(...args);
  state['depth'] = depth() + 1;
}

export const virtualConsole = {
  log,
  info: log,
  debug: log,
  dirxml: log,
  error,
  warn: error,
  trace: error,
  clear: ignore,
  group,
  groupCollapsed: group,
  timeLog,
  _stdout: stdout,
  _stderr: stderr,
  groupEnd(): void {
    state['depth'] = Math.max(depth() - 1, 0);
  },
  time(label: unknown = 'default'): void {
    state[`time ${String(label)}`] ??= monotonicMs();
  },
  timeEnd(label: unknown = 'default'): void {
    timeLog(label);
    state[`time ${String(label)}`] = undefined;
  },
  count(label: unknown = 'default'): void {
    const key = `count ${String(label)}`;
    log('%s: %d', label, (state[key] = (state[key] ?? 0) + 1));
  },
  countReset(label: unknown = 'default'): void {
    state[`count ${String(label)}`] = 0;
  },
  table(data: unknown, columns?: readonly string[]): void {
    const { table } = require('./console-table') as typeof import('./console-table');
    log(typeof data === 'object' && data !== null ? table(data, columns) : data);
  },
  dir(value: unknown, options?: object): void {
    log('%s', inspect(value, options));
  },
  assert(condition: unknown, ...args: unknown[]): void {
    if (!condition) error('Assertion failed:', ...args);
  },
};
