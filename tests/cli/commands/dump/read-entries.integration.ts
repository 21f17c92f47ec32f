import * as fc from 'fast-check';
import { type DumpEntry, DumpWriter } from '../../../../src/cli/commands/dump/dump-format';
import { readEntries } from '../../../../src/cli/commands/dump/read-entries';
import type { InputError } from '../../../../src/common/input-error';
import { scaledTrials } from '../../../support/trials';
import { anyCharacter } from '../../../support/any-character';

/** The header of a dump without a checksum. */
const HEADER = '{"format":"ringsim-dump","version":1}\n';

function dumpOf(entries: DumpEntry[]): string {
  let text = '';
  const writer = new DumpWriter((line) => (text += line));
  writer.begin('cluster', new Date(0));
  for (const entry of entries) writer.add(entry);
  writer.end();
  return text;
}

/** @param chunk the most bytes that one read returns */
function read(content: string | Buffer, chunk = Infinity): DumpEntry[] {
  const bytes = Buffer.from(content);
  const readAt = (into: Buffer, at: number) => bytes.subarray(at, at + chunk).copy(into);
  return [...readEntries('f', readAt, true)];
}

const pairs = (entries: DumpEntry[]) => entries.map(({ key, value }) => [key, String(value)]);
const formatEntry = (entry: DumpEntry) => `${dumpOf([entry]).split('\n')[1]}\n`;
const formatTrailer = (keys: number) => `{"end":true,"keys":${keys}}\n`;
const withLine = (line: string) => `${HEADER}${line}\n${formatTrailer(1)}`;

const text = fc.oneof(
  fc.string({ unit: anyCharacter }),
  fc.string({ unit: fc.constantFrom('"', '\\', '\n', ',', '}') }),
);
const key = text.map((suffix) => `k${suffix}`);
const chunk = fc.integer({ min: 1, max: 50 });

test('reads back any dump, in chunks of any size', async () => {
  const entry = fc.record({
    key,
    value: fc.oneof(text, fc.uint8Array()).map((value) => Buffer.from(value)),
    expiresAt: fc.option(fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }), { nil: undefined }),
  });
  const property = fc.property(fc.array(entry), chunk, (entries, size) => {
    expect(read(dumpOf(entries), size)).toEqual(entries);
  });
  await fc.assert(property, { seed: 1, numRuns: scaledTrials(500) });
});

test('reads any plain object as JSON.parse does', async () => {
  const object = fc.dictionary(key, fc.oneof(text, fc.integer(), fc.boolean()));
  const property = fc.property(object, fc.nat(2), chunk, (values, indent, size) => {
    const expected = Object.entries(values).map(([key, value]) => [key, String(value)]);
    expect(pairs(read(JSON.stringify(values, undefined, indent), size))).toEqual(expected);
  });
  await fc.assert(property, { seed: 2, numRuns: scaledTrials(500) });
});

test('accepts random text only if it is valid JSON, and otherwise reports a line', async () => {
  const piece = fc.constantFrom(
    '"a":',
    '"b"',
    '"',
    '\\',
    '{',
    '}',
    ',',
    ':',
    '1',
    '01',
    '\n',
    ' ',
    'é',
  );
  const property = fc.property(fc.array(piece, { maxLength: 6 }), (pieces) => {
    const content = `{"k":${pieces.join('')}}`;
    let entries: DumpEntry[];
    try {
      entries = read(content);
    } catch (error) {
      expect((error as InputError).place).toMatch(/^f:[1-7]$/);
      return;
    }
    expect(Object.keys(JSON.parse(content) as object)).toEqual([
      ...new Set(entries.map(({ key }) => key)),
    ]);
  });
  await fc.assert(property, { seed: 3, numRuns: scaledTrials(3000) });
});

test.each([
  dumpOf([
    { key: 'é', value: Buffer.from('1') },
    { key: 'b', value: Buffer.from([0xff]), expiresAt: 5 },
  ]),
  '{\n  "é": "1",\n  "b": 22\n}\n',
])('rejects every truncation of a file, with the line at which it ends (%#)', (content) => {
  const bytes = Buffer.from(content.trimEnd());
  for (let length = 0; length < bytes.length; length++) {
    const part = bytes.subarray(0, length);
    const line = String(part).trimEnd().split('\n').length;
    expect(() => read(part)).toThrow(`f:${line}: `);
  }
});

