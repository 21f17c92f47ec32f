/** Evaluates the code of a plug-in, in Node.js or in the viewer's worker. */

import { sourceMaps } from '../../common/source-maps';

export interface CompiledModule {
  /** Identifies the code in stack traces, until its positions are mapped to `sources`. */
  readonly url: string;
  /** The body of a CommonJS module. */
  readonly code: string;
  readonly sources: readonly string[];
  /** The decoded source map; undefined if the code is its own source. */
  readonly mappings?: readonly (readonly (readonly number[])[])[];
}

type Require = (name: string) => unknown;

/** Runs a module's code again, and returns the exports of the new instance. */
export type ModuleFactory = (require: Require, module?: ModuleObject) => unknown;

export interface ModuleObject {
  exports: unknown;
  readonly filename?: string;
  readonly path?: string;
}

const HEADER = '(function (exports, require, module, __filename, __dirname) {';

/** An indirect `eval` in which `import()` works, even if `entry/code-cache.js` loaded this code. */
export function evaluate(source: string): unknown {
  const uncached = Reflect.get(globalThis, Symbol.for('ringsim.evaluate')) as unknown;
  return ((uncached ?? eval) as typeof evaluate)(source);
}

/** @throws SyntaxError if the code is not CommonJS */
export function evaluateModule(compiled: CompiledModule): ModuleFactory {
  const { url, code } = compiled;
  // Unlike `new Function`, an indirect `eval` keeps the line numbers.
  const source = `${HEADER}${code.replace(/^#!/, '//')}\n})\n//# sourceURL=${url}`;
  const body = evaluate(source) as (...scope: unknown[]) => void;
  sourceMaps.set(url, inSource.bind(undefined, compiled));
  return (require, module = { exports: {} }) => {
    body.call(module.exports, module.exports, require, module, module.filename, module.path);
    return module.exports;
  };
}

function inSource({ sources, mappings }: CompiledModule, line: number, column: number): string {
  const inCode = column - (line === 1 ? HEADER.length : 0);
  if (mappings === undefined) return `${sources[0]}:${line}:${inCode}`;
  const [, source, sourceLine, sourceColumn] =
    mappings[line - 1]?.findLast(([start]) => start! < inCode) ?? [];
  // The compiler's helper functions have no source.
  if (source === undefined) return '<anonymous>';
  return `${sources[source]}:${sourceLine! + 1}:${sourceColumn! + 1}`;
}
