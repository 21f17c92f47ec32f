/**
 * Wraps objects in proxies that count property reads, to test algorithmic complexity without
 * timing.
 */
export function countAccesses<T extends object>(
  things: readonly T[],
): { readonly things: T[]; readonly accesses: () => number } {
  let accesses = 0;
  const watching: ProxyHandler<T> = {
    get: (thing, key) => {
      accesses++;
      return Reflect.get(thing, key) as unknown;
    },
    has: (thing, key) => {
      accesses++;
      return Reflect.has(thing, key);
    },
  };
  return { things: things.map((thing) => new Proxy(thing, watching)), accesses: () => accesses };
}
