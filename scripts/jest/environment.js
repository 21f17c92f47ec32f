/** Jest's Node.js environment, made faster and independent of Jest's own flags. */

const { AsyncLocalStorage } = require('node:async_hooks');
const vm = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');

// Jest enables one storage per suite and never disables it. Each one slows every later promise.
/** @type {Set<AsyncLocalStorage<unknown>>} */
const storages = new Set();
const { run } = AsyncLocalStorage.prototype;
AsyncLocalStorage.prototype.run = function (...args) {
  storages.add(this);
  return run.apply(this, args);
};

module.exports = class extends TestEnvironment {
  /** @param {ConstructorParameters<typeof TestEnvironment>} args */
  constructor(...args) {
    // By default, every lookup of a global such as `Math` calls an interceptor, which doubles the
    // time of a simulation.
    const { createContext } = vm;
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(...args);
    } finally {
      vm.createContext = createContext;
    }
    // A failed test's commands repeat the runner's flags, which differ between the Makefile's targets.
    this.global.process.argv = [process.execPath, 'jest'];
    // Private files count as secrets, and an earlier suite of this worker may have run `serve`.
    process.umask(0o022);
    // The simulator's own suites break runs on purpose, so their scope (test-end.ts) never ends.
    this.global[Symbol.for('ringsim.scopes')] = { file: { failures: new Set() } };
  }

  async teardown() {
    for (const storage of storages) storage.disable();
    storages.clear();
    await super.teardown();
  }
};
