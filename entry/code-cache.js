'use strict';
// Loads a bundle with saved V8 bytecode, which avoids compiling it. `make` saves the bytecode next
// to the bundle. It is valid for only one version of Node.js, so an installed package keeps its own
// in the user's cache directory.
const { Buffer } = require('node:buffer');
const fs = require('node:fs');
const { dirname, isAbsolute, join } = require('node:path');
const { Script } = require('node:vm');
const zlib = require('node:zlib');

const CHECKSUM_BYTES = 4;
/** Each installation, command and version of Node.js adds a file of a few megabytes. */
const FILES_MAX = 32;
/** The compiler's entries have longer names, and it removes them itself. */
const FILE_NAME = /^[\da-f]{1,8}\.cache/;

function checksumOf(...parts) {
  return [process.version + process.arch, ...parts].reduce((sum, part) => zlib.crc32(part, sum), 0);
}

/**
 * Returns undefined unless the file is intact and matches the source and this Node.js. V8 compares
 * only the length of the source, and may crash on damaged bytecode.
 */
function readBytecode(file, source) {
  try {
    const content = fs.readFileSync(file);
    const bytecode = content.subarray(CHECKSUM_BYTES);
    return checksumOf(source, bytecode) === content.readUInt32LE() ? bytecode : undefined;
  } catch {
    return undefined;
  }
}

/** Replaces the file atomically, because other runs may be reading it. */
function writeBytecode(file, source, bytecode) {
  const checksum = Buffer.alloc(CHECKSUM_BYTES);
  checksum.writeUInt32LE(checksumOf(source, bytecode));
  const temporary = `${file}.${process.pid}.tmp`;
  try {
    fs.writeFileSync(temporary, Buffer.concat([checksum, bytecode]));
    fs.renameSync(temporary, file);
  } finally {
    fs.rmSync(temporary, { force: true });
  }
}

/** Returns undefined unless there is a cache directory that only this user can write to. */
function userCacheFile(name) {
  const { XDG_CACHE_HOME, LOCALAPPDATA, HOME } = process.env;
  const root = XDG_CACHE_HOME || LOCALAPPDATA || join(HOME ?? '', '.cache');
  if (!isAbsolute(root)) return undefined;
  const directory = join(root, 'ringsim');
  try {
    for (const each of [root, directory]) if (!fs.existsSync(each)) fs.mkdirSync(each, 0o700);
    const { uid, mode } = fs.statSync(directory);
    // Windows has neither user ids nor modes.
    const isPrivate = process.getuid === undefined || (uid === process.getuid() && !(mode & 0o022));
    return isPrivate ? join(directory, `${checksumOf(name).toString(16)}.cache`) : undefined;
  } catch {
    return undefined;
  }
}

function removeOldest(directory) {
  const names = fs.readdirSync(directory).filter((name) => FILE_NAME.test(name));
  const files = names.map((name) => join(directory, name));
  files.sort((a, b) => fs.statSync(b).mtimeMs - fs.statSync(a).mtimeMs);
  for (const file of files.slice(FILES_MAX)) fs.rmSync(file, { force: true });
}

// `import()` fails in cached code, and in whatever that code evaluates itself.
globalThis[Symbol.for('ringsim.evaluate')] = (source) => (0, eval)(source);

/**
 * Evaluates a CommonJS bundle, which must not call `import()`.
 * @param use tells apart the uses of the bundle that each have their own bytecode
 */
module.exports = (bundle, use = '') => {
  const source = fs.readFileSync(bundle);
  const built = readBytecode(`${bundle}.cache`, source);
  const userFile = built === undefined ? userCacheFile(bundle + use) : undefined;
  const body = String(source).replace(/^#!/, '//');
  const script = new Script(`(function (module, require, __filename, __dirname) {${body}\n})`, {
    filename: bundle,
    cachedData: userFile === undefined ? built : readBytecode(userFile, source),
  });
  const loaded = { exports: {} };
  script.runInThisContext()(loaded, require, bundle, dirname(bundle));
  const isCached = script.cachedDataRejected === false;
  return {
    exports: loaded.exports,
    isCached,
    /** Saves the bytecode of every function that has run so far, next to the bundle. */
    saveCache() {
      writeBytecode(`${bundle}.cache`, source, script.createCachedData());
    },
    /** Saves it in the user's cache directory, unless valid bytecode was found. */
    saveUserCache() {
      if (isCached || userFile === undefined) return;
      try {
        writeBytecode(userFile, source, script.createCachedData());
        removeOldest(dirname(userFile));
      } catch {
        // Without a cache, runs only start more slowly.
      }
    },
  };
};
