import * as fc from 'fast-check';

import { AutoRing } from '../../../src/hash-table/ring/auto-ring';
import { COURSE_RING } from '../../../src/hash-table/ring/placement/ring-settings';
import { createTokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import type { RingVersion } from '../../../src/hash-table/ring/ring-version';
import { TokenRing } from '../../../src/hash-table/ring/placement/token-ring';
import { fireTimer } from '../../../src/host/timer';
import { FakeHost } from '../../host/support/fake-host';
import { scaledTrials } from '../../support/trials';

type Change = readonly [member: number, incarnation: number | undefined];

class Follower {
  readonly host = new FakeHost(1);
  readonly versions: RingVersion[] = [];
  readonly ring: AutoRing;

  constructor(ties: 'address' | 'arrival' = 'address') {
    const empty = TokenRing.empty(createTokenSpace({ ...COURSE_RING, ties }));
    this.ring = new AutoRing(this.host, empty, (version) => this.versions.push(version));
  }

  change(changes: readonly Change[]): this {
    for (const [member, incarnation] of changes) {
      if (incarnation === undefined) this.ring.removed(member);
      else this.ring.joined(member, incarnation);
    }
    return this;
  }

  endTick(): this {
    for (const { kind } of this.host.dueTimers('store')) {
      expect(kind.name).toBe('ringChange');
      fireTimer(kind, 0);
    }
    this.host.now++;
    return this;
  }

  get owners(): string[] {
    return this.ring.current.owners.map(
      ({ address, incarnation }) => `n${address}, incarnation ${incarnation}`,
    );
  }
}

const anyChange: fc.Arbitrary<Change> = fc.tuple(
  fc.integer({ min: 1, max: 12 }),
  fc.option(fc.nat(3), { nil: undefined }),
);

describe('a ring that follows the membership view', () => {
  test('is empty at epoch 0 before any node joins', () => {
    const { ring } = new Follower();
    expect(ring.current.inspect()).toEqual({ epoch: 0, checksum: 0, owners: [] });
  });

  test('combines all changes in a tick into one version', () => {
    const follower = new Follower().change([
      [1, 0],
      [2, 0],
      [3, 0],
      [2, undefined],
    ]);
    expect(follower.versions).toEqual([]);
    follower.endTick();
    expect(follower.versions.map(({ epoch }) => epoch)).toEqual([1]);
    expect(follower.ring.current.owners.map(({ address }) => address)).toEqual([1, 3]);
  });

  test('creates no version in a tick without changes', () => {
    const follower = new Follower().change([[1, 0]]).endTick();
    follower.endTick().endTick();
    expect(follower.versions).toHaveLength(1);
  });

  test('increments the epoch with each version and leaves old versions unchanged', () => {
    const follower = new Follower().change([[1, 0]]).endTick();
    const first = follower.ring.current;
    follower.change([[2, 0]]).endTick();
    follower.change([[1, undefined]]).endTick();
    expect(follower.versions.map(({ epoch }) => epoch)).toEqual([1, 2, 3]);
    expect(first.owners.map(({ address }) => address)).toEqual([1]);
  });

  test('contains each member once, with its latest incarnation', () => {
    const follower = new Follower().change([[7, 0]]).endTick();
    follower.change([[7, 1]]).endTick();
    expect(follower.owners).toEqual(['n7, incarnation 1']);
  });

  test('runs in the store layer, after the membership timers of the same tick', () => {
    const { host } = new Follower().change([[7, 0]]);
    expect(host.timers.map(({ kind }) => kind.layer)).toEqual(['store']);
  });

  test('lists the current members by address after each tick, however changes are batched', async () => {
    await fc.assert(
      fc.property(fc.array(fc.array(anyChange)), (ticks) => {
        const follower = new Follower();
        const members = new Map<number, number>();
        for (const changes of ticks) {
          follower.change(changes).endTick();
          for (const [member, incarnation] of changes) {
            if (incarnation === undefined) members.delete(member);
            else members.set(member, incarnation);
          }
          const expected = Array.from(members, ([address, incarnation]) => ({
            address,
            incarnation,
          })).sort((a, b) => a.address - b.address);
          expect(follower.ring.current.owners).toEqual(expected);
        }
      }),
      { seed: 1, numRuns: scaledTrials(500) },
    );
  });

  test('does not depend on the order in which members joined', async () => {
    const ids = Array.from({ length: 40 }, (_, i) => 64 * (i + 1));
    const all = ids.map((id): Change => [id, 0]);
    await fc.assert(
      fc.property(fc.shuffledSubarray(all, { minLength: 40 }), fc.nat(40), (order, cut) => {
        const follower = new Follower().change(order.slice(0, cut)).endTick();
        follower.change(order.slice(cut)).endTick();
        const straight = new Follower().change(all).endTick();
        expect(follower.ring.current.owners).toEqual(straight.ring.current.owners);
        expect(follower.ring.current.checksum).toBe(straight.ring.current.checksum);
      }),
      { seed: 2 },
    );
  });

  test('depends on the join order if token ties are broken by arrival', () => {
    // Every multiple of 256 is at slot 110.
    const listAfter = (...order: number[]) => {
      const follower = new Follower('arrival');
      for (const member of order) follower.change([[member, 0]]).endTick();
      return follower.ring.current.preferenceList('', 2).map(({ address }) => address);
    };
    expect(listAfter(256, 512)).toEqual([256, 512]);
    expect(listAfter(512, 256)).toEqual([512, 256]);
  });
});
