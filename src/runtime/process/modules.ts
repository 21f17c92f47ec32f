/** The closed list of built-in modules. Each is evaluated when the program first imports it. */

import { Buffer } from 'buffer';
import { propertyOf, setProperty } from '../built-ins';
import type { ProcessLink } from '../process-host';
import { MODULE_SUFFIXES, type ModuleTable, NAMED_FILES, type Probes } from '../realm';
import { latest } from './advice';
import { share, shareUnread } from './built-in-changes';
import { virtualConsole } from './utilities/console';
import { bufferFunctions } from './utilities/buffer';
import { NODE_API, partialApi } from './complete-api';
import { os } from './utilities/os';
import { host, program } from './current-realm';
import { noteInOwnCode } from './differences';
import { dnsPromises, lookup } from './net/dns';
import { keepAlive, turn } from './event-loop';
import { events } from './utilities/events';
import { callHost, currentSite, siteWithCallers, execution, unsupported } from './execution';
import { asserting, excuse, expectingFailures } from './failed-assertions';
import { virtualPath, virtualProcess } from './process';
import { markAsUncloneable } from './utilities/structured-clone';
import { timerPromises } from './utilities/timer-promises';
import { cryptoModule } from './utilities/web-crypto';
import { timerFunctions } from './timers';
import { loading, optional, refuseFeature, unsupportedApi } from './unsupported';

type AnyFunction = (...args: unknown[]) => unknown;

const link: ProcessLink = {
  services: host.services,
  site: siteWithCallers,
  callHost,
  asserting,
  expectingFailures,
  excuse,
  unsupported: (message) => unsupported(message, false),
  throwIfUnsupported: () => void (execution.throwsIfUnsupported = true),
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
    keepAlive(handle, true);
    return keepAlive.bind(undefined, handle, false);
  },
};

/** Many libraries import `assert` and never call it. */
function lazyAssert(load: () => AnyFunction, expectsError = false): unknown {
  const members = new Map<unknown, unknown>();
  const view: AnyFunction = new Proxy(() => undefined, {
    apply(_, __, args: unknown[]) {
      const isOwn = latest.package === '';
      if (isOwn) callHost(() => host.onAssert?.(currentSite()));
      const call = () => load()(...args);
      if (expectsError && args[0] instanceof Promise) args[0].catch(excuse);
      const evaluate = expectsError ? () => expectingFailures(call) : call;
      return isOwn ? asserting(evaluate) : evaluate();
    },
    has: (_, key) => key in load(),
    ownKeys: () => Reflect.ownKeys(load()),
    getOwnPropertyDescriptor(_, key) {
      const found = propertyOf(load(), key);
      if (found?.writable) found.value = Reflect.get(view, key) as unknown;
      // A proxy must report a property that its target lacks as configurable.
      return found && { ...found, configurable: true };
    },
    defineProperty: (_, key, given) => setProperty(load(), key, given),
    deleteProperty: (_, key) => setProperty(load(), key),
    get(_, key) {
      if (key === '__esModule') return undefined;
      const member: unknown = Reflect.get(load(), key);
      const isAssertion = Object.hasOwn(load(), key) && /^[a-z]/.test(String(key));
      if (!host.onAssert || typeof optional(member) !== 'function' || !isAssertion) return member;
      if (!members.has(member)) {
        const observed = lazyAssert(
          () => member as AnyFunction,
          key === 'throws' || key === 'rejects',
        );
        members.set(member, observed).set(observed, observed);
      }
      return members.get(member);
    },
  });
  return shareUnread(view, 'assert');
}

const assert = () => (require('./assert/assert') as typeof import('./assert/assert')).assert;
const files = () => require('./fs/fs') as typeof import('./fs/fs');
const streams = () => require('./streams/stream') as typeof import('./streams/stream');
const readline = () =>
  (require('./streams/readline') as typeof import('./streams/readline')).readline();
