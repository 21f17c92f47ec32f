/** Vitest's `expect` without its runner. ringsim ships it, because Vitest 5 has no such package. */

import { JestAsymmetricMatchers, JestChaiExpect, JestExtend, setState } from '@vitest/expect';
import * as chai from 'chai';

for (const plugin of [JestExtend, JestChaiExpect, JestAsymmetricMatchers]) chai.use(plugin);

const { extend } = chai.expect as unknown as {
  extend: (expect: unknown, matchers: object) => void;
};

export const { assert } = chai;

export const expect = Object.assign(chai.expect, {
  extend(matchers: object) {
    extend.call(chai.expect, chai.expect, matchers);
  },
});
setState({}, expect as never);
