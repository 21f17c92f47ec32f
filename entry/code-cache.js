'use strict';
// Loads a bundle with the V8 bytecode that `make` saved next to it, which avoids compiling it.
const { Buffer } = require('node:buffer');
const { createHash } = require('node:crypto');
const { readFileSync, writeFileSync } = require('node:fs');
const { createRequire } = require('node:module');
const { dirname } = require('node:path');
const { Script } = require('node:vm');

const DIGEST_BYTES = 20;

/** V8 compares only the length of the source, and may crash on damaged bytecode. */
function digestOf(source, bytecode) {
  const hash = createHash('sha1').update(process.version + process.arch);
  return hash.update(source).update(bytecode).digest();
}

/** Returns undefined unless the file is intact and matches the source and this Node.js. */
function readBytecode(file, source) {
  try {
    const content = readFileSync(file);
    const bytecode = content.subarray(DIGEST_BYTES);
    const isValid = digestOf(source, bytecode).equals(content.subarray(0, DIGEST_BYTES));
    return isValid ? bytecode : undefined;
  } catch {
    return undefined;
  }
}

/** Evaluates a CommonJS bundle that does not use `import()`. Only `saveCache` writes anything. */
module.exports = (bundle) => {
  const file = `${bundle}.cache`;
  const source = readFileSync(bundle);
  const script = new Script(`(function (module, require, __filename, __dirname) {${source}\n})`, {
    filename: bundle,
    cachedData: readBytecode(file, source),
  });
  const loaded = { exports: {} };
  script.runInThisContext()(loaded, createRequire(bundle), bundle, dirname(bundle));
  return {
    exports: loaded.exports,
    isCached: script.cachedDataRejected === false,
    /** Saves the bytecode of every function that has run so far. */
    saveCache() {
      const bytecode = script.createCachedData();
      writeFileSync(file, Buffer.concat([digestOf(source, bytecode), bytecode]));
    },
  };
};
