/** A fast-check arbitrary for the state of the operator-managed ring. */

import * as fc from 'fast-check';
import { ADDRESS_MAX } from '../../../src/host/base/address';
import { mergeRanges } from '../../../src/hash-table/ring/placement/token-range';
import type { RingState } from '../../../src/hash-table/ring/consensus/ring-state';

const address = fc.integer({ min: 1, max: ADDRESS_MAX });
const places = fc.array(fc.record({ node: address, of: address }), { maxLength: 5 });
const range = fc.record({ first: address, more: fc.nat(50) }).map(({ first, more }) => {
  return { first, last: Math.min(ADDRESS_MAX, first + more) };
});

export const anyRingState: fc.Arbitrary<RingState> = fc.record({
  epoch: fc.maxSafeNat(),
  coordinator: address,
  boot: fc.maxSafeNat(),
  since: fc.maxSafeNat(),
  owners: fc.array(range, { maxLength: 20 }).map(mergeRanges),
  places,
  zones: fc.option(fc.array(fc.record({ node: address, zone: fc.constantFrom('', 'a', 'eu-1') })), {
    nil: undefined,
  }),
  moving: fc.array(address, { maxLength: 5 }),
  replacing: places,
  forced: fc.option(fc.record({ epoch: fc.maxSafeNat(), removed: fc.array(address) }), {
    nil: undefined,
  }),
});
