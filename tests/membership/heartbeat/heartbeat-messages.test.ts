import * as fc from 'fast-check';

import { Digest } from '../../../src/host/base/fields';
import {
  type HeartbeatMessage,
  heartbeatMessages,
  rowsThatFit,
} from '../../../src/membership/heartbeat/heartbeat-messages';
import { packRow, type Rows, RowWriter, widen } from '../../../src/membership/heartbeat/rows';
import { heartbeatMessage, rowsOf } from '../../support/protocol-arbitraries';

const ROW = [1, 2, 3] as const;
const gossip = (rows: Rows): HeartbeatMessage => ({ kind: 'gossip', rows });

function digestOf(message: HeartbeatMessage): string {
  const digest = new Digest();
  digest.reset();
  heartbeatMessages.digest(message, digest);
  return `${digest.low} ${digest.high}`;
}

describe('heartbeat messages', () => {
  test.each(heartbeatMessages.kinds().map(({ name }) => name as HeartbeatMessage['kind']))(
    'of kind %s round-trip, and size() equals the encoded length',
    async (kind) => {
      await fc.assert(
        fc.property(heartbeatMessage[kind] as fc.Arbitrary<HeartbeatMessage>, (message) => {
          const bytes = heartbeatMessages.encode(message);
          expect(bytes.length).toBe(heartbeatMessages.size(message));
          expect(heartbeatMessages.decode(bytes)).toEqual(message);
        }),
        { seed: 1, numRuns: 50 },
      );
    },
  );

  test("use 14 bytes per row, as in the course's implementation", () => {
    const size = (rows: number) =>
      heartbeatMessages.size(gossip(rowsOf(...Array.from({ length: rows }, () => ROW))));
    expect(size(285) - size(284)).toBe(14);
  });

  test('hold exactly as many rows as rowsThatFit() returns', () => {
    for (const bytes of [100, 1000, 3983, 65_000]) {
      const rows = rowsThatFit(bytes);
      const full = Array.from({ length: rows }, () => ROW);
      expect(heartbeatMessages.size(gossip(rowsOf(...full)))).toBeLessThanOrEqual(bytes);
      const over = gossip(rowsOf(...full, ROW));
      expect(heartbeatMessages.size(over)).toBeGreaterThan(bytes);
    }
    expect(rowsThatFit(3983)).toBe(284);
    expect(rowsThatFit(100_000_000)).toBe(0xffff);
  });

  test('are rejected if truncated, followed by extra bytes, or with a port or id out of range', () => {
    const bytes = heartbeatMessages.encode(gossip(rowsOf([1, 2, 3], [4, 5, 6])));
    expect(heartbeatMessages.decode(bytes.subarray(0, -1))).toBeUndefined();
    expect(heartbeatMessages.decode(Uint8Array.of(...bytes, 0))).toBeUndefined();
    for (const [at, value] of [
      [7, 1],
      [6, 0x80],
      [3, 0],
      [12, 0xff],
      [16, 0xff],
    ] as const) {
      const damaged = bytes.slice();
      damaged[at] = value;
      expect(heartbeatMessages.decode(damaged)).toBeUndefined();
    }
  });
});

describe('rows in a shared buffer', () => {
  const row = fc.tuple(fc.integer({ min: 1, max: 1000 }), fc.nat(9), fc.nat(1000));
  const anyMessages = fc.array(fc.array(row, { minLength: 1, maxLength: 300 }), { maxLength: 12 });

  test('are not changed by later messages', async () => {
    await fc.assert(
      fc.property(anyMessages, (messages) => {
        const writer = new RowWriter();
        const written = messages.map((rows) => {
          writer.begin(rows.length);
          for (const [address, incarnation, heartbeat] of rows) {
            writer.add(address, incarnation, heartbeat);
          }
          return writer.finish();
        });
        for (const [i, { words, start, end }] of written.entries()) {
          expect([...words.subarray(start, end)]).toEqual(messages[i]!.flat());
        }
      }),
      { seed: 2 },
    );
  });

  test('have the same size, digest and encoding as rows in their own buffer', async () => {
    await fc.assert(
      fc.property(fc.array(row, { minLength: 1 }), fc.nat(7), (rows, before) => {
        const writer = new RowWriter();
        writer.begin(before);
        for (let i = 0; i < before; i++) writer.add(9, 9, 9);
        writer.begin(rows.length);
        for (const [address, incarnation, heartbeat] of rows) {
          writer.add(address, incarnation, heartbeat);
        }
        const shared = gossip(writer.finish());
        const alone = gossip(rowsOf(...rows));
        expect(digestOf(shared)).toBe(digestOf(alone));
        expect(heartbeatMessages.size(shared)).toBe(heartbeatMessages.size(alone));
        expect(heartbeatMessages.encode(shared)).toEqual(heartbeatMessages.encode(alone));
      }),
      { seed: 3 },
    );
  });

  test('have a different digest if any word changes', async () => {
    await fc.assert(
      fc.property(
        fc.array(row, { minLength: 1, maxLength: 40 }),
        fc.nat(),
        fc.integer({ min: 1, max: 0x7fffffff }),
        (rows, at, change) => {
          const changed = rowsOf(...rows);
          changed.words[at % changed.words.length]! ^= change;
          expect(digestOf(gossip(changed))).not.toBe(digestOf(gossip(rowsOf(...rows))));
        },
      ),
      { seed: 4, numRuns: 500 },
    );
  });
});

describe('packed rows', () => {
  const row = fc.tuple(fc.integer({ min: 1, max: 0x7fff }), fc.constant(0), fc.nat(0x7fff));

  test('have the same size, digest and encoding as wide rows', async () => {
    await fc.assert(
      fc.property(fc.array(row, { minLength: 1, maxLength: 20, size: 'max' }), (rows) => {
        const words = Int32Array.from(rows, (each) => packRow(...each));
        const writer = new RowWriter();
        writer.writePacked(1, words);
        const written = writer.writePacked(words[0]!, words.subarray(1));
        expect(widen(written)).toEqual(rowsOf(...rows));
        const packed = gossip(written);
        const wide = gossip(rowsOf(...rows));
        expect(digestOf(packed)).toBe(digestOf(wide));
        expect(heartbeatMessages.size(packed)).toBe(heartbeatMessages.size(wide));
        expect(heartbeatMessages.encode(packed)).toEqual(heartbeatMessages.encode(wide));
      }),
      { seed: 5 },
    );
  });
});
