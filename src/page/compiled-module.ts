/** Evaluates the code of a plug-in, in Node.js or in the viewer's worker. */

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

const modulesByUrl = new Map<string, CompiledModule>();

/** @throws SyntaxError if the code is not CommonJS */
export function evaluateModule(compiled: CompiledModule): ModuleFactory {
  const { url, code } = compiled;
  // Unlike `new Function`, an indirect `eval` keeps the line numbers.
  const source = `${HEADER}${code.replace(/^#!/, '//')}\n})\n//# sourceURL=${url}`;
  const body = (0, eval)(source) as (...scope: unknown[]) => void;
  if (modulesByUrl.size === 0) mapStackTraces();
  modulesByUrl.set(url, compiled);
  return (require, module = { exports: {} }) => {
    body.call(module.exports, module.exports, require, module, module.filename, module.path);
    return module.exports;
  };
}

/** Test runners and browsers ignore the source maps of evaluated code, so this hook follows theirs. */
function mapStackTraces(): void {
  const hooks = Error as { prepareStackTrace?: (error: Error, frames: never[]) => unknown };
  const format =
    hooks.prepareStackTrace ??
    ((error, frames) => [Error.prototype.toString.call(error), ...frames].join('\n    at '));
  hooks.prepareStackTrace = (error, frames) => {
    const stack = format(error, frames);
    return typeof stack === 'string' ? stack.replace(/(file:\S+):(\d+):(\d+)/g, inSource) : stack;
  };
}

function inSource(position: string, url: string, line: string, column: string): string {
  const compiled = modulesByUrl.get(url);
  if (compiled === undefined) return position;
  const { sources, mappings } = compiled;
  const inCode = Number(column) - (line === '1' ? HEADER.length : 0);
  if (mappings === undefined) return `${sources[0]}:${line}:${inCode}`;
  const [, source, sourceLine, sourceColumn] =
    mappings[Number(line) - 1]?.findLast(([start]) => start! < inCode) ?? [];
  // The compiler's helper functions have no source.
  if (source === undefined) return '<anonymous>';
  return `${sources[source]}:${sourceLine! + 1}:${sourceColumn! + 1}`;
}
