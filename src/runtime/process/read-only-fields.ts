/**
 * The fields of web classes such as `Response`. They are getters of the prototype, so an assignment
 * fails, and a copy such as `{ ...response }` lacks them.
 */

const FIELDS = Symbol('fields');

interface Holder {
  [FIELDS]?: Record<string, unknown>;
}

export function defineFields(prototype: object, names: readonly string[]): void {
  for (const name of names)
    Object.defineProperty(prototype, name, {
      configurable: true,
      enumerable: true,
      get(this: Holder) {
        return this[FIELDS]?.[name];
      },
    });
}

export function setFields<T extends object>(object: T, values: Partial<T>): T {
  const holder: Holder = object;
  holder[FIELDS] = { ...holder[FIELDS], ...values };
  return object;
}