const small = () =>
  require('./utilities/small-modules') as typeof import('./utilities/small-modules');
const path = () =>
  withModule(
    (require('./utilities/path') as typeof import('./utilities/path')).path,
    'win32',
    'path/win32',
  );
const util = () => require('./utilities/util-module') as typeof import('./utilities/util-module');

/** Gives a module a member that is another module, which is evaluated on first use. */
function withModule(api: object, key: string, name: string): object {
  const get = () => requireBuiltIn(name);
  return Object.defineProperty(api, key, { get, enumerable: true, configurable: true });
}

/** Modules that have all members, or that add their own stand-ins. */
const COMPLETE: Record<string, () => unknown> = {
  assert: () => lazyAssert(assert),
  'assert/strict': () => lazyAssert(() => assert().strict),
  'path/posix': () => requireBuiltIn('path'),
  console: () => virtualConsole,
  process: () => virtualProcess,
  'stream/promises': () => streams().stream['promises'],
  'stream/web': () => streams().web().webStreams,
  zlib: () => (require('./utilities/zlib') as typeof import('./utilities/zlib')).zlib,
  'ringsim:process': () => link,
};

/** Modules whose other members stop the run. */
const PARTIAL: Record<string, () => object> = {
  async_hooks: () => ({ ...(require('./utilities/async-hooks') as object) }),
  buffer: () => ({ Buffer, atob, btoa, ...bufferFunctions }),
  cluster: () => small().cluster,
  crypto: cryptoModule,
  dgram: () => (require('./net/dgram') as typeof import('./net/dgram')).dgram,
  diagnostics_channel: () =>
    (require('./utilities/diagnostics-channel') as typeof import('./utilities/diagnostics-channel'))
      .diagnosticsChannel,
  dns: () => ({ lookup, promises: requireBuiltIn('dns/promises') }),
  'dns/promises': () => dnsPromises,
  events: () => events,
  fs: () => ({ ...files().fs, promises: requireBuiltIn('fs/promises') }),
  'fs/promises': () => files().fsPromises,
  http() {
    // A program gets the sockets of `http` without importing `net`, which completes their class.
    requireBuiltIn('net');
    return (require('./http/http') as typeof import('./http/http')).http;
  },
  https: () => (require('./http/https') as typeof import('./http/https')).https,
  module: () => ({ createRequire: requireFrom, globalPaths: [], isBuiltin: isNodeModule }),
  net: () => (require('./net/net') as typeof import('./net/net')).net,
  os: () => os,
  path,
  'path/win32': () => small().win32,
  perf_hooks: () => small().perfHooks,
  querystring: () =>
    (require('./utilities/querystring') as typeof import('./utilities/querystring')).querystring,
  readline: () => withModule(readline(), 'promises', 'readline/promises'),
  'readline/promises': readline,
  stream: () => streams().stream,
  'stream/consumers': () => streams().consumers,
  string_decoder: () => require('string_decoder') as object,
  timers: () => ({ ...timerFunctions, promises: timerPromises }),
  'timers/promises': () => timerPromises,
  tty: () => ({ isatty: () => false }),
  url: () => (require('./utilities/url') as typeof import('./utilities/url')).url,
  util: () => withModule(util().util, 'types', 'util/types'),
  'util/types': () => util().types(),
  v8: () => small().v8,
  worker_threads: () => ({ markAsUncloneable, isInternalThread: false, threadName: '' }),
};

export const loaded = new Map<string, unknown>();

function requireBuiltIn(name: string): unknown {
  if (!loaded.has(name)) {
    const module = COMPLETE[name]?.() ?? partialApi(name, PARTIAL[name]?.() ?? {});
    // A module that is not listed, such as `node:test`, has no known members.
    const isUnknown = typeof module === 'object' && Object.keys(module).length === 0;
    loaded.set(name, isUnknown ? unsupportedApi(name) : share(module, name));
  }
  return loaded.get(name);
}

