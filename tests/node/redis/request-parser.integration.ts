import * as fc from 'fast-check';
import { ProtocolError, RequestParser } from '../../../src/node/redis/protocol/request-parser';
import { splitBytes, splitPoints } from '../../support/split-bytes';
import { liveBytes } from '../../support/heap';
import { request } from '../../support/resp-servers';
import { scaledTrials } from '../../support/trials';

const BYTES_MAX = 16_777_216;

/** Every request in the chunks, and the error that ended them, if any. */
function parsed(chunks: readonly Buffer[], bytesMax = BYTES_MAX): unknown[] {
  const parser = new RequestParser();
  const found: unknown[] = [];
  try {
    for (const chunk of chunks) {
      parser.push(chunk);
      for (let next; (next = parser.next(bytesMax)) !== undefined;) {
        const words = next.args;
        found.push(next.rejection === undefined ? words : { refusal: next.rejection });
      }
    }
  } catch (problem) {
    if (!(problem instanceof ProtocolError)) throw problem;
    found.push(problem.message);
  }
  return found;
}

const words = fc.array(fc.uint8Array({ maxLength: 40 }), { minLength: 1, maxLength: 5 });

test('parses requests however they are split into chunks', async () => {
  const property = fc.property(
    fc.array(words, { maxLength: 10 }),
    splitPoints,
    (requests, ends) => {
      const buffers = requests.map((one) => one.map((word) => Buffer.from(word)));
      const bytes = Buffer.concat(buffers.map((one) => request(...one)));
      const expected = buffers.map((one) => one.map((word) => word.toString('latin1')));
      expect(parsed(splitBytes(bytes, ends))).toEqual(expected);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: scaledTrials(4000) });
});

test('arbitrary bytes give the same requests and at most one error however they are split', async () => {
  const piece = fc.constantFrom(
    ...['*', '$', '\r\n', '\n', '-', '1', '2', '3', '*2\r\n', '$3\r\nGET\r\n', '$1\r\na\r\n'],
    ...['"', "'", '\\', 'GET a\r\n', ' ', '\0', 'x', '\xff', '*0\r\n', '*-1\r\n', '$99999999\r\n'],
  );
  const property = fc.property(fc.array(piece, { maxLength: 40 }), splitPoints, (pieces, ends) => {
    const bytes = Buffer.from(pieces.join(''), 'latin1');
    const found = parsed([bytes]);
    expect(found.filter((one) => typeof one === 'string').length).toBeLessThanOrEqual(1);
    expect(parsed(splitBytes(bytes, ends))).toEqual(found);
  });
  await fc.assert(property, { seed: 2, numRuns: scaledTrials(8000) });
});

test.each([
  ['GET a\r\n', [['GET', 'a']]],
  ['  GET   a \n\r\n\nPING\n', [['GET', 'a'], ['PING']]],
  ['SET a "b c\\x41\\n\\""\r\n', [['SET', 'a', 'b cA\n"']]],
  ["SET a 'b \\'c\\n'\r\n", [['SET', 'a', "b 'c\\n"]]],
  ['SET a ""\r\n', [['SET', 'a', '']]],
  ['SET a "b\r\n', ['unbalanced quotes in request']],
  ['SET a "b"c\r\n', ['unbalanced quotes in request']],
  ['*1\r\nPING\r\n', ["expected '$', got 'P'"]],
  ['*x\r\n', ['invalid multibulk length']],
  ['*9999999\r\n', ['invalid multibulk length']],
  ['*1\r\n$-1\r\n', ['invalid bulk length']],
  ['*1\r\n$536870913\r\n', ['invalid bulk length']],
  ['*1\r\n$4\r\nPINGPONG', ['bulk string does not match its declared length']],
  [`*${'1'.repeat(40)}`, ['invalid multibulk length']],
  ['x'.repeat(65_537), ['too big inline request']],
])('parses or rejects a request (%#)', (text, expected) => {
  expect(parsed([Buffer.from(text)])).toEqual(expected);
});

test('an oversized argument is skipped without being buffered', () => {
  const parser = new RequestParser();
  parser.push(Buffer.from('*3\r\n$3\r\nSET\r\n$1\r\na\r\n$104857600\r\n'));
  for (let i = 0; i < 100; i++) {
    expect(parser.next(BYTES_MAX)).toBeUndefined();
    parser.push(Buffer.alloc(1_048_576));
  }
  expect(parser.next(BYTES_MAX)).toBeUndefined();
  liveBytes();
  expect(process.memoryUsage().arrayBuffers).toBeLessThan(50 * 1_048_576);
  parser.push(Buffer.from('\r\nPING\r\n'));
  expect(parser.next(BYTES_MAX)?.rejection).toBe(
    'argument of 104857600 bytes exceeds the limit of 1048576 bytes',
  );
  expect(parser.next(BYTES_MAX)?.args.map(String)).toEqual(['PING']);
  expect(parser.hasPartialRequest).toBe(false);
});

test('the size limit applies to the sum of all arguments', () => {
  const many = request('DEL', ...Array.from({ length: 200 }, (_, i) => `key ${i}`));
  expect(parsed([many, request('PING')], 16_384)).toEqual([
    { refusal: 'request exceeds the limit of 16384 bytes' },
    ['PING'],
  ]);
});
