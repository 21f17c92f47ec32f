import * as fc from 'fast-check';

import { Digest } from '../../../src/host/base/fields';
import type { Message } from '../../../src/host/base/message';
import { KEY_BYTES_MAX, VALUE_BYTES_MAX } from '../../../src/hash-table/data/record';
import type { Version } from '../../../src/host/stored-record';
import type { RangeDigest } from '../../../src/hash-table/index/range-digests';
import {
  RANGE_HEADER_BYTES,
  DIGEST_BYTES,
  LIST_HEADER_BYTES,
  type StoreMessage,
  storeMessages,
  STREAM_RANGE_BYTES,
  STREAM_HEADER_BYTES,
  STREAM_LIST_BYTES,
} from '../../../src/hash-table/messages/store-messages';
import { REPLICAS_MAX } from '../../../src/scenario/sections/cluster-limits';
import { range } from '../../support/course-logs';
import { anyText, storeMessage } from '../../support/protocol-arbitraries';

const version: Version = { timestamp: 1, storageId: 2, counter: 3 };

describe('store messages', () => {
  test.each(storeMessages.kinds().map(({ name }) => name as StoreMessage['kind']))(
    'of kind %s round-trip, and size() equals the encoded length',
    async (kind) => {
      await fc.assert(
        fc.property(storeMessage[kind] as fc.Arbitrary<StoreMessage>, (message) => {
          const bytes = storeMessages.encode(message);
          expect(bytes.length).toBe(storeMessages.size(message));
          expect(storeMessages.decode(bytes)).toEqual(message);
        }),
        { seed: 1 },
      );
    },
  );

  test('list at most REPLICAS_MAX replicas', () => {
    const asked = (count: number): StoreMessage => ({
      kind: 'replicaRequest',
      client: 1,
      request: 2,
      operation: 'put',
      key: 'k',
      value: 'v',
      version,
      replicas: range(1, count).map((address) => ({ address, incarnation: 1 })),
    });
    const most = asked(REPLICAS_MAX);
    expect(storeMessages.decode(storeMessages.encode(most))).toEqual(most);
    expect(() => storeMessages.encode(asked(REPLICAS_MAX + 1))).toThrow();
  });

  test('of every kind are rejected if truncated', async () => {
    const any = fc.oneof(...(Object.values(storeMessage) as fc.Arbitrary<StoreMessage>[]));
    await fc.assert(
      fc.property(any, fc.nat(), (message, at) => {
        const bytes = storeMessages.encode(message);
        const cut = at % bytes.length;
        const rest = storeMessages.decode(bytes.subarray(0, cut));
        // Cutting off an entire optional trailing field leaves a valid message.
        const { options } = message as { readonly options?: object };
        const fewer = [
          { ...message, options: undefined, replaced: undefined },
          { ...message, options: options && { ...options, seenLogical: undefined } },
          message.kind === 'tombstones' ? { ...message, scope: undefined } : message,
          message.kind === 'copy' ? message : { ...message, record: undefined },
        ];
        expect(rest).toEqual(fewer.find((without) => cut === storeMessages.size(without)));
      }),
      { seed: 2, numRuns: 300 },
    );
  });

  test('have the same size and digest whether options are undefined or absent', () => {
    const operation = { kind: 'operation', client: 1, request: 2, operation: 'put', key: 'k' };
    const plain = { ...operation, value: 'v' };
    const digests = [plain, { ...plain, options: undefined }].map((message) => {
      const digest = new Digest();
      digest.reset();
      storeMessages.digest(message, digest);
      return [digest.low, digest.high, storeMessages.size(message)];
    });
    expect(digests[1]).toEqual(digests[0]);
    const options = { quorum: 1, ttlTicks: 2, seen: 3, version };
    expect(storeMessages.size({ ...plain, options } as Message)).toBe(digests[0]![2]! + 42);
  });

  test('reject keys and values above the size limits', () => {
    const copy = (key: string, value: string): StoreMessage => ({
      kind: 'copy',
      key,
      record: { version, deleted: false, value },
    });
    const key = 'k'.repeat(KEY_BYTES_MAX);
    const value = 'v'.repeat(VALUE_BYTES_MAX);
    expect(() => storeMessages.encode(copy(key, value))).not.toThrow();
    expect(() => storeMessages.encode(copy(`${key}k`, ''))).toThrow(RangeError);
    expect(() => storeMessages.encode(copy('', `${value}v`))).toThrow(RangeError);
  });

  test('match the size constants that are used to split lists', async () => {
    await fc.assert(
      fc.property(fc.array(anyText), (keys) => {
        const utf8 = keys.map((key) => new TextEncoder().encode(key).length);
        const bytes = utf8.reduce((sum, length) => sum + length, 0);
        const offer = { kind: 'offer', entries: keys.map((key) => ({ key, version })) };
        const want = { kind: 'want', keys };
        const header = LIST_HEADER_BYTES + bytes;
        expect(storeMessages.size(offer)).toBe(header + keys.length * 26);
        expect(storeMessages.size(want)).toBe(header + keys.length * 2);
        const arc = { first: 1, last: 2 };
        const name = { epoch: 1, stream: 2 };
        const arcs = keys.map(() => arc);
        const streamRequest = { kind: 'streamRequest', ...name, partial: true, arcs };
        const ofArcs = arcs.length * STREAM_RANGE_BYTES;
        expect(storeMessages.size(streamRequest)).toBe(STREAM_HEADER_BYTES + ofArcs);
        const lists = [{ ...arc, sum: 3, entries: offer.entries }];
        const streamKeys = { kind: 'streamKeys', ...name, whole: true, lists };
        const ofList = STREAM_LIST_BYTES + storeMessages.size(offer) - LIST_HEADER_BYTES;
        expect(storeMessages.size(streamKeys)).toBe(STREAM_HEADER_BYTES + ofList);
        const parts = Array<RangeDigest>(keys.length % 16).fill({ count: 1, low: 2, high: 3 });
        const syncDigests = { kind: 'syncDigests', ranges: [{ ...arc, parts }] };
        const syncKeys = { kind: 'syncKeys', lists: [{ ...arc, entries: offer.entries }] };
        const beforeParts = LIST_HEADER_BYTES + RANGE_HEADER_BYTES;
        expect(storeMessages.size(syncDigests)).toBe(beforeParts + parts.length * DIGEST_BYTES);
        expect(storeMessages.size(syncKeys)).toBe(storeMessages.size(offer) + RANGE_HEADER_BYTES);
      }),
      { seed: 3 },
    );
  });
});
