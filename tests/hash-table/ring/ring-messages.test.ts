import * as fc from 'fast-check';

import { ADDRESS_MAX } from '../../../src/host/base/address';
import { ringEvents, type RingEvent } from '../../../src/hash-table/ring/consensus/ring-events';
import {
  ringMessages,
  type RingMessage,
} from '../../../src/hash-table/ring/consensus/ring-messages';
import { anyRingState } from '../support/ring-states';

const address = fc.integer({ min: 1, max: ADDRESS_MAX });
const members = fc.array(address);
const epoch = fc.maxSafeNat();
const ballot = fc.record({ round: fc.maxSafeNat(), proposer: address, boot: fc.maxSafeNat() });

/** One arbitrary for each kind, so that a kind without one does not compile. */
const messages: {
  readonly [K in RingMessage['kind']]: fc.Arbitrary<Extract<RingMessage, { kind: K }>>;
} = {
  ringState: anyRingState.map((state) => ({ kind: 'ringState', ...state })),
  ringStreamed: fc.record({ kind: fc.constant('ringStreamed'), epoch }),
  ringPrepare: fc.record({ kind: fc.constant('ringPrepare'), epoch, ballot }),
  ringPromise: fc.record({
    kind: fc.constant('ringPromise'),
    epoch,
    ballot,
    accepted: fc.option(fc.record({ ballot, value: anyRingState }), { nil: undefined }),
  }),
  ringAccept: fc.record({ kind: fc.constant('ringAccept'), ballot, value: anyRingState }),
  ringAccepted: fc.record({ kind: fc.constant('ringAccepted'), epoch, ballot }),
  ringRejected: fc.record({
    kind: fc.constant('ringRejected'),
    epoch,
    ballot,
    promised: ballot,
  }),
  ringForgotten: fc.record({ kind: fc.constant('ringForgotten') }),
  forceRemove: fc.record({ kind: fc.constant('forceRemove'), members }),
  ringForcePrepare: fc.record({ kind: fc.constant('ringForcePrepare'), epoch, ballot, members }),
  ringForceVeto: fc.record({ kind: fc.constant('ringForceVeto'), member: address }),
  ringHealth: fc.record({
    kind: fc.constant('ringHealth'),
    conditions: fc.subarray(['noVote', 'rebuilding', 'diskFull'] as const),
  }),
  addOwner: fc.record({ kind: fc.constant('addOwner'), member: address }),
  removeOwner: fc.record({ kind: fc.constant('removeOwner'), member: address }),
  replaceOwner: fc.record({
    kind: fc.constant('replaceOwner'),
    member: address,
    replaced: address,
  }),
};

test.each(Object.entries(messages))('%s round-trips', async (_, message) => {
  await fc.assert(
    fc.property<[RingMessage]>(message, (sent) => {
      const bytes = ringMessages.encode(sent);
      expect(ringMessages.size(sent)).toBe(bytes.length);
      expect(ringMessages.decode(bytes)).toEqual(sent);
    }),
    { seed: 1 },
  );
});

test.each([
  [
    'that overlap',
    [
      [1, 5],
      [5, 9],
    ],
  ],
  [
    'that touch',
    [
      [1, 5],
      [6, 9],
    ],
  ],
  [
    'that are unsorted',
    [
      [8, 9],
      [1, 5],
    ],
  ],
  ['that end before they begin', [[5, 1]]],
  ['that exceed the maximum ring size', [[1, ADDRESS_MAX]]],
])('owner ranges %s are rejected', async (_, pairs) => {
  const owners = pairs.map(([first, last]) => ({ first: first!, last: last! }));
  const [state] = await fc.sample(anyRingState, { seed: 1, numRuns: 1 });
  const message: RingMessage = { kind: 'ringState', ...state!, owners };
  const bytes = ringMessages.encode(message);
  expect(ringMessages.decode(bytes)).toBeUndefined();
});

test('ring events round-trip', () => {
  const events: RingEvent[] = [
    {
      kind: 'ringChanged',
      epoch: 3,
      checksum: 0xffff_ffff,
      coordinator: 2,
      boot: 1,
      added: [5, 6],
      taken: [1],
      places: [{ node: 5, of: 1 }],
      moving: [7],
      replacing: [{ node: 7, of: 6 }],
    },
    { kind: 'moveRefused', member: 4, reason: 'it was down for too long' },
  ];
  for (const event of events) expect(ringEvents.decode(ringEvents.encode(event))).toEqual(event);
});
