import { SmallMap } from '../../src/common/small-map';
import { RandomRoot } from '../../src/simulation/random';

test.each([3, 9, 40])('behaves like a Map with up to %i keys', (keys) => {
  const random = new RandomRoot('1').stream('small map');
  const small = new SmallMap<number | undefined, number>();
  const plain = new Map<unknown, number>();
  for (let i = 0; i < 500; i++) {
    // The values overlap with the keys, which must not be confused.
    const key = random.below(keys) || undefined;
    const value = random.below(keys);
    if (random.below(5) < 3) for (const map of [small, plain]) map.set(key, value);
    else for (const map of [small, plain]) map.delete(key);
    expect([...small]).toEqual([...plain]);
    expect([...small.values()]).toEqual([...plain.values()]);
    expect(small.get(value)).toBe(plain.get(value));
  }
});
