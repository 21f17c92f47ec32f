import { MemberColumns } from '../../../../src/membership/swim/table/member-columns';
import {
  ALIVE,
  DEAD,
  sampleMembers,
  LEFT,
  SUSPECT,
} from '../../../../src/membership/swim/table/members';
import { RandomRoot } from '../../../../src/simulation/random';

test('finds added members, indexed in insertion order', () => {
  const members = new MemberColumns();
  const model = new Map<number, number>();
  const draws = new RandomRoot('columns').stream('addresses');
  expect(members.find(1)).toBe(-1);
  for (let i = 0; i < 300; i++) {
    const address = 1 + draws.below(0x7fffffff);
    expect(members.add(address, i)).toBe(i);
    model.set(address, i);
  }
  expect(members.size).toBe(300);
  for (const [address, index] of model) {
    expect(members.find(address)).toBe(index);
    expect(members.addressAt(index)).toBe(address);
    expect(members.incarnationAt(index)).toBe(index);
    expect(members.stateAt(index)).toBe(ALIVE);
  }
});

test('viewSize counts alive and suspected members', () => {
  const members = MemberColumns.converged([1, 2, 3]);
  const counts = [SUSPECT, DEAD, DEAD, LEFT, ALIVE].map((state) => {
    members.set(1, state, 5);
    return members.viewSize;
  });
  expect(counts).toEqual([3, 2, 2, 2, 3]);
  expect(members.incarnationAt(1)).toBe(5);
});

describe('sampleMembers()', () => {
  const members = MemberColumns.converged([11, 12, 13, 14, 15]);

  test('returns distinct eligible members, or all of them if more are requested', () => {
    const { random } = { random: new RandomRoot('draw').stream('some') };
    for (let i = 0; i < 50; i++) {
      const drawn = sampleMembers(members, random, 3, (index) => index !== 2);
      expect(new Set(drawn).size).toBe(3);
      expect(drawn).not.toContain(2);
    }
    expect(sampleMembers(members, random, 9, () => true).sort()).toEqual([0, 1, 2, 3, 4]);
  });

  test('samples uniformly', () => {
    const random = new RandomRoot('draw').stream('one');
    const counts = [0, 0, 0, 0, 0];
    for (let i = 0; i < 5000; i++) counts[sampleMembers(members, random, 1, () => true)[0]!]!++;
    for (const count of counts) expect(Math.abs(count - 1000)).toBeLessThan(120);
  });
});
