/** The `expect` of Jest or Vitest, which is evaluated on first use. */

import { link } from '../../runtime/modules/link';
import { memberOf, reject } from './inert';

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

function load(): Expect {
  if (real !== undefined) return real;
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- the compiler resolves this name
  real = (require('ringsim-expect') as { expect: Expect }).expect;
  for (const name of SNAPSHOT_MATCHERS)
    real.extend({ [name]: () => reject(name, 'compare with a value instead') });
  return real;
}

export const expect: unknown = new Proxy(() => undefined, {
  apply(_, __, args: unknown[]) {
    const site = link.site();
    link.callHost(() => {
      link.services.assert({ assertion: 'assert', name: '' }, site);
    });
    return load()(...args);
  },
  get: (_, key) =>
    OF_RUNNER.includes(key as string)
      ? memberOf('expect.', key)
      : (Reflect.get(load(), key) as unknown),
});
