/** The `expect` of Jest or Vitest, which is evaluated on first use. */

import { link } from '../../runtime/modules/link';
import { chosenTest, inert, memberOf, reject, standIns, unavailable } from './inert';

interface Expect {
  (...args: unknown[]): unknown;
  extend(...args: unknown[]): void;
}

/** These need the test runner, which would otherwise never enforce them. */
const OF_RUNNER = ['assertions', 'hasAssertions', 'soft', 'poll'];
const SNAPSHOT_MATCHERS = [
  'toMatchSnapshot',
  'toMatchInlineSnapshot',
  'toThrowErrorMatchingSnapshot',
  'toThrowErrorMatchingInlineSnapshot',
];

let real: Expect | undefined;

/** Only Vitest has `assert`. */
// eslint-disable-next-line @typescript-eslint/no-require-imports -- the compiler resolves this name
export const library = () => require('ringsim-expect') as { expect: Expect; assert?: unknown };

function load(): Expect {
  if (real !== undefined) return real;
  real = library().expect;
  for (const name of SNAPSHOT_MATCHERS)
    real.extend({ [name]: () => reject(name, 'compare with a value instead') });
  return real;
}

/** The assertions with `resolves` or `rejects` that have no result yet. */
export const pendingAssertions = new Set<Promise<unknown>>();

/** Follows an assertion such as `resolves.not.toBe(1)` to its promise, which nothing may await. */
function watched(assertion: object, isAsync: boolean): object {
  return new Proxy(assertion, {
    get(_, key) {
      const member: unknown = Reflect.get(assertion, key);
      if (typeof member === 'object' && member !== null)
        return watched(member, isAsync || key === 'resolves' || key === 'rejects');
      if (typeof member !== 'function' || !isAsync) return member;
      return (...args: unknown[]) => {
        const result = Promise.resolve(Reflect.apply(member, assertion, args));
        pendingAssertions.add(result);
        // If the test ignores this promise, a false assertion is an unhandled rejection.
        return result.finally(() => pendingAssertions.delete(result));
      };
    },
  });
}

export const expect: unknown = new Proxy(() => undefined, {
  apply(_, __, args: unknown[]) {
    const site = link.site();
    // The test cannot have used a mock, so only the test runner's call of a hook can judge one.
    if (chosenTest.phase === 'ended' && standIns.has(args[0] as object)) return inert('matcher');
    link.callHost(() => {
      link.services.assert({ assertion: 'assert', name: '' }, site);
    });
    const assertion = load()(...args) as object;
    const mayBeAsync = typeof args[0] === 'function' || 'then' in Object(args[0]);
    return mayBeAsync ? watched(assertion, false) : assertion;
  },
  get(_, key) {
    if (key === 'getState' && chosenTest.phase === 'ended') unavailable('expect.getState');
    if (OF_RUNNER.includes(key as string)) return memberOf('expect.', key);
    return Reflect.get(load(), key) as unknown;
  },
});