function isNodeModule(name: string): boolean {
  const listed = NODE_API['module']!.constants!['builtinModules'] as string[];
  return (
    listed.includes(name.replace(/^node:/, '')) || (name.startsWith('node:') && name in NODE_API)
  );
}

export const getBuiltinModule = (name: string) =>
  isNodeModule(name) ? requireBuiltIn(name.replace(/^node:/, '')) : undefined;

/** The imports that the compiler left out of the bundle. */
export const externals: Probes['externals'] = { missing: [] };

function isBuiltIn(name: string): boolean {
  // Only a plug-in is given this module.
  if (name === 'ringsim') return loaded.has(name);
  return /^(node|ringsim):/.test(name) || isNodeModule(name);
}

export function requireModule(name: string): unknown {
  resolveModule(name);
  return loadModule(name, virtualPath(program.file), 'require');
}

type Files = ModuleTable['files'];
const IS_PATH = /^([./]|file:)/;

export function findModule(files: Files, path: string): Files[string] | undefined {
  const paths = [...MODULE_SUFFIXES.map((suffix) => path + suffix), path.replace(/js$/, 'ts')];
  return paths.map((each) => (Object.hasOwn(files, each) ? files[each] : undefined)).find(Boolean);
}

/** @param parent the path or URL that relative names start from */
function loadModule(name: string, parent: unknown, how: 'require' | 'import'): unknown {
  if (isBuiltIn(name)) return requireBuiltIn(name.replace(/^node:/, ''));
  const code = how === 'import' ? 'ERR_MODULE_NOT_FOUND' : undefined;
  const pathOf = (url: string) =>
    decodeURIComponent(new URL(url, new URL(String(parent), 'file:///')).pathname);
  const { files = {}, names = [] } = externals.table?.() ?? {};
  const known = names.filter((each) => each[1] === name);
  const own = known.find(([scope]) => scope === pathOf(''));
  const file = (own ?? known.find(([scope]) => scope === how) ?? known[0])?.[2];
  const path = file ?? (IS_PATH.test(name) ? pathOf(name).replace(/\/$/, '') : '');
  const named = Reflect.get(globalThis, Symbol.for(NAMED_FILES)) as Files | undefined;
  const load = findModule(Object.assign(files, named), path);
  if (load) {
    const exports = load() as { __esModule?: boolean } | null | undefined;
    return how === 'require' && exports?.__esModule ? chosenExport(exports) : exports;
  }
  resolveModule(name, code);
  // Packages try many paths for an add-on, and none could work.
  if (path.endsWith('.node')) refuseFeature(`the native add-on ${name} cannot be simulated`);
  if (!file && isAbsent(path)) throwNotFound(name, code);
  const fix =
    !own && !IS_PATH.test(name)
      ? `add the line \`() => ${how}('${name}');\` to your code`
      : path.includes('/node_modules/')
        ? `add the line \`() => ${how}('./PATH');\` to your code, with the relative path of ${path.slice(virtualPath('').length)}`
        : 'write its path or its directory in your code, as a string that starts with ./';
  refuseFeature(`the module ${name} was not compiled into the program; ${fix}`);
}

/** Whether a path in the project names no file, as when a package looks for optional settings. */
function isAbsent(path: string): boolean {
  if (!path.startsWith(virtualPath(''))) return false;
  const directory = path.slice(0, path.lastIndexOf('/') + 1);
  const { known, read } = program.project;
  const names = (known[directory] ??= read?.(directory) ?? '').split('\0');
  const paths = ['/', ...MODULE_SUFFIXES].map((suffix) => path + suffix);
  if (names.some((name) => [...paths, path.replace(/js$/, 'ts')].includes(directory + name)))
    return false;
  // The program may have written the file, unless its packages are still loading.
  return loading.isPackage || !paths.some(files().fs['existsSync'] as AnyFunction);
}

