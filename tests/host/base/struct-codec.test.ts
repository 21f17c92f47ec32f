import { withCodec } from '../../../src/host/base/struct-codec';

/** A fake field that logs what it digests and writes, and reads the next list element. */
const field = (bytes: number) => ({
  size: () => bytes,
  digest: (value: unknown, said: string[]) => {
    said.push(`${bytes}: ${String(value)}`);
  },
  write: (value: unknown, written: string[]) => {
    written.push(`${bytes}: ${String(value)}`);
  },
  read: (rest: string[]) => `${bytes}: ${rest.shift()}`,
});

const of = (fields: Readonly<Record<string, ReturnType<typeof field>>>, kind?: string) =>
  withCodec<Record<string, string>, string[], string[], string[], object>({}, fields, kind);

test('fields with arbitrary names are processed in declaration order', () => {
  const all = of({
    'a "b"': field(1),
    '`${1}`': field(2),
    // eslint-disable-next-line @typescript-eslint/no-base-to-string -- a field, not a function
    constructor: field(4),
    '\n': field(8),
  });
  const value = { '\n': 'd', constructor: 'c', 'a "b"': 'a', '`${1}`': 'b', other: 'none' };
  expect(all.size(value)).toBe(15);
  const said: string[] = [];
  all.digest(value, said);
  expect(said).toEqual(['1: a', '2: b', '4: c', '8: d']);
  const written: string[] = [];
  all.write(value, written);
  expect(written).toEqual(said);
  expect(Object.entries(all.read(['a', 'b', 'c', 'd']))).toEqual([
    ['a "b"', '1: a'],
    ['`${1}`', '2: b'],
    ['constructor', '4: c'],
    ['\n', '8: d'],
  ]);
});

test('an empty struct has no bytes', () => {
  const none = of({});
  const said: string[] = [];
  expect(none.size({})).toBe(0);
  none.digest({}, said);
  none.write({}, said);
  expect(said).toEqual([]);
  expect(none.read([])).toEqual({});
});

test('a decoded struct includes its kind', () => {
  expect(of({ a: field(1) }, 'beat').read(['x'])).toEqual({ kind: 'beat', a: '1: x' });
});
