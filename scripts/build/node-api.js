// Describes the API of the Node.js that runs it. The compiler runs it to find what a later release
// has added. To update the description that the runtime has, run it on Linux:
// node --no-warnings scripts/build/node-api.js > src/runtime/process/node-api.json

const { builtinModules } = require('node:module');
const EventEmitter = require('node:events');
const { Duplex, Readable, Stream, Transform, Writable } = require('node:stream');
const { runInNewContext } = require('node:vm');

/** Data that describes the machine or the process that runs this script. Only its name is kept. */
const LOCAL =
  /^(process\.(env|argv0?|exec(Argv|Path)|p?pid|title|versions?|config|features|release|arch|platform|moduleLoadList)|performance\.timeOrigin|module\.(globalPaths|_pathCache)|tls\.rootCertificates|constants\.\w+List)$/;
const OMITTED = [
  /^function .*\.(length|name|prototype|arguments|caller)$|\.constructor$/,
  // The state of this process.
  /process\.noProcessWarnings|stdout\._/,
  // Simulated instances have these as fields.
  /http\.\w+\.prototype\.(path|socket)$/,
  // A stream calls this if it exists, so it cannot have a stand-in.
  /\._construct$/,
];
/** No member of these works, so the members of their classes cannot be reached. */
const UNSIMULATED =
  /^(child_process|cluster|domain|http2|inspector.*|module|repl|sys|tls|tty|v8|vm|wasi|worker_threads)$/;
/** The globals of the language that the runtime replaces. It shares the others with the engine. */
const REPLACED =
  /^(Atomics|Date|FinalizationRegistry|Promise|SharedArrayBuffer|WeakRef|WebAssembly)$/;
const OF_LANGUAGE = runInNewContext('Object.getOwnPropertyNames(globalThis)');

const SYMBOLS = new Map(Object.getOwnPropertyNames(Symbol).map((key) => [Symbol[key], `@${key}`]));
const nameOf = (key) => (typeof key === 'string' ? key : SYMBOLS.get(key));

const isObject = (value) => Object(value) === value;
const isPlain = (value) =>
  isObject(value)
    ? [null, Object.prototype, Array.prototype].includes(Object.getPrototypeOf(value)) &&
      Object.getOwnPropertyNames(value).every((key) => isPlain(value[key]))
    : typeof value !== 'symbol';

/** These have all of their members, so their subclasses need not repeat them. */
const BASES = [
  Object,
  Error,
  Uint8Array,
  EventEmitter,
  Stream,
  Readable,
  Writable,
  Duplex,
  Transform,
];

/** Returns an object and the prototypes that it inherits members from. */
function chainOf(object) {
  const next = typeof object === 'function' ? null : Object.getPrototypeOf(object);
  const isInstance = !Object.hasOwn(object, 'constructor') && next !== Object.prototype;
  const isLast =
    next === null || (!isInstance && BASES.some(({ prototype }) => prototype === next));
  return isLast ? [object] : [object, ...chainOf(next)];
}

function flagsOf(object, key) {
  const { enumerable, writable, configurable, get, set } = Object.getOwnPropertyDescriptor(
    object,
    key,
  );
  const flags = { e: enumerable, w: writable || set, c: configurable, a: get };
  return Object.keys(flags)
    .filter((flag) => flags[flag])
    .join('');
}

/** Most members of a table of constants have the same flags, so only the others are listed. */
function describeTable(path, table) {
  const keys = Array.isArray(table) ? [] : Object.keys(table);
  if (keys.length === 0) return {};
  const usual = flagsOf(table, keys[keys.length >> 1]);
  const others = Reflect.ownKeys(table).filter((key) => flagsOf(table, key) !== usual);
  const { members, constants } = describe(path, table, others);
  const tables = keys.filter((key) => isObject(table[key]));
  return withoutEmpty({
    members: { ...members, ...((usual !== 'ewc' || tables.length > 0) && { [usual]: '*' }) },
    constants,
    parts: describe(path, table, tables).parts,
  });
}