export function requireFrom(parent: unknown): typeof requireModule {
  const load = (name: string) => loadModule(name, parent, 'require');
  return Object.defineProperties(Object.assign(load, requireModule), CACHE_PROPERTY);
}

function isInstalled(module: string): boolean {
  const [name = ''] = /^(@[^/]+\/)?[^/]+/.exec(module) ?? [];
  const { known, read } = program.project;
  if (!Object.hasOwn(known, name)) known[name] = (name && read?.(name)) ?? '';
  return known[name] !== '';
}

function resolveModule(name: string, code = 'MODULE_NOT_FOUND'): string {
  if (isBuiltIn(name)) return name;
  const isPath = /^([./#]|file:)/.test(name);
  const mayExist = isPath || isInstalled(name);
  if (mayExist && !externals.missing.includes(name))
    return isPath ? name : virtualPath(`node_modules/${name}`);
  return throwNotFound(name, code);
}

export function throwNotFound(name: string, code = 'MODULE_NOT_FOUND'): never {
  throw Object.assign(new Error(`Cannot find module '${name}'`), { code });
}

requireModule.resolve = (name: string) => {
  if (!isBuiltIn(name)) noteInOwnCode('calls require.resolve, which does not look for files');
  return resolveModule(name);
};
requireModule.main = moduleFields(program.file);

const cache = {};
function useCache(): object {
  // Packages such as fastify read it only to improve their messages.
  noteInOwnCode('uses require.cache, which neither lists nor replaces modules');
  return share(cache, 'require.cache');
}
const CACHE_PROPERTY = { cache: { get: useCache, set: useCache } };
Object.defineProperties(requireModule, CACHE_PROPERTY);

/** Returns the fields of a CommonJS `module` that the bundler omits. */
export function moduleFields(file: string): object {
  const filename = virtualPath(file);
  const path = filename.slice(0, filename.lastIndexOf('/'));
  const id = file === program.file ? '.' : filename;
  const load = (name: string) => loadModule(name, filename, 'require');
  return { id, filename, path, paths: [], children: [], require: load };
}

/** Returns the namespace that `import` gives for a module that the bundler could not follow. */
export function importModule(given: string | URL, file = ''): unknown {
  const specifier = String(given);
  const exports = Object(loadModule(specifier, virtualPath(file), 'import')) as {
    __esModule?: boolean;
  };
  return !isBuiltIn(specifier) && exports.__esModule ? exports : namespaceOf(exports);
}

const chosenExport = (all: object) => ('module.exports' in all ? all['module.exports'] : all);

export function requireNamespace(all: object): unknown {
  // Node.js sets the flag only beside a default export. TypeScript that becomes CommonJS always has it.
  if (!('__esModule' in all) && ('default' in all || !(Symbol.toStringTag in all)))
    Object.defineProperty(all, '__esModule', { value: true });
  return chosenExport(all);
}

export function importMeta(file: string, main: boolean): object {
  const urlOf = (path: string) => new URL(`file://${virtualPath(path)}`).href;
  const url = urlOf(file);
  const filename = virtualPath(file);
  const resolve = (given: unknown) => {
    const name = String(given);
    if (/^(\.\.?$|\.{0,2}\/|\w+:)/.test(name)) return new URL(name, url).href;
    if (isBuiltIn(name)) return `node:${name}`;
    const found = externals.resolved?.find((each) => each[0] === file && each[1] === name);
    if (found) return urlOf(found[2]);
    resolveModule(name, 'ERR_MODULE_NOT_FOUND');
    const fix = 'pass the name of an exported file as a string literal';
    return refuseFeature(`import.meta.resolve cannot find ${name} in the simulation; ${fix}`);
  };
  return { dirname: filename.slice(0, filename.lastIndexOf('/')), filename, main, resolve, url };
}

export function namespaceOf(module: object): object {
  return new Proxy(module, {
    get: (_, key): unknown => (key === 'default' ? module : Reflect.get(module, key)),
  });
}
