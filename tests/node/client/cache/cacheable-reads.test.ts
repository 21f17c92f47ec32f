import { CacheableReads } from '../../../../src/node/cluster/client-service/cacheable-reads';
import { ReaderTable } from '../../../../src/node/cluster/client-service/reader-table';
import { stepResult } from '../../../../src/hash-table/messages/client-messages';
import { NO_VERSION, tombstone } from '../../../../src/hash-table/data/record';
import { FakeHost } from '../../../host/support/fake-host';
import type { RequestContext } from '../../../../src/hash-table/requests/request-context';

const at = (timestamp: number) => ({ ...NO_VERSION, timestamp });

/** The reply of node 1 to a read for which a quorum returned version 2. */
function replyOf({ stored = 2, known = 0, replicas = [1], canStamp = true }) {
  const host = new FakeHost(1);
  const context = {
    host,
    options: { replicas: 1 },
    clock: { wall: { isTrusted: () => canStamp } },
    replica: { peek: () => tombstone(at(stored)) },
    ring: () => ({ preferenceList: () => replicas.map((address) => ({ address })) }),
  } as unknown as RequestContext;
  const cache = { known: at(known), reader: 1 };
  const read = { kind: 'clientRead', cluster: 0, client: 1, request: 1, key: 'k', cache } as const;
  const result = stepResult('ok', '', { value: 'value', version: at(2), expiresAt: 100 });
  return new CacheableReads(context, new ReaderTable(host)).replyTo(read, result, 0)!;
}

test('omits the value only if the client has its version', () => {
  expect([1, 2, 3].map((known) => replyOf({ known }).value)).toEqual(['value', '', 'value']);
});

test('tracks a key only on a replica that has not stored a newer version', () => {
  const cases = [{ stored: 1 }, { stored: 2 }, { stored: 3 }, { replicas: [2] }];
  expect(cases.map((each) => replyOf(each).cache.session > 0)).toEqual([true, true, false, false]);
});

test("gives an expiring value no lifetime while the node's clock is not trusted", () => {
  const lifetimes = [true, false].map((canStamp) => replyOf({ canStamp }).cache.lifetimeTicks);
  expect(lifetimes).toEqual([100, 0]);
});
