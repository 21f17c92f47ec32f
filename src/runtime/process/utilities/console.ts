/** `console`, `process.stdout` and `process.stderr`. */

import { Buffer } from 'buffer';
import { EventEmitter } from 'events';
import { partialApi } from '../complete-api';
import { host } from '../current-realm';
import { callHost, siteWithCallers, execution, originOf } from '../execution';
import { ticks } from '../jobs';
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

/** Output that shows an error has the site at which the error was thrown. */
function printer(stream: typeof stdout) {
  return (...args: unknown[]): void => {
    const { site } = execution;
    const text = format(...args);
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

export const virtualConsole = {
  ...{ log, info: log, debug: log, table: log, group: log, error, warn: error, trace: error },
  ...{ groupEnd: ignore, time: ignore, timeLog: ignore, timeEnd: ignore, count: ignore },
  ...{ dirxml: log, groupCollapsed: log, countReset: ignore, clear: ignore },
  dir(value: unknown, options?: object): void {
    log('%s', inspect(value, options));
  },
  assert(condition: unknown, ...args: unknown[]): void {
    if (!condition) error('Assertion failed:', ...args);
  },
};
