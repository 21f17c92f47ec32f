/**
 * `process` and `performance`. They describe the same machine on every platform.
 *
 * Only `emitWarning` and `util.deprecate` cause a `warning` event. An `exit` listener cannot change
 * the exit code of an uncaught error.
 */

import { WORKING_DIRECTORY } from '../process-types';
import { privately } from './built-in-changes';
import { stderr, stdout, virtualConsole } from './utilities/console';
import { host, program } from './current-realm';
import { noteDifference } from './differences';
import { exit, processEvents, raise } from './event-loop';
import { nextTick } from './jobs';
import { invalidType } from './node-errors';
import { monotonicMs, timerFunctions } from './timers';
import { rejectApi, withStandIns } from './unsupported';

const VERSION = '26.15.1';

export const DIRECTORY = WORKING_DIRECTORY;

const startMs = host.monotonicMs();
const now = () => monotonicMs() - startMs;

export const performance = {
  now,
  timeOrigin: host.wallMs(),
  // Code takes no time.
  eventLoopUtilization: (since = { idle: 0 }) => ({
    idle: now() - since.idle,
    active: 0,
    utilization: 0,
  }),
  markResourceTiming: () => undefined,
};

function nanoseconds(): bigint {
  return BigInt(Math.round(monotonicMs() * 1000)) * 1000n;
}

function hrtime([seconds, nanos]: readonly [number, number] = [0, 0]): [number, number] {
  const elapsed = nanoseconds() - BigInt(seconds) * 1_000_000_000n - BigInt(nanos);
  return [Number(elapsed / 1_000_000_000n), Number(elapsed % 1_000_000_000n)];
}

/** A shutdown handler often ends by removing itself and raising its signal again. */
function kill(pid: unknown, signal: unknown = 'SIGTERM'): true {
  if (pid !== host.pid || signal !== 'SIGTERM') rejectApi('process.kill');
  if (processEvents.listenerCount('SIGTERM') === 0) raise('SIGTERM');
  timerFunctions.setImmediate(raise.bind(undefined, 'SIGTERM')).unref();
  return true;
}

export function emitWarning(given: unknown, second?: unknown, third?: unknown): void {
  if (typeof given !== 'string' && !(given instanceof Error))
    throw invalidType('warning', 'string or an instance of Error');
  const options = typeof second === 'string' ? { type: second, code: third } : second;
  const { type = 'Warning', code, detail } = Object(options) as Record<string, unknown>;
  const fields = Object.entries({ name: type, code, detail }).filter(
    ([, each]) => typeof each === 'string',
  );
  const warning =
    given instanceof Error ? given : Object.assign(new Error(given), Object.fromEntries(fields));
  const flags = processEvents as { noDeprecation?: unknown; throwDeprecation?: unknown };
  if (warning.name === 'DeprecationWarning' && flags.noDeprecation) return;
  if (warning.name === 'DeprecationWarning' && flags.throwDeprecation) {
    nextTick(() => {
      throw warning;
    });
    return;
  }
  virtualConsole.warn('Warning: %s', warning.message);
  if (processEvents.listenerCount('warning') > 0)
    nextTick(() => processEvents.emit('warning', warning));
}

/** Returns the path that a bundled file has in the process. */
export function virtualPath(file: string): string {
  return `${DIRECTORY}/${file.replace(/^(\.\.\/)+/, '')}`;
}

export function checkTimeZone(zone: string | undefined): void {
  if (zone !== undefined && !/^((Etc\/)?(UTC|GMT))?$/.test(zone))
    noteDifference('has the variable TZ, but dates stay in UTC');
}

const env = privately({ ...host.env }, (value, name) => {
  if (name === 'TZ') checkTimeZone(String(value));
  return String(value);
});

const callerOf =
  (method: string) => (target: Record<PropertyKey, (() => void) | undefined> | undefined) => {
    (target?.[Symbol.for(`nodejs.${method}`)] ?? target?.[method])?.call(target);
  };

export const virtualProcess = Object.assign(processEvents, {
  [Symbol.toStringTag]: 'process',
  argv: privately(['node', virtualPath(program.file), ...host.args]),
  execArgv: privately([]),
  execPath: 'node',
  env,
  pid: host.pid,
  ppid: 1,
  argv0: 'node',
  config: { variables: {} },
  features: { require_module: true, typescript: 'strip' },
  title: 'node',
  platform: 'linux',
  arch: 'x64',
  version: `v${VERSION}`,
  versions: { node: VERSION },
  release: { name: 'node' },
  stdin: withStandIns('process.stdin', { fd: 0, isTTY: undefined }),
  stdout,
  stderr,
  exit,
  kill,
  nextTick,
  ref: callerOf('ref'),
  unref: callerOf('unref'),
  hrtime: Object.assign(hrtime, { bigint: nanoseconds }),
  uptime: () => now() / 1000,
  cwd: () => program.project.directory ?? DIRECTORY,
  emitWarning,
});
