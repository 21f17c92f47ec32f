/**
 * Properties have their own instance of the module. One that reads a variable which nodes change, or
 * compares a node's state with its own symbol, class or object, would pass whatever happens.
 *
 * The watch cannot see closures, private fields or the properties that a test adds.
 */

import { isObject, unsupported } from '../../runtime/process/execution';
import type { Boot } from './boot';

/** A check visits the whole state, so a long run checks only a sample of the later ones. */
const CHECKED = { first: 1000, thenEvery: 64 };

/** Returns a value and everything in it. It calls no getter. */
function contentsOf(root: unknown): unknown[] {
  const contents = [root];
  const seen = new Set();
  for (const value of contents) {
    if (!isObject(value) || seen.has(value)) continue;
    seen.add(value);
    if (value instanceof Map || value instanceof Set) for (const each of value) contents.push(each);
    for (const key of Object.keys(value))
      contents.push(key, Object.getOwnPropertyDescriptor(value, key)!.value);
  }
  return contents;
}

const hasIdentity = (value: unknown) => isObject(value) || typeof value === 'symbol';

export class VariableWatch {
  /** The variables that properties use, with their contents before the first use. */
  private readonly used = new Map<number, Map<string, unknown[]>>();
  private latest: readonly [Boot, unknown] | undefined;
  private states = 0;

  constructor(private readonly own: Boot) {}

  readonly use = (scope: number, names: readonly string[]): void => {
    if (!this.used.has(scope)) this.used.set(scope, new Map());
    const known = this.used.get(scope)!;
    for (const name of names) {
      if (known.has(name)) continue;
      known.set(name, contentsOf(this.own.scopes.get(scope)?.()[name]));
      if (this.latest) this.check(...this.latest);
    }
  };

  inspected(boot: Boot, state: unknown): void {
    this.latest = [boot, state];
    if (++this.states <= CHECKED.first || this.states % CHECKED.thenEvery === 0)
      this.check(boot, state);
  }

  private check(boot: Boot, state: unknown): void {
    let exposed: Set<unknown> | undefined;
    for (const [scope, known] of this.used) {
      const variables = boot.scopes.get(scope)?.();
      for (const [name, initial] of variables ? known : []) {
        if (Object.is(variables![name], initial[0])) continue;
        const contents = contentsOf(variables![name]);
        const changed = (each: unknown, i: number) =>
          !Object.is(each, initial[i]) && !(hasIdentity(each) && hasIdentity(initial[i]));
        const problem = `a property uses the module variable ${name}, of which each node has its own copy`;
        if (contents.length !== initial.length || contents.some(changed))
          unsupported(
            `${problem}; return its value from inspect(), and keep history in run.memory`,
          );
        exposed ??= new Set(
          contentsOf(state)
            .filter(hasIdentity)
            .flatMap((each) => [each, each.constructor]),
        );
        if (contents.some((each, i) => each !== initial[i] && exposed!.has(each)))
          unsupported(
            `${problem}, so === and instanceof would be false; let inspect() return a string or a plain copy instead`,
          );
      }
    }
  }
}
