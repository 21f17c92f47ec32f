/** A `Function` constructor whose code sees the globals of the process. */

import type { AnyNode } from 'acorn';
import { setProperty } from '../../built-ins';
import { changedObjects } from '../../changed-objects';
import { implicitGlobals, SLOPPY_PROLOGUE, SLOPPY_THIS } from '../../sloppy-mode';
import { changing } from '../built-in-changes';
import { realm } from '../current-realm';
import { refuseFeature, unsupportedApi } from '../unsupported';

/** The compiler never sees generated code, so these would create native promises. */
const ASYNCHRONOUS = /\basync\s*(function\b|\*|\(|[\w$]+\s*(=>|\())|\bimport\s*\(/;

/** Nothing exposes the variables of generated code, so a library that has any cannot be reused. */
export const generatedCode = { withVariables: 0 };

export function VirtualFunction(...parts: unknown[]): unknown {
  const body = String(parts.length === 0 ? '' : parts.pop());
  const code = `return function anonymous(${parts.join()}\n) {\n${body}\n}`;
  return realm.evaluate(SLOPPY_PROLOGUE + prepare(code, 'new Function()'), '$changing', changing);
}

export function declareGlobals(names: readonly string[]): void {
  for (const name of names)
    if (!(name in globalThis)) Reflect.set(changing(globalThis, name), name, undefined);
}

/**
 * Code sees its caller's variables only if the name `eval` refers to the engine's function. It does
 * so until the result is called, and the compiler puts nothing but that name in between.
 */
export function beginEval(code: unknown): () => unknown {
  const prepared = typeof code === 'string' ? prepare(code, 'eval()') : code;
  const standIn = globalThis.eval;
  globalThis.eval = realm.nativeEval;
  return () => {
    globalThis.eval = standIn;
    return prepared;
  };
}

/** Rewrites `this` and the objects that the code changes, as the compiler does. */
function prepare(code: string, origin: string): string {
  if (ASYNCHRONOUS.test(code))
    refuseFeature(
      `asynchronous code in ${origin} would create a native promise; move it to a file`,
    );
  if (/\b(var|let|const)\b/.test(code)) generatedCode.withVariables++;
  const { parse } = require('acorn') as typeof import('acorn');
  const characters = code.split('');
  const visit = (node: unknown) => {
    if (typeof node !== 'object' || node === null) return;
    Object.values(node).forEach(visit);
    const { type, start: at } = node as AnyNode;
    if (type === 'ThisExpression') characters.fill('', at, at + 'this'.length)[at] = SLOPPY_THIS;
    // A parenthesis would continue the previous line.
    if (type === 'ExpressionStatement' && code.startsWith('this', at))
      characters[at] = `0, ${characters[at]!}`;
    for (const { start, end } of changedObjects(node as AnyNode)) {
      characters[start] = ` $changing((${characters[start]!}`;
      characters[end - 1] = `${characters[end - 1]!}))`;
    }
  };
  const program = parse(code, { ecmaVersion: 'latest', allowReturnOutsideFunction: true });
  visit(program);
  declareGlobals(implicitGlobals(program));
  return characters.join('');
}

VirtualFunction.prototype = Object.getPrototypeOf(VirtualFunction) as object;
Object.defineProperty(VirtualFunction, 'name', { value: 'Function' });

const generators = Object.getPrototypeOf(function* () {
  yield;
}) as object;
const generatorStandIn = Object.defineProperties(unsupportedApi('GeneratorFunction'), {
  name: { value: 'GeneratorFunction' },
  prototype: { value: generators },
});

/** Any function leads to a constructor whose code would see the real globals. Returns the undo. */
export function hideNativeConstructors(): () => void {
  const functions = VirtualFunction.prototype as { constructor: unknown };
  const { constructor } = functions;
  const value: unknown = generators.constructor;
  functions.constructor = VirtualFunction;
  // This one is read-only.
  setProperty(generators, 'constructor', { value: generatorStandIn });
  return () => {
    functions.constructor = constructor;
    setProperty(generators, 'constructor', { value });
  };
}
