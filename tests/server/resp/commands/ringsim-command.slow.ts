import * as fc from 'fast-check';
import {
  type ClientRequestMessage,
  clientRequestMessages,
  nodeReplyMessages,
  stepResult,
} from '../../../../src/hash-table/messages/client-messages';
import { NO_VERSION } from '../../../../src/hash-table/data/record';
import { ReplyParser, type RespReply } from '../../../../src/server/client/reply-parser';
import type { LibraryHandler } from '../../../../src/node/redis/commands/command-store';
import { InMemoryStore } from '../../../support/in-memory-store';
import { call } from '../../../support/node-client';
import { RealNodes } from '../../../support/real-nodes';
import { exchange, request, withServer } from '../../../support/resp-servers';

const header = (number: number) => ({ cluster: 0, client: 1, request: number });
const read = (number: number, key: string): ClientRequestMessage => ({
  kind: 'clientRead',
  ...header(number),
  key,
});
const encode = (message: ClientRequestMessage) =>
  Buffer.from(clientRequestMessages.encode(message));

/** Sends the messages in one pipeline, and returns all replies. */
async function send(port: number, messages: readonly Buffer[]): Promise<RespReply[]> {
  const parser = new ReplyParser();
  const commands = Buffer.concat(messages.map((bytes) => request('RINGSIM', bytes)));
  parser.push(Buffer.from(await exchange(port, commands), 'latin1'));
  const replies: RespReply[] = [];
  for (let reply; (reply = parser.next()) !== undefined;) replies.push(reply);
  return replies;
}

test('a slow request does not delay a later one, even on the same key', async () => {
  let finishFirst = () => undefined as unknown;
  const library: LibraryHandler = (message, done) => {
    const { request: number } = message as { request: number };
    const finish = () => {
      done({
        kind: 'clientReply',
        request: number,
        step: 'clientRead',
        epoch: 0,
        ...stepResult('ok'),
      });
      if (number === 2) setImmediate(finishFirst);
    };
    if (number === 1) finishFirst = finish;
    else setImmediate(finish);
  };
  await withServer(
    new InMemoryStore(),
    async (port) => {
      const replies = await send(port, [read(1, 'k'), read(2, 'k')].map(encode));
      expect(replies.map(({ bytes }) => nodeReplyMessages.decode(bytes!))).toMatchObject([
        { request: 2 },
        { request: 1 },
      ]);
    },
    { library },
  );
});

describe('a real node', () => {
  const nodes = new RealNodes();
  beforeAll(() => nodes.start(1));
  afterAll(() => nodes.end());

  test('rejects system keys and unknown messages', async () => {
    const replies = await send(nodes.ports[0]!, [
      encode(read(1, '\0ring')),
      encode(read(2, '')),
      Buffer.of(255),
    ]);
    expect(replies.map(({ bytes }) => String(bytes).slice(0, 15))).toEqual([
      'ERR invalid key',
      'ERR invalid key',
      'ERR invalid RIN',
    ]);
  });

  test('replies once to each damaged or duplicate request', async () => {
    const write = { operation: 'put', key: 'k', expiresAt: 1 } as const;
    const version = { ...NO_VERSION, timestamp: Date.now() };
    const valid: ClientRequestMessage[] = [
      read(3, 'k'),
      { kind: 'clientPrepare', ...header(4), ...write, ttlTicks: Number.MAX_SAFE_INTEGER },
      { kind: 'clientCommit', ...header(5), ...write, value: 'v', version, isRetry: false },
      { kind: 'clientScan', ...header(6), from: 0, count: 0xffff },
    ];
    const damaged = fc
      .tuple(fc.constantFrom(...valid), fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 2 }))
      .map(([message, edits]) => {
        const bytes = encode(message);
        for (const [index, byte] of edits) bytes[index % bytes.length] = byte;
        return bytes;
      });
    const messages = await fc.sample(damaged, { seed: 1, numRuns: 600 });
    expect(await send(nodes.ports[0]!, messages)).toHaveLength(messages.length);
    expect(await call(nodes.ports[0]!, 'SET', 'other', 'v')).toBe('OK');
  });
});
