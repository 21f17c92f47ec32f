/** Stand-ins for what a test file uses outside `test.simulate`, such as mocks and other tests. */

import { link } from '../../runtime/modules/link';

/** These would change the chosen test too, so ignoring them is wrong wherever they are called. */
const MOCKS =
  /^(jest|vi)\.(mock|doMock|unstable_mockModule|spyOn|replaceProperty|stub\w+|useFakeTimers)$/;

export const chosenTest = { isRunning: false };

export function reject(what: string, fix: string): never {
  return link.unsupported(`${what} does not work in test.simulate; ${fix}`);
}

/** Returns a value that accepts any use until the chosen test runs, and then stops the run. */
export function inert(name: string): unknown {
  const use = () => {
    if (MOCKS.test(name))
      reject(name, 'time is already simulated, and `replace` in an app replaces a module');
    if (chosenTest.isRunning) reject(name, 'its function runs inside the simulation, as a client');
    return inert(name) as object;
  };
  // Only an ordinary function can be a constructor.
  return new Proxy(
    function () {
      return;
    },
    {
      apply: use,
      construct: use,
      get: (_, key) => memberOf(`${name}.`, key),
    },
  );
}

export function memberOf(prefix: string, key: string | symbol): unknown {
  if (key === Symbol.toPrimitive) return () => prefix;
  const isProbe = typeof key === 'symbol' || key === 'then' || key === '__esModule';
  return isProbe ? undefined : inert(prefix + key);
}
