import type { PendingRule } from '../../../src/hash-table/ring/placement/ring-settings';
import { RingVersion } from '../../../src/hash-table/ring/ring-version';
import { TokenRing } from '../../../src/hash-table/ring/placement/token-ring';
import {
  type Quorum,
  quorumOf,
  type QuorumRules,
  targetsOf,
} from '../../../src/hash-table/requests/quorum';
import { placedSpace } from '../support/placed-ring';

/** The test key. Nodes 11, 12 and so on occupy consecutive slots from its position. */
const KEY = 'abcde';
const SPACE = placedSpace(new Map([11, 12, 13, 14, 15, 16].map((node, i) => [node, [305 + i]])));
const OPTIONS = { replicas: 3, readQuorum: 2, writeQuorum: 2, operationTimeoutTicks: 20 };
const SLOPPY = { ...OPTIONS, quorum: 'sloppy' } as const;

function ringOf(nodes: readonly number[], next?: readonly number[]): RingVersion {
  const ring = (of: readonly number[]) => {
    return TokenRing.of(
      SPACE,
      of.map((address) => ({ address, incarnation: address })),
    );
  };
  return new RingVersion(1, ring(nodes), next && ring(next));
}

const FIVE = ringOf([11, 12, 13, 14, 15]);

/** Formats each target. A stand-in is shown with its replica, as `14 for 12`. */
function asked(targets: Quorum['targets']): string[] {
  return targets.map(({ address, home }) => {
    return home === undefined ? `${address}` : `${address} for ${home.address}`;
  });
}

const upBut =
  (...down: number[]) =>
  (node: number) =>
    !down.includes(node);

describe('targetsOf()', () => {
  test.each([undefined, 'strict'] as const)(
    'quorum %s targets the replicas even if they are down',
    (quorum) => {
      const options = quorum === undefined ? OPTIONS : { ...OPTIONS, quorum };
      expect(asked(targetsOf(FIVE, KEY, options, upBut(11, 12)))).toEqual(['11', '12', '13']);
    },
  );

  test.each<[readonly number[], readonly string[]]>([
    [[], ['11', '12', '13']],
    [[12], ['11', '14 for 12', '13']],
    [
      [11, 13],
      ['14 for 11', '12', '15 for 13'],
    ],
    // The next node on the ring is also down.
    [
      [12, 14],
      ['11', '15 for 12', '13'],
    ],
    // There are too few stand-ins, so the last replica is contacted directly.
    [
      [11, 12, 13],
      ['14 for 11', '15 for 12', '13'],
    ],
    [
      [11, 12, 14, 15],
      ['11', '12', '13'],
    ],
  ])('a sloppy quorum with %j down targets %j', (down, targets) => {
    expect(asked(targetsOf(FIVE, KEY, SLOPPY, upBut(...down)))).toEqual(targets);
  });

  test('targets carry the incarnations from the ring', () => {
    const [first, second] = targetsOf(FIVE, KEY, SLOPPY, upBut(12));
    expect(first).toMatchObject({ address: 11, incarnation: 11 });
    expect(second).toEqual({
      address: 14,
      incarnation: 14,
      home: { address: 12, incarnation: 12 },
    });
  });
});

