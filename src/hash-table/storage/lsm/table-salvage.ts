/** Reads the rows of a damaged table, and skips the parts that fail their checksums. */

import { TOKEN_COUNT } from '../../index/merkle-tree';
import { recordField } from '../../data/record';
import type { StoredRecord } from '../../../host/stored-record';
import type { Table, TableRow } from '../../../host/table';
import {
  after,
  decodeRow,
  encodeNumber,
  endOf,
  hasValueRow,
  headerField,
  ROW,
  splitRow,
  TOKEN_WIDTH,
  unescapeKey,
} from './row-format';
import { summaryField } from './table-summary';

const ROWS_PER_PAGE = 250;
/** How much longer each jump over damage is. It limits how many readable rows are skipped. */
const JUMP_GROWTH = 1.1;

export class TableSalvage implements Iterable<readonly [string, StoredRecord]> {
  /** The fraction of all tokens whose keys the latest iteration could not list. */
  skippedShare = 0;
  /** A lower bound on the other records that the latest iteration could not read. */
  lostValues = 0;

  /** @param changes the records in the WAL, which replace those in the table */
  constructor(
    private readonly table: Table,
    private readonly changes: Iterable<readonly [string, StoredRecord]> & {
      get(key: string): StoredRecord | undefined;
    },
  ) {}

  /** The sequence number of the last change in the table; undefined if it is unreadable. */
  get number(): number | undefined {
    const row = this.table.get(ROW.summary);
    if (row === undefined) return 0;
    return typeof row === 'string' ? undefined : decodeRow(summaryField, row)?.number;
  }

  /** Hints are left out, because a node without peers cannot deliver them. */
  *[Symbol.iterator](): Generator<readonly [string, StoredRecord], void> {
    this.skippedShare = this.lostValues = 0;
    yield* this.changes;
    const system = this.table.scan(ROW.system, endOf(ROW.system), Infinity);
    if (typeof system === 'string') this.lostValues++;
    for (const row of typeof system === 'string' ? [] : system)
      yield* this.read(unescapeKey(row[0].slice(1)), row);
    for (const row of this.clientRows()) yield* this.read(splitRow(row[0], TOKEN_WIDTH).key, row);
  }

  private *read(key: string, [row, bytes]: TableRow): Generator<[string, StoredRecord], void> {
    if (this.changes.get(key) !== undefined) return;
    const header = decodeRow(headerField, bytes);
    let record = header?.record;
    if (header !== undefined && hasValueRow(header)) {
      const value = this.table.get(ROW.value + row);
      record = typeof value === 'object' ? decodeRow(recordField, value) : undefined;
    }
    if (record === undefined) this.lostValues++;
    else yield [key, record];
  }

  private *clientRows(): Generator<TableRow, void> {
    let from: string = ROW.client;
    let token = 0;
    let limit = ROWS_PER_PAGE;
    for (let jump = 1; token < TOKEN_COUNT;) {
      const page = this.table.scan(from, endOf(ROW.client), limit);
      if (typeof page !== 'string') {
        yield* page;
        if (page.length < limit) return;
        from = after(page.at(-1)![0]);
        token = splitRow(page.at(-1)![0], TOKEN_WIDTH).number;
        limit = Math.min(2 * limit, ROWS_PER_PAGE);
        jump = 1;
      } else if (limit > 1) limit = 1;
      else {
        jump = Math.min(Math.ceil(jump * JUMP_GROWTH), TOKEN_COUNT - token);
        token += jump;
        from = ROW.client + encodeNumber(token, TOKEN_WIDTH);
        this.skippedShare += jump / TOKEN_COUNT;
      }
    }
  }
}
