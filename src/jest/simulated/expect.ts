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
export const library = () => require('ringsim-expect') as { expect: Expect; assert?: object };

function load(): Expect {
  if (real !== undefined) return real;
  real = library().expect;
  for (const name of SNAPSHOT_MATCHERS)
    real.extend({ [name]: () => reject(name, 'compare with a value instead') });
  return real;
}

/** The assertions with `resolves` or `rejects` that have no result yet. */
export const pendingAssertions = new Set<Promise<unknown>>();

/**
 * Follows an assertion such as `resolves.not.toBe(1)` to its result. With Chai, a getter can fail too.
 * @param path the members that led from `expect(subject)` to `target`
 */
export function watched(
  target: object,
  subject?: unknown,
  path: readonly PropertyKey[] = [],
  owner?: object,
): object {
  // A matcher decides about the assertions that it runs, unless it demands that they succeed.
  const demandsSuccess =
    typeof subject === 'function' &&
    !path.includes('rejects') &&
    (path.includes('not') || path.includes('resolves'));
  const evaluate = (work: () => unknown) =>
    link.asserting(demandsSuccess ? work : () => link.expectingFailures(work));
  return new Proxy(target, {
    get(_, key) {
      if (key === 'rejects' && subject instanceof Promise) subject.catch(link.excuse);
      const member = evaluate(() => Reflect.get(target, key));
      if (Object(member) !== member) return member;
      return watched(member as object, subject, [...path, key], target);
    },
    apply(_, __, args: unknown[]) {
      const result = evaluate(() => Reflect.apply(target as Expect, owner, args));
      if (!(result instanceof Promise))
        return Object(result) === result ? watched(result as object, subject, path) : result;
      pendingAssertions.add(result);
      // If the test ignores this promise, a false assertion is an unhandled rejection.
      return result.finally(() => pendingAssertions.delete(result));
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
    return watched(load()(...args) as object, args[0]);
  },
  get(_, key) {
    if (key === 'getState' && chosenTest.phase === 'ended') unavailable('expect.getState');
    if (OF_RUNNER.includes(key as string)) return memberOf('expect.', key);
    return Reflect.get(load(), key) as unknown;
  },
});
