import * as fc from 'fast-check';
import { Lru } from '../../../../src/node/client/cache/lru';

const step = fc.record({
  action: fc.constantFrom('set', 'set', 'touch', 'delete'),
  key: fc.constantFrom('a', 'b', 'c', 'd', 'e'),
  bytes: fc.integer({ min: 0, max: 12 }),
});

test('keeps the most recently used entries that fit both limits', async () => {
  const property = fc.property(fc.array(step, { size: 'medium' }), (steps) => {
    const lru = new Lru<number>(3, 10);
    let model: { key: string; bytes: number }[] = [];
    const total = () => model.reduce((sum, { bytes }) => sum + bytes, 0);
    for (const { action, key, bytes } of steps) {
      const known = model.filter((each) => each.key === key);
      model = model.filter((each) => each.key !== key);
      if (action === 'set') lru.set(key, bytes, bytes);
      else lru[action](key);
      if (action === 'touch') model.push(...known);
      if (action === 'set' && bytes <= 10) model.push({ key, bytes });
      while (model.length > 3 || total() > 10) model.shift();
    }
    expect([lru.size, lru.bytes]).toEqual([model.length, total()]);
    expect(model.map(({ key }) => lru.peek(key))).toEqual(model.map(({ bytes }) => bytes));
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
});