describe('quorumOf()', () => {
  const RULES: QuorumRules = { pending: 'none', countHints: false };
  const write = (ring: RingVersion, rules: Partial<QuorumRules>, ...down: number[]) => {
    const targets = targetsOf(ring, KEY, down.length > 0 ? SLOPPY : OPTIONS, upBut(...down));
    return quorumOf(ring, KEY, 3, targets, 2, { ...RULES, ...rules });
  };
  /** The minimal sets of targets that meet the quorum. */
  const enough = (quorum: Quorum): string[] => {
    const nodes = quorum.targets.map(({ address }) => address);
    const sets = Array.from({ length: 2 ** nodes.length }, (_, bits) => {
      return nodes.filter((__, i) => (bits >> i) % 2 === 1);
    });
    const met = sets.filter((set) => quorum.isMetBy(set));
    const isLeast = (set: number[]) => {
      return !met.some((other) => other.length < set.length && other.every((n) => set.includes(n)));
    };
    return met.filter(isLeast).map((set) => set.join());
  };

  test('a read needs any R targets, including stand-ins', () => {
    const targets = targetsOf(FIVE, KEY, SLOPPY, upBut(12));
    const rules = { ...RULES, countHints: true };
    const read = (required: number) => quorumOf(FIVE, KEY, 3, targets, required, rules);
    expect(enough(read(2))).toEqual(['11,14', '11,13', '14,13']);
    expect(enough(read(1))).toEqual(['11', '14', '13']);
    expect(read(3).required).toBe(3);
  });

  test('a write needs any W replicas', () => {
    expect(enough(write(FIVE, {}))).toEqual(['11,12', '11,13', '12,13']);
  });

  test('stand-ins count toward a write quorum only if hints count', () => {
    expect(enough(write(FIVE, {}, 12))).toEqual(['11,13']);
    expect(enough(write(FIVE, { countHints: true }, 12))).toEqual(['11,14', '11,13', '14,13']);
  });

  // When 13 leaves, 16 (in slot 310) replaces it.
  const MOVING = ringOf([11, 12, 13, 16], [11, 12, 16]);

  test.each<[PendingRule, number, readonly string[]]>([
    ['inflate', 3, ['11,12,13', '11,12,16', '11,13,16', '12,13,16']],
    // The outgoing and the pending replica share one vote, which needs both acknowledgments.
    ['slot', 2, ['11,12', '11,13,16', '12,13,16']],
  ])('the quorums during a movement with pending rule %s', (pending, required, sets) => {
    const quorum = write(MOVING, { pending });
    expect(asked(quorum.targets)).toEqual(['11', '12', '13', '16']);
    expect(quorum.required).toBe(required);
    expect(enough(quorum)).toEqual(sets);
  });

  test.each(['inflate', 'slot'] as const)(
    'with pending rule %s, quorums during a movement intersect those of both rings',
    (pending) => {
      const meet = (sets: readonly string[], others: readonly string[]) => {
        return sets.every((set) => {
          return others.every((other) => set.split(',').some((n) => other.split(',').includes(n)));
        });
      };
      const moving = enough(write(MOVING, { pending }));
      const before = enough(write(ringOf([11, 12, 13, 16]), {}));
      const after = enough(write(ringOf([11, 12, 16]), {}));
      expect([meet(moving, before), meet(moving, after), meet(moving, moving)]).toEqual([
        true,
        true,
        true,
      ]);
      expect(meet(before, after)).toBe(false);
    },
  );

  test('a pending replica replaces no node if the ring had too few owners', () => {
    const growing = ringOf([11, 12], [11, 12, 13]);
    expect(enough(write(growing, { pending: 'slot' }))).toEqual(['11,12']);
    expect(enough(write(growing, { pending: 'inflate' }))).toEqual(['11,12,13']);
  });

  test('the stand-in for an outgoing replica shares one vote with the pending replica', () => {
    const moving = ringOf([11, 12, 13, 15, 16], [11, 12, 14, 15, 16]);
    const rules = { pending: 'slot', countHints: true } as const;
    expect(asked(write(moving, rules, 13).targets)).toEqual(['11', '12', '15 for 13', '14']);
    expect(enough(write(moving, rules, 13))).toEqual(['11,12', '11,15,14', '12,15,14']);
  });

  test('a pending replica is never also a stand-in', () => {
    const quorum = write(MOVING, { pending: 'slot', countHints: true }, 13);
    expect(asked(quorum.targets)).toEqual(['11', '12', '16']);
    expect(enough(quorum)).toEqual(['11,12']);
  });
});
