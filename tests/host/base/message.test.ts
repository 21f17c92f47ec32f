import * as fc from 'fast-check';
import {
  address,
  counter,
  Digest,
  listOf,
  oneOf,
  text,
  unsigned,
} from '../../../src/host/base/fields';
import { Catalog, type Kinded } from '../../../src/host/base/message';
import { scaledTrials } from '../../support/trials';

type Note =
  | { readonly kind: 'empty' }
  | { readonly kind: 'word'; readonly text: string; readonly mood: 'good' | 'bad' }
  | { readonly kind: 'list'; readonly from: number; readonly times: readonly number[] };

const catalog = Catalog.of<Note>({
  empty: { number: 1, fields: {} },
  word: { number: 7, fields: { text: text(20), mood: oneOf('good', 'bad') } },
  list: { number: 255, fields: { from: address, times: listOf(counter, 6) } },
});

const notes: fc.Arbitrary<Note> = fc.oneof(
  fc.constant({ kind: 'empty' } as const),
  fc.record({
    kind: fc.constant('word' as const),
    text: fc.string({ maxLength: 20 }),
    mood: fc.constantFrom('good', 'bad'),
  }),
  fc.record({
    kind: fc.constant('list' as const),
    from: fc.integer({ min: 0, max: 2 ** 31 - 1 }),
    times: fc.array(fc.maxSafeNat(), { maxLength: 6 }),
  }),
);

function digestOf(value: Kinded): string {
  const digest = new Digest();
  digest.reset();
  catalog.digest(value, digest);
  return `${digest.low} ${digest.high}`;
}

test('every kind round-trips, and its size is the encoded length', async () => {
  const property = fc.property(notes, (note) => {
    const bytes = catalog.encode(note);
    expect(bytes.length).toBe(catalog.size(note));
    expect(catalog.decode(bytes)).toEqual(note);
  });
  await fc.assert(property, { seed: 14, numRuns: scaledTrials(1000) });
});

test('the encoding is the kind number followed by the fields in declaration order', () => {
  const word = { kind: 'word', mood: 'bad', text: 'hi' } as const;
  expect([...catalog.encode(word)]).toEqual([7, 2, 0, 104, 105, 1]);
  expect([...catalog.encode({ kind: 'empty' })]).toEqual([1]);
});

test('decode() never throws on corrupted, truncated, extended or random bytes', async () => {
  const bytes = notes.map((note) => catalog.encode(note));
  const cut = fc.tuple(bytes, fc.nat()).map(([it, at]) => it.subarray(0, at % it.length));
  const longer = fc
    .tuple(bytes, fc.uint8Array({ minLength: 1, maxLength: 3 }))
    .map(([it, tail]) => Uint8Array.from([...it, ...tail]));
  for (const spoiled of [cut, longer]) {
    const property = fc.property(spoiled, (it) => {
      expect(catalog.decode(it)).toBeUndefined();
    });
    await fc.assert(property, { seed: 15, numRuns: scaledTrials(500) });
  }
  const flipped = fc.tuple(bytes, fc.nat(), fc.nat(255)).map(([it, at, byte]) => {
    it[at % it.length] = byte;
    return it;
  });
  const random = fc.tuple(fc.constantFrom(1, 7, 255, 9), fc.uint8Array({ maxLength: 60 }));
  const noise = random.map(([number, rest]) => Uint8Array.from([number, ...rest]));
  const property = fc.property(fc.oneof(flipped, noise), (it) => {
    const note = catalog.decode(it);
    if (note !== undefined) expect([...catalog.encode(note)]).toEqual([...it]);
  });
  await fc.assert(property, { seed: 16, numRuns: scaledTrials(2000) });
});

test('unknown kinds and empty input decode to undefined', () => {
  for (const number of [0, 2, 8, 254]) {
    expect(catalog.decode(Uint8Array.from([number]))).toBeUndefined();
  }
  expect(catalog.decode(new Uint8Array(0))).toBeUndefined();
});

