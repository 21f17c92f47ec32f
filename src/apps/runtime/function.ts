/** A `Function` constructor whose code sees the globals of the process. */

import { realm } from './current-realm';
import { refuseFeature } from './unsupported';

/** The compiler never sees generated code, so these would create native promises. */
const ASYNCHRONOUS = /\basync\s*(function\b|\*|\(|[\w$]+\s*(=>|\())|\bimport\s*\(/;

export function VirtualFunction(...parts: unknown[]): unknown {
  const body = String(parts.length === 0 ? '' : parts.pop());
  const code = `return function anonymous(${parts.join()}\n) {\n${body}\n}`;
  if (ASYNCHRONOUS.test(code)) {
    refuseFeature(
      'asynchronous code in new Function() would create a native promise; move it to a file',
    );
  }
  const generated = realm.evaluate(code, '$unused', undefined) as (...args: unknown[]) => unknown;
  // `Function('return this')()` is a common way to find the global object.
  return new Proxy(generated, {
    apply: (target, self: unknown, args: unknown[]) => target.apply(self ?? globalThis, args),
  });
}

VirtualFunction.prototype = Object.getPrototypeOf(VirtualFunction) as object;
Object.defineProperty(VirtualFunction, 'name', { value: 'Function' });
