// Describes the API of Node.js for the application runtime. Run it with Node.js 20 on Linux:
// node --no-warnings scripts/build/node-api.js > src/runtime/process/node-api.json

const { builtinModules } = require('node:module');
const EventEmitter = require('node:events');
const { Duplex, Readable, Stream, Transform, Writable } = require('node:stream');
const { runInNewContext } = require('node:vm');

/** Data that describes the machine or the process that runs this script. */
const LOCAL =
  /^(process\.(env|argv0?|exec(Argv|Path)|p?pid|title|versions?|config|features|release|arch|platform|moduleLoadList|mainModule|noProcessWarnings)|performance\.timeOrigin)$/;
/** These get a stand-in, although they are data. */
const OPAQUE = /^(module\.(Module\.)?globalPaths|tls\.rootCertificates|constants\.\w+List)$/;
/** No member of these modules works, so the members of their classes cannot be reached. */
const UNSIMULATED =
  /^(child_process|cluster|domain|http2|inspector.*|repl|tls|v8|vm|wasi|worker_threads)$/;

const isObject = (value) => Object(value) === value;
const isPlain = (value) =>
  isObject(value)
    ? [null, Object.prototype, Array.prototype].includes(Object.getPrototypeOf(value)) &&
      Object.values(value).every(isPlain)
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
  const isLast = next === null || BASES.some(({ prototype }) => prototype === next);
  return isLast ? [object] : [object, ...chainOf(next)];
}

function publicKeys(object) {
  const keys = new Set(chainOf(object).flatMap(Object.getOwnPropertyNames));
  // A module such as `cluster` is itself an emitter.
  if (object instanceof EventEmitter && !Object.hasOwn(object, 'constructor'))
    for (const key in object) keys.add(key);
  const ofFunctions = typeof object === 'function' ? Function.prototype : { constructor: null };
  return [...keys].filter(
    (key) =>
      !/^(_|super_$|prototype$|withoutStackTrace$)/.test(key) && !Object.hasOwn(ofFunctions, key),
  );
}

/** Returns a `Shape`, as `complete-api.ts` defines it. */
function describe(path, object, keys = publicKeys(object)) {
  const [members, accessors, constants, parts] = [[], [], {}, {}];
  const isPrototype = path.endsWith('.prototype');
  for (const key of keys) {
    if (isPrototype && object.__lookupGetter__(key)) {
      accessors.push(key);
      continue;
    }
    const [name, value] = [`${path}.${key}`, object[key]];
    if (value === undefined || LOCAL.test(name)) continue;
    if (isPlain(value) && !OPAQUE.test(name)) constants[key] = value;
    else members.push(key);
    // An alias, such as `net.Stream`, is described under the name of its class.
    const isAlias = /^[A-Z]/.test(key) && typeof value === 'function' && value.name !== key;
    const isExport = !path.includes('.') && !UNSIMULATED.test(path);
    if (typeof value === 'function' && isExport && !isAlias && value !== object)
      parts[key] = describe(name, value);
  }
  const isClass = typeof object === 'function' && /^[A-Z]/.test(object.name) && object.prototype;
  if (isClass) parts.prototype = describe(`${path}.prototype`, object.prototype);
  return withoutEmpty({
    members: members.join(' '),
    accessors: accessors.join(' '),
    constants,
    parts: withoutEmpty(parts),
    tag: Object.getOwnPropertyDescriptor(object, Symbol.toStringTag)?.value,
    isCallable: isClass && /^function/.test(Function.prototype.toString.call(object)),
  });
}

function withoutEmpty(object) {
  const hasContent = ([, value]) => value && (!isObject(value) || Object.keys(value).length > 0);
  return Object.fromEntries(Object.entries(object).filter(hasContent));
}

const { crypto, performance } = globalThis;
/** The class of the real `process.stdout` depends on where it leads. */
const INSTANCES = { performance, 'crypto.webcrypto': crypto, 'process.stdout': new Writable() };

const ofLanguage = runInNewContext('Object.getOwnPropertyNames(globalThis)');
const ownGlobals = publicKeys(globalThis).filter((key) => !ofLanguage.includes(key));
const shapes = [
  ['global', describe('global', globalThis, ownGlobals)],
  ...Object.entries(INSTANCES).map(([name, api]) => {
    const keys = new Set([...publicKeys(Object.getPrototypeOf(api)), ...publicKeys(api)]);
    return [name, describe(name, api, keys)];
  }),
  ...builtinModules
    .filter((name) => !name.startsWith('_'))
    // Loading `domain` or `repl` changes `events` and `process`.
    .sort((a, b) => /domain|repl/.test(a) - /domain|repl/.test(b))
    .map((name) => [name, describe(name, require(name))]),
];
// JSON has no name for infinity, but a number can overflow.
const textOf = (shape) =>
  JSON.stringify(shape, (_, value) => (value === Infinity ? '1e999' : value)).replaceAll(
    '"1e999"',
    '1e999',
  );
process.stdout.write(
  `{\n${shapes.map(([name, shape]) => `"${name}": ${textOf(shape)}`).join(',\n')}\n}\n`,
);
