/** Runs the output of `compileModule`, in Node.js or in the viewer's worker. */

import { PLUGIN_API } from '../scenario/builder/plugins';

type Require = (name: string) => unknown;
type ModuleFunction = (module: object, exports: object, require: Require) => void;

/**
 * Evaluates a compiled module. Each call of the result creates a fresh instance of the module and
 * returns its exports.
 * @param require loads the imports, other than `ringsim`, that were not compiled into the module
 */
export function evaluateModule(code: string, require?: Require): () => unknown {
  // Unlike `new Function`, an indirect `eval` keeps the line numbers that the source map refers to.
  const instantiate = (0, eval)(code) as ModuleFunction;
  return () => {
    const module = { exports: {} };
    instantiate(module, module.exports, (name) =>
      name === 'ringsim' ? PLUGIN_API : require?.(name),
    );
    return module.exports;
  };
}
