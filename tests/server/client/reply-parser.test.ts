import * as fc from 'fast-check';
import {
  array,
  bulk,
  error,
  integer,
  nullReply,
  simple,
} from '../../../src/node/redis/protocol/reply';
import { ReplyParser, type RespReply } from '../../../src/server/client/reply-parser';
import { ProtocolError } from '../../../src/node/redis/protocol/request-parser';
import { splitBytes, splitPoints } from '../../support/split-bytes';
import { scaledTrials } from '../../support/trials';

function plain({ isError, bytes, items }: RespReply): unknown {
  const text = bytes?.toString('latin1');
  return items?.map(plain) ?? (isError ? { error: text } : text);
}

/** Every reply in the chunks, and the error that ended them, if any. */
function repliesIn(chunks: readonly Buffer[]): unknown[] {
  const reader = new ReplyParser();
  const found: unknown[] = [];
  try {
    for (const chunk of chunks) {
      reader.push(chunk);
      for (let next; (next = reader.next()) !== undefined;) found.push(plain(next));
    }
  } catch (problem) {
    if (!(problem instanceof ProtocolError)) throw problem;
    found.push(problem);
  }
  return found;
}

test("parses the server's replies however they are split into chunks", async () => {
  const characters = fc
    .uint8Array({ maxLength: 40 })
    .map((it) => Buffer.from(it).toString('latin1'));
  const reply = fc.oneof(
    characters.map((text) => [bulk(text), text]),
    fc.nat().map((number) => [integer(number), String(number)]),
    fc.constantFrom(
      [simple('OK'), 'OK'],
      [nullReply(2), undefined],
      [array([]), []],
      [array([bulk('7'), array([bulk('a'), nullReply(2)])]), ['7', ['a', undefined]]],
      [error('ERR no'), { error: 'ERR no' }],
    ),
  );
  const property = fc.property(fc.array(reply, { maxLength: 10 }), splitPoints, (replies, ends) => {
    const bytes = Buffer.from(replies.map(([sent]) => sent).join(''), 'latin1');
    expect(repliesIn(splitBytes(bytes, ends))).toEqual(replies.map(([, read]) => read));
  });
  await fc.assert(property, { seed: 1, numRuns: scaledTrials(4000) });
});

test('arbitrary bytes give the same replies and error however they are split', async () => {
  const piece = fc.constantFrom(
    ...[
      '$',
      '+',
      '-',
      ':',
      '\r\n',
      '\n',
      '1',
      '3',
      '$3\r\nabc\r\n',
      '$-1\r\n',
      '+OK\r\n',
      '*',
      'x',
      '\xff',
    ],
  );
  const property = fc.property(fc.array(piece, { maxLength: 40 }), splitPoints, (pieces, ends) => {
    const bytes = Buffer.from(pieces.join(''), 'latin1');
    expect(repliesIn(splitBytes(bytes, ends))).toEqual(repliesIn([bytes]));
  });
  await fc.assert(property, { seed: 2, numRuns: scaledTrials(8000) });
});

test.each([
  ['HTTP/1.1 400 Bad Request\r\n', 'unexpected reply type'],
  ['*x\r\n', 'invalid array length'],
  ['*1\r\n'.repeat(9), 'arrays nested too deeply'],
  ['$x\r\n', 'invalid bulk length'],
  ['$1048577\r\n', 'bulk string of 1048577 bytes is too large'],
  [`+${'x'.repeat(65_537)}`, 'line too long'],
])('rejects an invalid reply (%#)', (text, message) => {
  expect(repliesIn([Buffer.from(text)])).toEqual([new ProtocolError(message)]);
});
