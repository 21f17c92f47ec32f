/**
 * Lets processes supply the members of built-in objects that the engine lacks, such as
 * `Set.prototype.union`. Adding and deleting them in every turn would be slow, so each is a
 * permanent accessor. Between turns it gives what the engine had, which is usually `undefined`.
 */

const { defineProperty, getOwnPropertyDescriptor } = Reflect;

const KEY = Symbol.for('ringsim.engineGaps');

export class EngineGaps {
  /** Set during a turn. */
  supply: ((name: string, receiver: unknown) => unknown) | undefined;

  /** @param isUnusable whether processes also supply the member if the engine has it */
  reserve(owner: object, key: PropertyKey, name: string, isUnusable: boolean): void {
    const found = getOwnPropertyDescriptor(owner, key);
    // Jest shares some built-ins between test files, each of which has its own instance.
    const mark = Reflect.get(found?.get ?? {}, KEY) as (() => unknown) | undefined;
    const holder = mark?.();
    if (holder === this || (found && !holder && !isUnusable)) return;
    const original: unknown = Reflect.get(owner, key);
    const read = (receiver: unknown) => (this.supply ? this.supply(name, receiver) : original);
    function get(this: unknown): unknown {
      return read(this);
    }
    function set(this: object, value: unknown): void {
      defineProperty(this, key, {
        value,
        enumerable: this !== owner,
        writable: true,
        configurable: true,
      });
    }
    // The mark is a function, so that `findBuiltIns` does not reach this object.
    defineProperty(owner, key, {
      get: Object.assign(get, { [KEY]: () => this }),
      set,
      configurable: true,
    });
  }
}

/** Every copy of ringsim in a realm uses the same accessors. */
export function engineGaps(): EngineGaps {
  if (!(KEY in globalThis)) defineProperty(globalThis, KEY, { value: new EngineGaps() });
  return Reflect.get(globalThis, KEY) as EngineGaps;
}
