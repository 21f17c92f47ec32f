/** Stand-ins for APIs that cannot be simulated. Importing one is harmless; using it stops the run. */

import { unsupported } from './execution';

/** Properties that module loaders and promises read from any value. */
const PROBED = new Set(['then', 'toJSON']);

export function rejectApi(name: string): never {
  unsupported(
    `${name} is not available in the simulation; move the call out of the program, or pass in a substitute`,
  );
}

/** Returns a function that stops the run, as do all of its properties. */
export function unsupportedApi(name: string): unknown {
  // Not an arrow function, so that it also works with `new` and `extends`.
  const reject = function (): never {
    rejectApi(name);
  };
  return partialApi(name, Object.assign(reject, { [Symbol.toPrimitive]: reject }));
}

/** Returns `members`, with a stand-in for every member that it lacks. */
export function partialApi<T extends object>(name: string, members: T): T {
  const api: T = new Proxy(members, {
    get(target, key): unknown {
      if (key in target || typeof key === 'symbol' || PROBED.has(key))
        return Reflect.get(target, key);
      // Otherwise, compiled imports would copy only the members that exist.
      if (key === '__esModule') return true;
      return key === 'default' ? api : unsupportedApi(`${name}.${key}`);
    },
  });
  return api;
}
