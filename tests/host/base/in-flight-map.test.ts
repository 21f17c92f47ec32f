import { InFlightMap } from '../../../src/host/base/in-flight-map';

test('an in-flight map keeps its entries and their order across its copies', () => {
  const map = new InFlightMap<number, string>();
  const model = new Map<number, string>();
  for (let i = 0; i < 5_000; i++) {
    for (const each of [map, model]) each.set(-i, `v${i}`);
    const old = i % 100 === 0 ? 1 : 20 - i;
    if (map.delete(old) !== model.delete(old)) throw new Error(`wrong result for ${old}`);
  }
  expect(map.size).toBe(model.size);
  expect(map.keys()).toEqual([...model.keys()]);
  expect(map.values()).toEqual([...model.values()]);
});