test('rejects a dump with any one flipped bit', () => {
  const bytes = Buffer.from(
    dumpOf([{ key: 'a', value: Buffer.from('100'), expiresAt: 5 }]).trimEnd(),
  );
  for (let bit = 0; bit < 8 * bytes.length; bit++) {
    const damaged = Buffer.from(bytes);
    damaged[bit >> 3]! ^= 1 << (bit & 7);
    expect(() => read(damaged)).toThrow(/^f:\d: /);
  }
});

test('the checksum holds if an editor adds a byte order mark and CRLF', () => {
  const content = dumpOf([{ key: 'a', value: Buffer.from('1') }]).replaceAll('\n', '\r\n');
  expect(pairs(read(`\ufeff${content}\r\n`))).toEqual([['a', '1']]);
});

test('accepts a byte order mark, CRLF, blank lines and new header fields', () => {
  const content = withLine('\n{"key":"a","value":"1"}').replace('{', '{"note":1,');
  expect(pairs(read(`\ufeff${content.replaceAll('\n', '\r\n')}\n`))).toEqual([['a', '1']]);
});

test('a plain object may use the field names of the header, and keeps long numbers exact', () => {
  expect(pairs(read('{"format":"ringsim-dump","version":"1","n":12345678901234567890}'))).toEqual([
    ['format', 'ringsim-dump'],
    ['version', '1'],
    ['n', '12345678901234567890'],
  ]);
});

test.each([
  formatEntry({ key: 'a', value: Buffer.from('1') }),
  formatEntry({ key: 'a', value: Buffer.alloc(100_000, 0xff), expiresAt: 5 }),
  formatTrailer(0),
  dumpOf([]).replace(/.*\n/, ''),
  dumpOf([{ key: 'a', value: Buffer.from('1') }]).replace(/.*\n/, ''),
])('rejects the lines of a dump without its header (%#)', (content) => {
  expect(() => read(content)).toThrow(/^f:1: .* the header line of the dump is missing/);
});

test('a plain object on several lines may use the field names of an entry', () => {
  expect(pairs(read('{"key":"a",\n"value":"1"}'))).toEqual([
    ['key', 'a'],
    ['value', '1'],
  ]);
});

test('reads the longest possible line', () => {
  const entry = { key: '\x01'.repeat(1024), value: Buffer.alloc(1_048_576, 1) };
  expect(read(dumpOf([entry]))[0]!.value.equals(entry.value)).toBe(true);
});

test.each<[string, string | Buffer]>([
  ['f:1: the dump has format version 2', HEADER.replace('"version":1', '"version":2')],
  ['f:2: unknown field "ttl"', withLine('{"key":"a","value":"1","ttl":5}')],
  ['f:2: the entry must have exactly one of', withLine('{"key":"a","value":"1","valueBase64":""}')],
  ['f:2: the entry must have exactly one of', withLine('{"key":"a","value":1}')],
  ['f:2: "valueBase64" is not valid', withLine('{"key":"a","valueBase64":"a*b="}')],
  ['f:2: "expiresAt" must be', withLine('{"key":"a","value":"","expiresAt":1.5}')],
  ['f:2: "key" must be a string', withLine('{"value":""}')],
  ['f:2: the last line reports 1 keys, but the file contains 0', HEADER + formatTrailer(1)],
  ['f:3: unexpected text after the trailer', dumpOf([]) + dumpOf([])],
  ['f:2: unexpected text after the JSON object', '{"a":""}\n{"b":""}'],
  ['f:2: the key is 0 bytes long', '{\n"":""}'],
  ['f:1: the key is 1026 bytes long', `{"${'é'.repeat(513)}":""}`],
  ['f:1: the key must not start with U+0000', '{"\\u0000a":""}'],
  ['f:1: the value is 1048577 bytes long', `{"a":"${'x'.repeat(1_048_577)}"}`],
  ['f:1: an entry is longer than', `{"a":"${'x'.repeat(16_000_000)}"}`],
  ['f:1: a string has an unpaired surrogate', '{"a":"\\ud800"}'],
  ['f:3: the value of "b" must be a string', '{\n"a": "",\n"b": {"c": 1}}'],
  ['f:1: the text is not valid UTF-8', Buffer.from('{"a":"é"}', 'latin1')],
  ['f:1: the file must be uncompressed UTF-8 text', Buffer.from('\ufeff{}', 'utf16le')],
])('reports %s', (message, content) => {
  expect(() => read(content)).toThrow(message);
});
