/** A `Function` constructor whose code sees the globals of the process. */

import type { AnyNode } from 'acorn';
import { changedObjects } from '../../changed-objects';
import { changing } from '../built-in-changes';
import { realm } from '../current-realm';
import { refuseFeature } from '../unsupported';

/** The compiler never sees generated code, so these would create native promises. */
const ASYNCHRONOUS = /\basync\s*(function\b|\*|\(|[\w$]+\s*(=>|\())|\bimport\s*\(/;

/** Nothing exposes the variables of generated code, so a library that has any cannot be reused. */
export const generatedCode = { withVariables: 0 };

export function VirtualFunction(...parts: unknown[]): unknown {
  const body = String(parts.length === 0 ? '' : parts.pop());
  const code = `return function anonymous(${parts.join()}\n) {\n${body}\n}`;
  const generated = realm.evaluate(prepare(code, 'new Function()'), '$changing', changing) as (
    ...args: unknown[]
  ) => unknown;
  // `Function('return this')()` is a common way to find the global object.
  return new Proxy(generated, {
    apply: (target, self: unknown, args: unknown[]) => target.apply(self ?? globalThis, args),
  });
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

/** Passes each object that the code changes through `$changing`, as the compiler does. */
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
    for (const { start, end } of changedObjects(node as AnyNode)) {
      characters[start] = ` $changing((${characters[start]!}`;
      characters[end - 1] = `${characters[end - 1]!}))`;
    }
    Object.values(node).forEach(visit);
  };
  visit(parse(code, { ecmaVersion: 'latest', allowReturnOutsideFunction: true }));
  return characters.join('');
}

VirtualFunction.prototype = Object.getPrototypeOf(VirtualFunction) as object;
Object.defineProperty(VirtualFunction, 'name', { value: 'Function' });
