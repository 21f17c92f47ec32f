/**
 * Jest's Node.js environment with an ordinary global object. By default, every lookup of a global
 * such as `Math` calls an interceptor, which doubles the time of a simulation.
 */

const vm = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');

module.exports = class extends TestEnvironment {
  /** @param {ConstructorParameters<typeof TestEnvironment>} args */
  constructor(...args) {
    // Jest has no option for this. Before Node.js 20.18, the constant is missing and has no effect.
    const { createContext } = vm;
    vm.createContext = () => createContext(vm.constants?.DONT_CONTEXTIFY);
    try {
      super(...args);
    } finally {
      vm.createContext = createContext;
    }
  }
};
