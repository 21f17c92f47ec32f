/** Stand-ins for what a test file uses outside `test.simulate`, such as mocks and other tests. */

import { link } from '../../runtime/modules/link';
import { NOT_SIMULATED } from '../../runtime/process-types';

/** These would change the chosen test too, so ignoring them is wrong wherever they are called. */
const MOCKS =
  /^(jest|vi|vitest)\.(mock|doMock|unstable_mockModule|spyOn|replaceProperty|stub\w+|useFakeTimers)$/;
/** These assert something or call a function that may, so a hook cannot ignore them. */
const CHECKS = /^(expect|chai|should|createExpect)\b|\.(waitFor|waitUntil|isolateModules)/;

export const chosenTest = {
  phase: 'collecting' as 'collecting' | 'running' | 'ended',
  /** The `this` that Jest shares between a test and its hooks. */
  self: {},
};

export const standIns = new WeakSet();

/** Stops a hook as an API that is not simulated does. */
export function unavailable(name: string): never {
  const error = new Error(`${name} is not available in the simulation`);
  throw Object.assign(error, { code: NOT_SIMULATED });
}

export function reject(what: string, fix: string): never {
  return link.unsupported(`${what} does not work in test.simulate; ${fix}`);
}

/** Returns a value that accepts any use outside the chosen test, and stops the run inside it. */
export function inert(name: string): unknown {
  const use = () => {
    const { phase } = chosenTest;
    if (phase !== 'ended' && MOCKS.test(name))
      reject(name, 'time is already simulated, and `replace` in an app replaces a module');
    if (phase === 'running' || (phase === 'ended' && CHECKS.test(name)))
      reject(name, 'its function runs inside the simulation, as a client');
    return inert(name) as object;
  };
  // Only an ordinary function can be a constructor.
  const standIn = new Proxy(
    function () {
      return;
    },
    {
      apply: use,
      construct: use,
      get: (_, key) => memberOf(`${name}.`, key),
    },
  );
  standIns.add(standIn);
  return standIn;
}

export function memberOf(prefix: string, key: string | symbol): unknown {
  if (key === Symbol.toPrimitive) return () => prefix;
  const isProbe = typeof key === 'symbol' || key === 'then' || key === '__esModule';
  return isProbe ? undefined : inert(prefix + key);
}
