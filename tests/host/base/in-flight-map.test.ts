import fc from 'fast-check';
import { InFlightMap } from '../../../src/host/base/in-flight-map';

test('an in-flight map keeps its entries and their order across its copies', () => {
  const [map, model] = [new InFlightMap<number, string>(), new Map<number, string>()];
  for (let i = 0; i < 5_000; i++) {
    for (const each of [map, model]) each.set(-i, `v${i}`);
    const old = i % 100 === 0 ? 1 : 20 - i;
    if (map.delete(old) !== model.delete(old)) throw new Error(`wrong result for ${old}`);
  }
  expect(map.size).toBe(model.size);
  expect(map.keys()).toEqual([...model.keys()]);
  expect(map.values()).toEqual([...model.values()]);
});

test('an in-flight map agrees with a Map while it grows and empties', () => {
  const change = fc.record({ key: fc.nat(11), isSet: fc.boolean(), repeats: fc.nat(12) });
  fc.assert(
    fc.property(fc.array(change, { maxLength: 20 }), (changes) => {
      const [map, model] = [new InFlightMap<number, number>(), new Map<number, number>()];
      for (const [value, { key: first, isSet, repeats }] of changes.entries()) {
        for (let i = 0; i <= repeats; i++) {
          const key = (first + 5 * i) % 12;
          if (isSet) for (const each of [map, model]) each.set(key, value);
          else expect(map.delete(key)).toBe(model.delete(key));
        }
        const stateOf = (each: typeof map | typeof model) => [
          [each.size, each.has(first), each.get(first), each.get(0)],
          [...each.keys()],
          [...each.values()],
        ];
        expect(stateOf(map)).toEqual(stateOf(model));
      }
    }),
    { seed: 1, numRuns: 50 },
  );
});
