/**
 * Wraps objects in proxies that count property reads, to test algorithmic complexity without
 * timing.
 */
export function watched<T extends object>(
  things: readonly T[],
): { readonly things: T[]; readonly looks: () => number } {
  let looks = 0;
  const watching: ProxyHandler<T> = {
    get: (thing, key) => {
      looks++;
      return Reflect.get(thing, key) as unknown;
    },
    has: (thing, key) => {
      looks++;
      return Reflect.has(thing, key);
    },
  };
  return { things: things.map((thing) => new Proxy(thing, watching)), looks: () => looks };
}
