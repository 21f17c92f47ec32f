import * as fc from 'fast-check';
import { ChangeQueue } from '../../../../src/hash-table/ring/consensus/change-queue';
import { ringMessages } from '../../../../src/hash-table/ring/consensus/ring-messages';
import { ringOf } from '../../../../src/hash-table/ring/placement/initial-ring';
import { createTokenSpace } from '../../../../src/hash-table/ring/placement/token-space';
import {
  addressesIn,
  differenceFrom,
  firstState,
  ownersOf,
  ringOfOwners,
  type RingState,
  stateAfterMovement,
} from '../../../../src/hash-table/ring/consensus/ring-state';
import {
  decodePersistedRing,
  type PersistedRing,
  encodePersistedRing,
  encodeVersionName,
  decodeVersionName,
} from '../../../../src/hash-table/ring/consensus/persisted-ring';
import { anyRingState } from '../../support/ring-states';
import { scaledTrials } from '../../../support/trials';

const SPACE = createTokenSpace({ hash: 'murmur3', tokens: 4, ties: 'address' });
const INITIAL = ringOf(SPACE, [1, 2, 3, 4]);
const moves = new ChangeQueue(3, () => true);

const NO_ONE = { round: 0, proposer: 0, boot: 0 };
const ballot = fc.record({ round: fc.maxSafeNat(), proposer: fc.nat(9), boot: fc.maxSafeNat() });
const kept: fc.Arbitrary<PersistedRing> = fc.record({
  state: anyRingState,
  vote: fc.record({
    promised: ballot,
    accepted: fc.option(fc.record({ ballot, value: anyRingState }), { nil: undefined }),
  }),
  isVoter: fc.boolean(),
});

test('a persisted ring round-trips', async () => {
  await fc.assert(
    fc.property(kept, (each) => {
      expect(decodePersistedRing(encodePersistedRing(each))).toEqual(each);
    }),
    { seed: 1, numRuns: scaledTrials(200) },
  );
});

test('a corrupted ring is rejected or decodes to a state that round-trips', async () => {
  const text = encodePersistedRing({
    state: firstState(INITIAL),
    vote: { promised: NO_ONE },
    isVoter: true,
  });
  expect(['', 'x', text.slice(1), `${text}x`].map(decodePersistedRing)).toEqual(
    Array(4).fill(undefined),
  );
  expect(['4 1 0', text].map(decodeVersionName)).toEqual([undefined, undefined]);
  await fc.assert(
    fc.property(kept, fc.nat(), fc.nat(255), (each, at, byte) => {
      const whole = encodePersistedRing(each);
      const place = at % whole.length;
      const read = decodePersistedRing(
        whole.slice(0, place) + String.fromCharCode(byte) + whole.slice(place + 1),
      );
      if (read !== undefined) expect(decodePersistedRing(encodePersistedRing(read))).toEqual(read);
    }),
    { seed: 1, numRuns: scaledTrials(500) },
  );
});

test('a version name ignores queued changes', () => {
  const state = { ...firstState(INITIAL), epoch: 5, since: 5, moving: [6] };
  const later = { ...state, epoch: 7, coordinator: 3, boot: 2, moving: [6, 2] };
  expect(encodeVersionName(later)).toBe(encodeVersionName(state));
  expect(encodeVersionName({ ...state, since: 6 })).not.toBe(encodeVersionName(state));
  expect(decodeVersionName(encodeVersionName(later))).toMatchObject({
    since: 5,
    owners: state.owners,
    moving: [6],
  });
});

/** Applies each command and completes its movement. */
function afterAll(commands: readonly (readonly [number, number])[]): RingState {
  return commands.reduce((state, [member, replaced]) => {
    const isThere = [...addressesIn(state.owners)].includes(member);
    const command = isThere
      ? ({ kind: 'removeOwner', member } as const)
      : ({ kind: 'replaceOwner', member, replaced } as const);
    const { state: next, refused } = moves.applyCommand(state, command);
    if (refused.length === 0 || isThere) return stateAfterMovement(next);
    return stateAfterMovement(moves.applyCommand(state, { kind: 'addOwner', member }).state);
  }, firstState(INITIAL));
}

test('after any changes, token assignments are unique and the difference reproduces the owners', async () => {
  const member = fc.integer({ min: 1, max: 8 });
  await fc.assert(
    fc.property(fc.array(fc.tuple(member, member), { maxLength: 30 }), (commands) => {
      const state = afterAll(commands);
      const owners = [...addressesIn(state.owners)];
      const ring = ringOfOwners(INITIAL, state);
      expect(ring.owners.map(({ address }) => address)).toEqual(owners);
      const places = ring.owners.map(({ address, place }) => place ?? address);
      expect(new Set(places).size).toBe(owners.length);
      expect(ring.tokenCount).toBe(4 * owners.length);
      const { owners: again } = ownersOf(INITIAL, differenceFrom(INITIAL, state));
      expect(again).toEqual(state.owners);
    }),
    { seed: 1, numRuns: scaledTrials(300) },
  );
});

test('the size of a state depends on the current owners, not on past changes', () => {
  const members = Array.from({ length: 1000 }, (_, i) => i + 5);
  const last = members.reduce((state, member) => {
    const come = stateAfterMovement(moves.applyCommand(state, { kind: 'addOwner', member }).state);
    return stateAfterMovement(
      moves.applyCommand(come, { kind: 'removeOwner', member: member - 1 }).state,
    );
  }, firstState(INITIAL));
  expect([...addressesIn(last.owners)]).toEqual([1, 2, 3, 1004]);
  expect(ringMessages.size({ kind: 'ringState', ...last })).toBeLessThan(80);
});

test('a command is rejected without effect if the ring would not fit in a message', () => {
  const full = new ChangeQueue(3, ({ moving }) => moving.length < 2);
  const state = { ...firstState(INITIAL), moving: [6] };
  expect(full.applyCommand(state, { kind: 'addOwner', member: 7 })).toEqual({
    state,
    refused: [{ member: 7, reason: 'the ring would not fit a message' }],
  });
});
