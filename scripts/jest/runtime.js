/**
 * Jest's module runtime, changed to read and compile each module once per worker and not once per
 * suite. Every suite still evaluates the modules in its own context, so suites share no state.
 * Without it, setting up and loading a suite takes about 2.5 times the CPU time.
 */

const { Script } = require('node:vm');
const Runtime = require('jest-runtime').default;

/** A cache that jest cannot empty at the end of a suite. */
class WorkerCache extends Map {
  clear() {
    return undefined;
  }
}

const sources = new WorkerCache();
const resolved = new WorkerCache();
const transformed = new Map();
/** By file name. A script belongs to no context, and keeps the bytecode of what has run. */
const compiled = new Map();

module.exports = class extends Runtime {
  constructor(config, environment, resolver, transformer, files, coverage, path, options) {
    super(config, environment, resolver, transformer, files, coverage, path, options);
    // In watch mode, files change while the process lives.
    if (options.watch || options.watchAll) return;

    // These fields are private to jest, whose version is pinned.
    this.fileCache.strings = sources;
    this._resolution.cjsCache = resolved;
    const transform = transformer.transform.bind(transformer);
    transformer.transform = (filename, ...rest) => {
      if (!transformed.has(filename)) transformed.set(filename, transform(filename, ...rest));
      return transformed.get(filename);
    };
    const parameters = this.executor.injectedModuleParameters.join();
    const compile = this.executor.compile.bind(this.executor);
    this.executor.compile = (source, filename) => {
      const context = environment.getVmContext();
      if (!context) return null;
      if (compiled.get(filename)?.source !== source) {
        try {
          const wrapped = `(function (${parameters}) {\n${source}\n})`;
          const script = new Script(wrapped, { filename, lineOffset: -1 });
          compiled.set(filename, { source, script });
        } catch {
          // Jest explains syntax errors, and accepts a `#!` line.
          return compile(source, filename);
        }
      }
      return compiled.get(filename).script.runInContext(context);
    };
  }
};
