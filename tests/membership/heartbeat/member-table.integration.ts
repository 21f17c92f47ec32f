import * as fc from 'fast-check';

import { ADDRESS_MAX } from '../../../src/host/base/address';
import { ALIVE, MemberTable, OWN_ROW } from '../../../src/membership/heartbeat/member-table';
import { packRow } from '../../../src/membership/heartbeat/rows';

/** Dense ids, ids that share their low bits, and arbitrary ids. */
const anyAddress = fc.oneof(
  fc.integer({ min: 1, max: 200 }),
  fc.integer({ min: 1, max: 200 }).map((id) => id * 4096),
  fc.integer({ min: 1, max: ADDRESS_MAX }),
);

describe('MemberTable', () => {
  test('lookups match those of a Map', async () => {
    await fc.assert(
      fc.property(fc.array(anyAddress, { maxLength: 300 }), anyAddress, (addresses, other) => {
        const table = new MemberTable();
        const rows = new Map<number, number>();
        const mismatches: number[] = [];
        for (const address of addresses) {
          if (table.find(address) !== (rows.get(address) ?? -1)) mismatches.push(address);
          if (!rows.has(address)) rows.set(address, table.add(address));
        }
        expect(table.size).toBe(rows.size);
        for (const [address, row] of rows)
          if (table.find(address) !== row) mismatches.push(address);
        expect(mismatches).toEqual([]);
        expect(table.find(other)).toBe(rows.get(other) ?? -1);
      }),
      { seed: 1, numRuns: 300 },
    );
  });

  test('numbers its rows in insertion order', () => {
    const table = new MemberTable();
    expect([900, 5, 33].map((address) => table.add(address))).toEqual([0, 1, 2]);
    expect([...table.address.subarray(0, 3)]).toEqual([900, 5, 33]);
  });

  test('keeps every column when it grows', () => {
    const table = new MemberTable();
    for (let id = 1; id <= 1000; id++) {
      const row = table.add(id * 7);
      table.incarnation[row] = id;
      table.heartbeat[row] = 2 * id;
      table.heardAt[row] = 3 * id;
      table.setState(row, id % 4);
    }
    for (let id = 1; id <= 1000; id++) {
      const row = table.find(id * 7);
      const columns = [table.incarnation, table.heartbeat, table.heardAt];
      expect(columns.map((column) => column[row])).toEqual([id, 2 * id, 3 * id]);
      expect(table.stateOf(row)).toBe(id % 4);
      const isAliveOther = id % 4 === ALIVE && row !== OWN_ROW;
      const merged = table.mergeHeartbeats(Int32Array.of(id * 7, id, 0), 0, 3);
      expect(merged).toBe(isAliveOther ? 3 : 0);
    }
  });

  test.each([0, 0xffff - 5])(
    'merges like a table without a fast path, from period %d',
    async (first) => {
      const report = fc.tuple(
        fc.oneof(fc.integer({ min: 1, max: 70 }), fc.constant(ADDRESS_MAX)),
        fc.nat(1),
        fc.oneof(fc.nat(50), fc.constantFrom(0x7fff, 0x8000, 0x7fffffff)),
      );
      await fc.assert(
        fc.property(fc.array(fc.array(report), { size: 'large', maxLength: 30 }), (periods) => {
          const table = new MemberTable();
          table.setState(table.add(1000), ALIVE);
          const model = new Map<
            number,
            [incarnation: number, heartbeat: number, heardAt: number]
          >();
          for (const [period, reports] of periods.entries()) {
            const now = first + period;
            table.heartbeat[OWN_ROW] = now;
            for (const [address, incarnation, heartbeat] of reports) {
              const known = model.get(address);
              const isSame = known?.[0] === incarnation;
              if (!isSame || heartbeat > known[1])
                model.set(address, [incarnation, heartbeat, now]);
              const words = Int32Array.of(address, incarnation, heartbeat);
              expect(table.mergeHeartbeats(words, 0, 3)).toBe(isSame ? 3 : 0);
              if (isSame) continue;
              const row = known === undefined ? table.add(address) : table.find(address);
              table.incarnation[row] = incarnation;
              table.heartbeat[row] = heartbeat;
              table.heardAt[row] = now;
              table.setState(row, ALIVE);
            }
            const columns = [table.incarnation, table.heartbeat, table.heardAt];
            const actual = [...model.keys()].map((address) => {
              const row = table.find(address);
              table.refresh(row);
              return columns.map((column) => column[row]);
            });
            expect(actual).toEqual([...model.values()]);
          }
        }),
        { numRuns: 30 },
      );
    },
  );

  test.each([1, 0xffff, 0x1_0000])(
    'a packed heartbeat keeps its first arrival, in period %d',
    (now) => {
      const table = new MemberTable();
      const peers = [1, 2, 3, 4, 5];
      for (const address of [9, ...peers]) table.setState(table.add(address), ALIVE);
      const packed = Int32Array.from(peers, (address) => packRow(address, 0, 0x7fff));
      for (const period of [now, now + 1]) {
        table.heartbeat[OWN_ROW] = period;
        expect(table.mergePacked(packed, 0, 5)).toBe(5);
      }
      for (const row of peers) {
        table.refresh(row);
        expect([table.heartbeat[row], table.heardAt[row]]).toEqual([0x7fff, now]);
      }
    },
  );

  test('holds a million members', () => {
    const table = new MemberTable();
    for (let id = 1; id <= 1_000_000; id++) table.add(id);
    expect([table.find(1), table.find(1_000_000), table.find(1_000_001)]).toEqual([0, 999_999, -1]);
  });
});
