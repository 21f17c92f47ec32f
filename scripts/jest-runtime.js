/**
 * Jest's module runtime, changed to compile each module once per worker and not once per suite.
 * Every suite still evaluates the modules in its own context, so suites share no state.
 */

const { Script } = require('node:vm');
const Runtime = require('jest-runtime').default;

/** By file name. A script belongs to no context, and keeps the bytecode of what has run. */
const compiled = new Map();

module.exports = class extends Runtime {
  constructor(config, environment, ...rest) {
    super(config, environment, ...rest);
    // `executor` is private to jest, whose version is pinned.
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
