import {
  type ClientInvalidate,
  INVALIDATIONS_MAX,
} from '../../../../src/hash-table/messages/cache-messages';
import { ReaderTable } from '../../../../src/node/cluster/client-service/reader-table';
import { NO_VERSION } from '../../../../src/hash-table/data/record';
import { FakeHost } from '../../../host/support/fake-host';

const at = (timestamp: number) => ({ ...NO_VERSION, timestamp });

function fixture() {
  const host = new FakeHost(1);
  const table = new ReaderTable(host);
  const session = table.track('reader', 'k', at(2));
  const replies: (readonly string[] | 'ended')[] = [];
  const respond = (reply: ClientInvalidate) => replies.push(reply.session ? reply.keys : 'ended');
  const poll = (acknowledged = 0) => {
    table.onWatch({ kind: 'clientWatch', request: 1, session, acknowledged }, respond);
  };
  return { host, table, replies, poll };
}

test('invalidates a key once, and not when the replica catches up with the reader', () => {
  const { table, replies, poll } = fixture();
  poll();
  table.onChanged('k', at(2));
  expect(replies).toEqual([]);
  table.onChanged('k', at(3));
  poll(1);
  table.onChanged('k', at(4));
  expect(replies).toEqual([['k']]);
  expect(table.status()).toEqual({ sessions: 1, bytes: 0, invalidations: 1, overflows: 0 });
});

test('invalidates the older of two versions that a reader may have', () => {
  const { table, replies, poll } = fixture();
  table.track('reader', 'k', at(3));
  table.onChanged('k', at(3));
  poll();
  expect(replies).toEqual([['k']]);
});

test('repeats invalidations until they are acknowledged, and ignores an outdated poll', () => {
  const { table, replies, poll } = fixture();
  table.track('reader', 'other', at(1));
  table.onChanged('k', undefined);
  poll();
  table.onChanged('other', at(2));
  for (const acknowledged of [0, 1, 0]) poll(acknowledged);
  expect(replies).toEqual([['k'], ['k', 'other'], ['other'], ['other']]);
});

test('answers an idle poll within a second, and ends a session that is no longer polled', () => {
  const { host, table, replies, poll } = fixture();
  poll();
  for (host.now of [750, 10_000]) table.onRound();
  poll();
  expect(replies).toEqual([[], 'ended']);
  expect(table.status()).toMatchObject({ sessions: 0, bytes: 0 });
});

test('ends the session of a reader that falls too far behind', () => {
  const { table, replies, poll } = fixture();
  for (let i = 0; i <= INVALIDATIONS_MAX; i++) {
    table.track('reader', 'k', at(1));
    table.onChanged('k', at(2));
  }
  poll();
  expect(replies).toEqual(['ended']);
});

test('ends the largest session when the table is full', () => {
  const { table, replies, poll } = fixture();
  poll();
  const long = 'k'.repeat(1_000);
  for (let i = 0; i < 26_000; i++) table.track('greedy', long + String(i), at(1));
  table.onChanged('k', at(3));
  expect(replies).toEqual([['k']]);
  expect(table.status().overflows).toBe(1);
  expect(table.status().bytes).toBeLessThan(1_000_000);
});

test('refuses sessions above the limit', () => {
  const { table } = fixture();
  const sessions = Array.from({ length: 4_096 }, (_, i) => table.track(String(i), 'k', at(1)));
  expect(sessions.indexOf(0)).toBe(4_095);
});
