import * as fc from 'fast-check';

import { compareTimes, compareVersions } from '../../../src/hash-table/data/record';
import type { HybridTime } from '../../../src/host/stored-record';
import { VersionClock } from '../../../src/hash-table/clock/hybrid-clock';
import { FakeHost } from '../../host/support/fake-host';
import { scaledTrials } from '../../support/trials';

const set = fc.record({ kind: fc.constant('set' as const), to: fc.nat(50) });
const observe = fc.record({ kind: fc.constant('observe' as const), to: fc.nat(50) });
const restart = fc.record({ kind: fc.constant('restart' as const), to: fc.constant(0) });

describe('a version clock', () => {
  test('in wall mode uses the wall clock and ignores observed versions', () => {
    const host = new FakeHost(3);
    const clock = new VersionClock(host, { clock: 'wall' });
    host.wallAhead = 40;
    clock.observe({ timestamp: 1000 });
    expect(clock.stamp()).toMatchObject({ timestamp: 40, storageId: host.storageId });
    host.wallAhead = 5;
    expect(clock.stamp().timestamp).toBe(5);
  });

  test('in hybrid mode increments the logical counter unless the wall clock is ahead', () => {
    const host = new FakeHost(3);
    const clock = new VersionClock(host, { clock: 'hybrid' });
    const next = () => {
      const { timestamp, logical } = clock.stamp();
      return logical === undefined ? timestamp : [timestamp, logical];
    };
    host.now = 40;
    expect([next(), next(), next()]).toEqual([40, [40, 1], [40, 2]]);
    clock.observe({ timestamp: 60, logical: 8 });
    clock.observe({ timestamp: 60, logical: 7 });
    clock.observe({ timestamp: 50, logical: 9 });
    expect([next(), next()]).toEqual([
      [60, 9],
      [60, 10],
    ]);
    host.now = 100;
    expect(next()).toBe(100);
    host.wallAhead = -90;
    expect(next()).toEqual([100, 1]);
  });

  test('in hybrid mode never advances the timestamp beyond the highest observed one', () => {
    const host = new FakeHost(3);
    const clock = new VersionClock(host, { clock: 'hybrid' });
    host.now = 1;
    clock.observe({ timestamp: 5 });
    const stamps = Array.from({ length: 100_000 }, () => clock.stamp());
    expect(stamps.at(-1)).toMatchObject({ timestamp: 5, logical: 100_000 });
  });

  test('ignores timestamps that are too far ahead, including its own after a clock reset', () => {
    const host = new FakeHost(3);
    const clock = new VersionClock(host, { clock: 'hybrid', maxClockOffsetTicks: 10 });
    clock.observe({ timestamp: 10 });
    clock.observe({ timestamp: 11 });
    expect(clock.stamp().timestamp).toBe(10);
    host.wallAhead = 50;
    expect(clock.stamp().timestamp).toBe(50);
    host.wallAhead = 20;
    expect(clock.stamp().timestamp).toBe(20);
    host.wallAhead = -20;
    expect(clock.stamp().timestamp).toBe(0);
  });

  test.each(['wall', 'hybrid'] as const)(
    'in %s mode never assigns the same version twice',
    async (kind) => {
      const what = fc.array(fc.oneof(set, observe, restart), { maxLength: 30 });
      await fc.assert(
        fc.property(what, (all) => {
          const host = new FakeHost(3);
          let clock = new VersionClock(host, { clock: kind });
          let highest: HybridTime = { timestamp: 0 };
          const stamped = new Set<string>();
          for (const { kind: what, to } of all) {
            if (what === 'set') host.wallAhead = to;
            else if (what === 'restart') {
              host.restart();
              clock = new VersionClock(host, { clock: kind });
              highest = { timestamp: 0 };
            } else {
              clock.observe({ timestamp: to });
              if (to > highest.timestamp) highest = { timestamp: to };
            }
            const version = clock.stamp();
            if (kind === 'hybrid') {
              expect(compareTimes(version, highest)).toBeGreaterThan(0);
              highest = version;
            }
            stamped.add(JSON.stringify(version));
          }
          expect(stamped.size).toBe(all.length);
        }),
        { seed: 1, numRuns: scaledTrials(300) },
      );
    },
  );

  test('in hybrid mode is monotonic when the wall clock goes back', () => {
    const host = new FakeHost(3);
    const clock = new VersionClock(host, { clock: 'hybrid' });
    const first = clock.stamp();
    host.wallAhead = -5000;
    expect(compareVersions(clock.stamp(), first)).toBeGreaterThan(0);
  });
});