/** The deprecation of a constructor wraps it in a function with another name. */
const classNameOf = (value) =>
  (value?.name === 'deprecated' ? value.prototype.constructor : value)?.name;

function hasParts(path, key, value) {
  if (path === 'global' && OF_LANGUAGE.includes(key)) return REPLACED.test(key);
  // An alias, such as `net.Stream`, is described under the name of its class.
  const isAlias = /^[A-Z]/.test(key) && classNameOf(value) !== key;
  const isExport = !path.includes('.') && !UNSIMULATED.test(path);
  return typeof value === 'function' && isExport && !isAlias;
}

/** Returns a `Shape`, as `complete-api.ts` defines it. */
function describe(path, object, keys = chainOf(object).flatMap(Reflect.ownKeys)) {
  const members = {};
  const constants = {};
  const parts = {};
  const chain = chainOf(object);
  for (const key of new Set(keys.filter(nameOf))) {
    const name = nameOf(key);
    const owner = chain.find((each) => Object.hasOwn(each, key));
    if (OMITTED.some((each) => each.test(`${typeof object} ${path}.${name}`))) continue;
    const hasValue = !(path.endsWith('.prototype') && object.__lookupGetter__(key));
    // Reading comes first, because Node.js then replaces the getter of a lazy member.
    const value = hasValue ? object[key] : null;
    const inherited = path.endsWith('.prototype') ? `${flagsOf(owner, key)}i` : 'ewci';
    const flags =
      (owner === object ? flagsOf(owner, key) : inherited) + (value === undefined ? 'u' : '');
    members[flags] = `${members[flags] ?? ''} ${name}`.trim();
    if (!hasValue || LOCAL.test(`${path}.${name}`) || value === object) continue;
    if (hasParts(path, name, value)) parts[name] = describe(`${path}.${name}`, value);
    else if (isPlain(value) && !OF_LANGUAGE.includes(key)) {
      constants[name] = value;
      if (isObject(value)) parts[name] = describeTable(`${path}.${name}`, value);
    }
  }
  const isClass =
    typeof object === 'function' && /^[A-Z]/.test(classNameOf(object)) && object.prototype;
  if (isClass) parts.prototype = describe(`${path}.prototype`, object.prototype);
  return withoutEmpty({
    members,
    constants,
    parts: withoutEmpty(parts),
    isCallable: isClass && /^function(?!.*\[native)/.test(Function.prototype.toString.call(object)),
  });
}

function withoutEmpty(object) {
  const hasContent = ([, value]) => value && (!isObject(value) || Object.keys(value).length > 0);
  return Object.fromEntries(Object.entries(object).filter(hasContent));
}

const { crypto, performance } = globalThis;
/** The class of the real `process.stdout` depends on where it leads. */
const INSTANCES = { performance, 'crypto.webcrypto': crypto, 'process.stdout': new Writable() };

const shapes = new Map([
  ['global', { version: process.version, ...describe('global', globalThis) }],
  ...Object.entries(INSTANCES).map(([name, api]) => [name, describe(name, api)]),
  ...builtinModules
    .filter((name) => !name.startsWith('_'))
    // Loading `domain` or `repl` changes `events` and `process`.
    .sort((a, b) => /domain|repl/.test(a) - /domain|repl/.test(b))
    // No module that needs the prefix is simulated.
    .map((name) => [name, name.startsWith('node:') ? {} : describe(name, require(name))]),
]);
// JSON has no name for infinity, but a number can overflow.
const textOf = (shape) =>
  JSON.stringify(shape, (_, value) => (value === Infinity ? '1e999' : value)).replaceAll(
    '"1e999"',
    '1e999',
  );
process.stdout.write(
  `{\n${[...shapes].map(([name, shape]) => `"${name}": ${textOf(shape)}`).join(',\n')}\n}\n`,
);
