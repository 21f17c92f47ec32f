// Lists the exports of Node.js's modules for the application runtime. Run it with Node.js 20 on Linux:
// node --no-warnings scripts/build/node-api.js > src/runtime/process/node-api.json

const { builtinModules } = require('node:module');

const isPlain = (value) =>
  Object(value) !== value ||
  ([null, Object.prototype, Array.prototype].includes(Object.getPrototypeOf(value)) &&
    Object.values(value).every(isPlain));
/** Other data depends on the machine, so it gets a stand-in, as functions do. */
const CONSTANT =
  /^([A-Z][A-Z\d_]+|constants|builtinModules|kMaxLength|kStringMaxLength|is[A-Z].*|threadId|parentPort|workerData|maxHeaderSize|devNull)$/;

function describe(name, api) {
  const [members, constants] = [[], {}];
  for (const key in api) {
    if (key.startsWith('_') || api[key] === undefined) continue;
    if (CONSTANT.test(key) && isPlain(api[key])) constants[key] = api[key];
    else if (typeof api[key] === 'function' || name !== 'process') members.push(key);
  }
  return `"${name}": ${JSON.stringify({ members: members.join(' '), constants })}`;
}

const lines = builtinModules
  .filter((name) => !name.startsWith('_'))
  // Loading `domain` or `repl` changes `events` and `process`.
  .sort((a, b) => /domain|repl/.test(a) - /domain|repl/.test(b))
  .map((name) => describe(name, require(name)));
lines.push(
  describe('performance', globalThis.performance),
  describe('webcrypto', globalThis.crypto),
);
process.stdout.write(`{\n${lines.join(',\n')}\n}\n`);
