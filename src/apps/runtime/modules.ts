/** The closed list of built-in modules. Each is evaluated when the program first imports it. */

import type { ProcessLink } from '../process-types';
import { virtualConsole } from './console';
import { nodeCrypto } from './crypto';
import { host } from './current-realm';
import { handles, turn } from './event-loop';
import { events } from './events';
import { callHost, currentSite, execution, unsupported } from './execution';
import { performance, virtualProcess } from './process';
import { timerPromises } from './timer-promises';
import { timerFunctions } from './timers';
import { partialApi, rejectApi, unsupportedApi } from './unsupported';
import { util } from './util';

type AnyFunction = (...args: unknown[]) => unknown;

const link: ProcessLink = {
  services: host.services,
  site: currentSite,
  callHost,
  unsupported,
  asTurn(callback) {
    const { site } = execution;
    return (...args) => {
      turn(() => {
        callback(...args);
      }, site);
    };
  },
  keepAlive() {
    const handle = {};
    handles.add(handle);
    return () => void handles.delete(handle);
  },
};

const BUFFER_LIMITS = { MAX_LENGTH: 0x7fffffff, MAX_STRING_LENGTH: 0x1fffffe8 };

/** Nothing can subscribe, so clients skip their tracing. */
const channel = () =>
  partialApi('diagnostics_channel', { hasSubscribers: false, publish: () => undefined });

/** There is no `AsyncLocalStorage`, so a resource has no context to restore. */
class AsyncResource {
  static bind = (callback: AnyFunction) => callback;

  runInAsyncScope(callback: AnyFunction, self: unknown, ...args: unknown[]): unknown {
    return callback.apply(self, args);
  }
}

/** A simulated host's name is also its address. Connecting to an unknown one stops the run. */
const dnsPromises = { lookup: (address: string) => Promise.resolve({ address, family: 4 }) };

/** ioredis 5 reads its own version for CLIENT SETINFO, and has a fallback if that fails. */
function readFile(path: unknown): Promise<never> {
  if (!/\/ioredis[^/]*\/package\.json$/.test(String(path))) rejectApi('fs.promises.readFile');
  return Promise.reject(new Error('ENOENT: no such file or directory'));
}

/** Many libraries import `assert` and never call it, and it is slow to evaluate. */
function lazyAssert(load: () => AnyFunction): unknown {
  return new Proxy(() => undefined, {
    apply: (_, __, args: unknown[]) => load()(...args),
    get: (_, key) => (key === '__esModule' ? undefined : (Reflect.get(load(), key) as unknown)),
  });
}

const assert = () => require('assert') as AnyFunction & { strict: AnyFunction };
const stream = () => require('stream') as { promises: object };

/** Modules that have all members. */
const COMPLETE: Record<string, () => unknown> = {
  assert: () => lazyAssert(assert),
  'assert/strict': () => lazyAssert(() => assert().strict),
  console: () => virtualConsole,
  events: () => events,
  path: () => require('path-browserify') as unknown,
  'path/posix': () => require('path-browserify') as unknown,
  process: () => virtualProcess,
  stream,
  'stream/promises': () => stream().promises,
  string_decoder: () => require('string_decoder') as unknown,
  'ringsim:process': () => link,
};

/** Modules whose other members stop the run. */
const PARTIAL: Record<string, () => object> = {
  async_hooks: () => ({ AsyncResource }),
  buffer: () => ({ ...(require('buffer') as object), atob, btoa, constants: BUFFER_LIMITS }),
  crypto: () => nodeCrypto,
  diagnostics_channel: () => ({ channel, tracingChannel: channel }),
  dns: () => ({ promises: requireBuiltIn('dns/promises') }),
  'dns/promises': () => dnsPromises,
  fs: () => ({ promises: partialApi('fs.promises', { readFile }) }),
  module: () => ({ createRequire: () => requireModule }),
  net: () => (require('./net') as typeof import('./net')).net,
  os: () => ({ EOL: '\n', hostname: () => host.hostname, platform: () => 'linux' }),
  perf_hooks: () => ({ performance: partialApi('performance', performance) }),
  timers: () => ({ ...timerFunctions, promises: timerPromises }),
  'timers/promises': () => timerPromises,
  tty: () => ({ isatty: () => false }),
  url: () => ({
    URL,
    URLSearchParams,
    parse: (...args: unknown[]) => (require('url') as { parse: AnyFunction }).parse(...args),
    fileURLToPath: (url: string | URL) => decodeURIComponent(new URL(url).pathname),
    pathToFileURL: (path: string) => new URL(path, `file://${virtualProcess.cwd()}/`),
  }),
  util: () => util,
};

const loaded = new Map<string, unknown>();

function requireBuiltIn(name: string): unknown {
  if (!loaded.has(name)) {
    const members = PARTIAL[name]?.();
    loaded.set(
      name,
      members ? partialApi(name, members) : (COMPLETE[name]?.() ?? unsupportedApi(name)),
    );
  }
  return loaded.get(name);
}

/** The imports that the compiler left out of the bundle. */
export const externals = { builtIn: [] as readonly string[], missing: [] as readonly string[] };

export function requireModule(specifier: string): unknown {
  const name = specifier.replace(/^node:/, '');
  const isKnown = Object.hasOwn(COMPLETE, name) || Object.hasOwn(PARTIAL, name);
  if (isKnown || name !== specifier || externals.builtIn.includes(name))
    return requireBuiltIn(name);
  if (externals.missing.includes(name)) {
    throw Object.assign(new Error(`Cannot find module '${name}'`), { code: 'MODULE_NOT_FOUND' });
  }
  unsupported(`the module ${name} was not compiled into the program; import it by a literal name`);
}

/** Returns the namespace that `import` gives for a built-in module. */
export function importModule(specifier: string): unknown {
  const module = requireModule(specifier) as object;
  return new Proxy(module, {
    get: (_, key): unknown => (key === 'default' ? module : Reflect.get(module, key)),
  });
}
