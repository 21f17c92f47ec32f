/** What replicas answered to a read: the newest of it, and who has less. */

import type { Address } from '../address';
import { compareRecords, compareVersions, newest, type StoredRecord } from './record';
import type { ReplicaReply } from './store-messages';

/** The first reply of a node that was asked. */
export interface Answered {
  readonly from: Address;
  readonly reply: ReplicaReply;
}

/** What a read gives. */
export function newestFound(answers: readonly Answered[]): StoredRecord | undefined {
  let found: StoredRecord | undefined;
  for (const { reply } of answers) found = newest(found, reply.found[0]);
  return found;
}

/** Those that answered with something older than this record, or with nothing though they have not forgotten it. */
export function staleAmong(answers: readonly Answered[], record: StoredRecord): Address[] {
  const stale = answers.filter(({ reply: { reason, found, replaced } }) => {
    if (reason === 'wrong epoch') return false;
    if (found[0] !== undefined) return compareRecords(found[0], record) < 0;
    const forgotten = replaced?.[0];
    return forgotten === undefined || compareVersions(forgotten.version, record.version) < 0;
  });
  return stale.map(({ from }) => from);
}