test('undeclared fields are excluded from the size, digest and encoding', () => {
  const plain: Note = { kind: 'word', text: 'hi', mood: 'good' };
  const more = { ...plain, extra: 'ignored' };
  expect(catalog.size(more)).toBe(catalog.size(plain));
  expect(digestOf(more)).toBe(digestOf(plain));
  expect(catalog.decode(catalog.encode(more))).toEqual(plain);
});

test('an out-of-range field cannot be encoded', () => {
  const wrong: Note[] = [
    { kind: 'word', text: 'x'.repeat(21), mood: 'good' },
    { kind: 'word', text: '', mood: 'ugly' as 'good' },
    { kind: 'list', from: -1, times: [] },
    { kind: 'list', from: 1, times: [0.5] },
    { kind: 'list', from: 1, times: [1, 2, 3, 4, 5, 6, 7] },
  ];
  for (const note of wrong) expect(() => catalog.encode(note)).toThrow(RangeError);
});

test('the digest depends on content and kind, but not on property order', async () => {
  const property = fc.property(notes, notes, (one, other) => {
    const reversed = Object.fromEntries(Object.entries(one).reverse()) as unknown as Note;
    expect(digestOf(reversed)).toBe(digestOf(one));
    const a = catalog.encode(one);
    const b = catalog.encode(other);
    expect(digestOf(one) === digestOf(other)).toBe(a.join() === b.join());
  });
  await fc.assert(property, { seed: 17, numRuns: scaledTrials(1000) });
});

describe('a catalog', () => {
  const one = Catalog.of<{ kind: 'one' }>({ one: { number: 1, fields: {} } });
  const two = Catalog.of<{ kind: 'two' }>({ two: { number: 2, fields: {} } });

  test('lists its kinds and their numbers', () => {
    const kinds = Catalog.union(one, two).kinds();
    expect(kinds.map(({ name, number }) => [name, number])).toEqual([
      ['one', 1],
      ['two', 2],
    ]);
    expect(catalog.numberOf('list')).toBe(255);
  });

  test('names an undeclared kind in its error', () => {
    const unknown = { kind: 'bogus' };
    const message = 'kind bogus is not declared';
    expect(() => catalog.numberOf('bogus')).toThrow(message);
    expect(() => catalog.size(unknown)).toThrow(message);
    expect(() => catalog.encode(unknown)).toThrow(message);
    expect(() => digestOf(unknown)).toThrow(message);
    expect(() => catalog.size({} as Kinded)).toThrow('kind undefined is not declared');
  });

  test('decodes every kind of a union', () => {
    const both = Catalog.union(one, two);
    expect(both.decode(Uint8Array.from([2]))).toEqual({ kind: 'two' });
    expect(both.decode(Uint8Array.from([1]))).toEqual({ kind: 'one' });
  });

  test('rejects a duplicate name or number', () => {
    const again = Catalog.of<{ kind: 'again' }>({ again: { number: 1, fields: {} } });
    const renumbered = Catalog.of<{ kind: 'one' }>({ one: { number: 9, fields: {} } });
    expect(() => Catalog.union(one, again)).toThrow('kind again (number 1) is declared twice');
    expect(() => Catalog.union(one, renumbered)).toThrow('declared twice');
  });

  test.each([0, 256, -1, 1.5])(
    'rejects the kind number %d, which is not an integer from 1 to 255',
    (number) => {
      expect(() => Catalog.of<{ kind: 'odd' }>({ odd: { number, fields: {} } })).toThrow('odd');
    },
  );
});

test('a field cannot be declared with a maximum that exceeds its encoding', () => {
  expect(() => unsigned(2 ** 32)).toThrow(RangeError);
  expect(() => listOf(unsigned(1), 65_536)).toThrow(RangeError);
  expect(() => text(65_536)).toThrow(RangeError);
});
