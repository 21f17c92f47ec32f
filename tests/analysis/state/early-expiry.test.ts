import { earlyExpiryTicks } from '../../../src/analysis/state/early-expiry';
import { StaleReadDetector } from '../../../src/analysis/trackers/stale-read-detector';
import { cluster } from '../../../src/scenario/builder/cluster';
import { feed } from '../../support/feed-event';

test.each([
  [true, [2], 40],
  [true, [1, 2], 10_040],
  [false, [2], 5000],
  [false, [1, 2], 10_000],
])(
  'with clockGuard %s and a jump on %j, expiry may be %d ticks early',
  (clockGuard, nodes, ticks) => {
    const store = { clockGuard, maxClockOffsetTicks: 10 };
    const faults = [{ id: 'jump', at: 1, clock: { nodes }, stepTicks: 5000 }];
    expect(earlyExpiryTicks(cluster({ nodes: 3, durationTicks: 10, store, faults }))).toBe(ticks);
  },
);

test.each([
  [59, 1, 0],
  [60, 0, 1],
])(
  'a value due at 100 and missing at %i gives %i stale and %i undecided reads',
  (at, stale, undecided) => {
    const detector = new StaleReadDetector(40);
    const put = {
      client: 1,
      request: 1,
      operation: 'put',
      key: 'k',
      value: 'v',
      options: { ttlTicks: 100 },
    };
    const read = { client: 1, request: 2, operation: 'read', key: 'k', value: '' };
    const events = [
      ['asked', 0, put],
      ['answered', 1, { ...put, outcome: 'ok' }],
      ['changed', 2, { fault: 'clock' }],
      ['asked', at, read],
      ['answered', at, { ...read, outcome: 'fail', reason: 'no such key' }],
    ] as const;
    for (const [kind, time, data] of events) feed(detector, { id: 1, node: 1, kind, time, data });
    expect([detector.staleReads.length, detector.undecidedByClockFaults]).toEqual([
      stale,
      undecided,
    ]);
  },
);
