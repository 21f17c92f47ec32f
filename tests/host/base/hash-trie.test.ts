import * as fc from 'fast-check';

import { HashTrie } from '../../../src/host/base/hash-trie';
import { scaledTrials } from '../../support/trials';

/** Random inserts, overwrites and deletes. An undefined value is a delete. */
const changes = fc.array(
  fc.record({ key: fc.nat(300), value: fc.option(fc.nat(), { nil: undefined }) }),
  { maxLength: 600 },
);
/** Enough keys to split a leaf. */
const MANY = Array.from({ length: 20_000 }, (_, i) => `key ${i}`);

function trieOf(keys: readonly string[]): HashTrie<number> {
  const trie = new HashTrie<number>();
  for (const [i, key] of keys.entries()) trie.set(key, i);
  return trie;
}

describe('a hash trie', () => {
  test.each([0, 4_000, 20_000])('with %i initial keys behaves like a Map', async (size) => {
    const others = MANY.slice(0, size);
    await fc.assert(
      fc.property(changes, (done) => {
        const trie = trieOf(others);
        const map = new Map(others.map((key, i) => [key, i]));
        for (const { key: number, value } of done) {
          const key = `some ${number}`;
          if (value === undefined) expect(trie.delete(key)).toBe(map.delete(key));
          else {
            trie.set(key, value);
            map.set(key, value);
          }
          expect([trie.get(key), trie.has(key)]).toEqual([map.get(key), map.has(key)]);
        }
        expect(trie.size).toBe(map.size);
        const shown = [...trie].filter(([key, value]) => map.get(key) === value);
        expect(shown.length).toBe(map.size);
        if (size === 0) expect([...trie]).toEqual([...map]);
      }),
      { seed: 1, numRuns: scaledTrials(size === 0 ? 1000 : 40) },
    );
  });

  test('never moves more than a few thousand keys at once', () => {
    const add = jest.spyOn(Map.prototype, 'set');
    let most = 0;
    try {
      const trie = new HashTrie<number>();
      for (const key of MANY) {
        add.mockClear();
        trie.set(key, 0);
        most = Math.max(most, add.mock.calls.length);
      }
      const sizes = add.mock.contexts.map((part) => (part as Map<string, number>).size);
      expect(Math.max(...sizes)).toBeLessThan(12_000);
    } finally {
      add.mockRestore();
    }
    expect(most).toBeGreaterThan(100);
    expect(most).toBeLessThan(10_000);
  });

  test('iteration terminates and visits every retained key during inserts and deletes', () => {
    const trie = trieOf(MANY);
    const staying = new Set(MANY.slice(0, 10_000));
    const others = MANY.slice(10_000);
    let shown = 0;
    for (const key of trie.keys()) {
      staying.delete(key);
      const going = others.pop();
      if (going !== undefined) trie.delete(going);
      trie.set(`more ${shown}`, 0);
      trie.set(`and more ${shown}`, 0);
      if (++shown === 200_000) break;
    }
    expect(shown).toBeLessThan(200_000);
    expect(staying.size).toBe(0);
  });
});

test('a leaf split during iteration repeats no key', () => {
  const trie = new HashTrie<number>();
  for (let i = 0; i < 1024; i++) trie.set(`key ${i}`, i);
  const seen: number[] = [];
  for (const [, value] of trie) if (seen.push(value) === 1000) trie.set('one more', 1024);
  expect(seen.sort((a, b) => a - b)).toEqual(Array.from({ length: 1025 }, (_, i) => i));
});
