// Describes the API of Node.js for the application runtime. Run it with Node.js 20 on Linux, and
// pass the executables of the newer releases:
// node --no-warnings scripts/build/node-api.js NODE_24 NODE_26 > src/runtime/process/node-api.json

const { execFileSync } = require('node:child_process');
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
  // Instances have these as fields, which newer releases have moved to the prototype.
  /Stats\.prototype\.[a-z]+time$|http\.\w+\.prototype\.(path|socket)$/,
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

/** Describes the objects that the runtime shares with the engine. */
function describeLanguage() {
  const iterators = Object.getPrototypeOf(Object.getPrototypeOf([].values()));
  const objects = OF_LANGUAGE.filter((name) => /^(?!Intl|Iterator)[A-Z]/.test(name))
    .filter((name) => !REPLACED.test(name))
    .flatMap((name) => [
      [name, globalThis[name]],
      [`${name}.prototype`, globalThis[name].prototype],
    ]);
  const namesOf = (object) =>
    Reflect.ownKeys(Object(object))
      .filter((key) => key !== 'constructor')
      .map(nameOf)
      .join(' ');
  const parts = [...objects, ['Iterator.prototype', iterators]].map(([name, object]) => [
    name,
    { members: { wc: namesOf(object) } },
  ]);
  return { parts: Object.fromEntries(parts) };
}

const namesIn = (...lists) => lists.join(' ').split(' ').filter(Boolean);
const membersOf = (shape) => namesIn(...Object.values(shape.members ?? {}));

/** Adds the members and constants that only a newer release has. Existing ones stay as they are. */
function addNewer(shape, newer) {
  const known = [...membersOf(shape), ...namesIn(shape.newer), '*'];
  for (const name of membersOf(newer).filter((each) => !known.includes(each))) {
    if (typeof newer.constants?.[name] !== 'number')
      shape.newer = namesIn(shape.newer, name).join(' ');
    else {
      (shape.constants ??= {})[name] = newer.constants[name];
      (shape.members ??= {}).c = namesIn(shape.members.c, name).join(' ');
    }
  }
  const table = shape.constants?.constants;
  if (table) shape.constants.constants = { ...table, ...newer.constants.constants, ...table };
  for (const [name, part] of Object.entries(newer.parts ?? {}))
    if (shape.parts?.[name] && !shape.constants?.[name]) addNewer(shape.parts[name], part);
}

const shapes = new Map([
  ['global', { version: process.version, ...describe('global', globalThis) }],
  ['language', describeLanguage()],
  ...Object.entries(INSTANCES).map(([name, api]) => [name, describe(name, api)]),
  ...builtinModules
    .filter((name) => !name.startsWith('_'))
    // Loading `domain` or `repl` changes `events` and `process`.
    .sort((a, b) => /domain|repl/.test(a) - /domain|repl/.test(b))
    // No module that needs the prefix is simulated.
    .map((name) => [name, name.startsWith('node:') ? {} : describe(name, require(name))]),
]);
const executables = process.argv.slice(2);
for (const executable of executables) {
  const newer = JSON.parse(execFileSync(executable, ['--no-warnings', __filename]));
  // Some builds of Node.js 26 omit the first, and the second needs a flag.
  addNewer(shapes.get('global'), { members: { wc: 'Temporal EventSource' } });
  (shapes.get('global').newerVersions ??= []).push(newer.global.version);
  for (const [name, shape] of Object.entries(newer)) {
    if (shapes.has(name)) addNewer(shapes.get(name), shape);
    else shapes.set(name, {});
  }
}
if (executables.length > 0) {
  // Every engine has the members of Node.js 20.
  const parts = Object.entries(shapes.get('language').parts).map(([name, { newer }]) => [
    name,
    newer && { newer },
  ]);
  shapes.set('language', { parts: Object.fromEntries(parts) });
}
// JSON has no name for infinity, but a number can overflow.
const textOf = (shape) =>
  JSON.stringify(shape, (_, value) => (value === Infinity ? '1e999' : value)).replaceAll(
    '"1e999"',
    '1e999',
  );
process.stdout.write(
  `{\n${[...shapes].map(([name, shape]) => `"${name}": ${textOf(shape)}`).join(',\n')}\n}\n`,
);
