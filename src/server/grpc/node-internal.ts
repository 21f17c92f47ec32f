/** The `NodeInternal` service. */

import { parseAddress } from '../../host/base/address';
import type { TokenRange } from '../../hash-table/ring/placement/token-range';
import { changesOperation } from '../../node/cluster/client-service/client-operations';
import { withNodeIds } from '../admin/node-ids';
import { CURSOR_MAX } from '../../node/redis/commands/command-store';
import {
  fromNanoseconds,
  keyOf,
  recordFields,
  toNanoseconds,
  type ValueFields,
  valueOf,
} from './messages';
import type { CallContext, Method } from './service';
import { failedPrecondition, invalidArgument, readError, writeError } from './status';
import { collectChanges } from './sync-pages';
import { deleteCommand, putCommand } from '../../hash-table/requests/command';
import { withTimestamp } from '../../hash-table/requests/eventual/planned-writes';

interface ReplicateRequest extends ValueFields {
  readonly key: string;
  readonly timestamp: string;
  readonly expires_at: string;
  readonly deleted: boolean;
}

interface SyncRequest {
  readonly key_timestamps: Readonly<Record<string, string>>;
  readonly key_ranges: Readonly<Record<string, string>>;
}

export const nodeInternalMethods: Readonly<Record<string, Method>> = {
  Replicate: { run: replicate, isWrite: true },
  SyncKeys: { run: syncKeys },
  Heartbeat: { run: () => ({}) },
  GetRingState: { run: getRingState },
};

const TIMESTAMP_ERRORS: Readonly<Record<string, string>> = {
  'clock ahead': "the timestamp is ahead of this node's clock; check both clocks and retry",
  stale:
    'the timestamp is so old that a later delete may have been purged; check that it is a Unix time in nanoseconds, or use Put',
};

async function replicate(request: ReplicateRequest, { submit, services }: CallContext) {
  requireLastWriteWins('Replicate', services);
  const value = valueOf(request);
  const key = keyOf(request);
  // Round up, so that a tiny expiry time does not become 0, which means no expiry.
  const expiresAt =
    request.expires_at === '0' ? 0 : fromNanoseconds(request.expires_at).timestamp || 1;
  if (request.deleted && (value !== '' || expiresAt !== 0))
    throw invalidArgument('a deletion cannot have a value or an expiry time');
  const write = request.deleted ? deleteCommand(key) : putCommand(key, value, expiresAt);
  const result = await submit(withTimestamp(write, fromNanoseconds(request.timestamp)));
  if (result.outcome === 'ok') return { success: true };
  const error = writeError(result.outcome, result.reason);
  if (result.outcome === 'unknown') throw error;
  return { success: false, error: TIMESTAMP_ERRORS[result.reason] ?? error.details };
}

async function syncKeys(
  { key_timestamps, key_ranges }: SyncRequest,
  { services, admit }: CallContext,
) {
  requireLastWriteWins('SyncKeys', services);
  const ranges = parseRanges(key_ranges);
  const known = Object.entries(key_timestamps).map(
    ([key, time]) => [key, fromNanoseconds(time)] as const,
  );
  const page = await collectChanges({ ranges, known }, async (request) => {
    const next = await admit(
      changesOperation((done) => services.active.execute('localChanges', request, done)),
    );
    if (typeof next === 'string') throw readError(next);
    if (next === undefined) throw readError('the node is rebuilding its data; try another node');
    return next;
  });
  const { records } = page;
  const values = records.filter(([, { deleted }]) => !deleted);
  const deletions = records.filter(([, { deleted }]) => deleted);
  return {
    missing: Object.fromEntries(values.map(([key, record]) => [key, recordFields(record)])),
    deletions: Object.fromEntries(
      deletions.map(([key, { version }]) => [key, String(toNanoseconds(version))]),
    ),
    remaining_ranges: Object.fromEntries(
      page.remaining.map(({ first, last }) => [first, String(last)]),
    ),
  };
}

function requireLastWriteWins(method: string, { hasVectorClocks }: CallContext['services']): void {
  if (!hasVectorClocks) return;
  const why = 'because one timestamp cannot describe concurrent values; use Get and Put';
  throw failedPrecondition(`${method} is not available with replication.clock: vector, ${why}`);
}

function parseRanges(ranges: SyncRequest['key_ranges']): TokenRange[] {
  const parse = (text: string) => (/^[0-9]{1,10}$/.test(text) ? Number(text) : NaN);
  const parsed = Object.entries(ranges).map(([first, last]) => ({
    first: parse(first),
    last: parse(last),
  }));
  if (!parsed.every(({ first, last }) => first <= last && last <= CURSOR_MAX)) {
    throw invalidArgument(
      `each key_ranges entry must map a start token to an end token, with 0 <= start <= end <= ${CURSOR_MAX}`,
    );
  }
  return parsed.length > 0 ? parsed : [{ first: 0, last: CURSOR_MAX }];
}

function getRingState(_: object, { services: { active, ringChangedAtMs } }: CallContext) {
  const { epoch, owners } = active.status().ring!;
  const ids = withNodeIds(active, owners);
  return {
    version: epoch,
    nodes: Object.fromEntries(owners.map((name, i) => [ids[i]!, active.isUp(parseAddress(name)!)])),
    updated_at: String(toNanoseconds({ timestamp: ringChangedAtMs })),
  };
}
