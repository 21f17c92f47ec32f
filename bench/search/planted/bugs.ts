/**
 * Bugs of kinds that real systems have had. Each is a small patch to the node code that a search
 * must find.
 */

import { ATOMIC_BUGS } from './atomic-bugs';
import { AVAILABILITY_BUGS } from './availability-bugs';
import { BACKGROUND_BUGS } from './background-bugs';
import { CACHE_BUGS } from './cache-bugs';
import { CLOCK_BUGS } from './clock-bugs';
import { CLUSTER_BUGS } from './cluster-bugs';
import { COMMAND_BUGS } from './command-bugs';
import { CONSENSUS_BUGS } from './consensus-bugs';
import { HIDDEN_BUGS } from './hidden-bugs';
import { JOIN_BUGS } from './join-bugs';
import { MEMBERSHIP_BUGS } from './membership-bugs';
import type { PlantedBug } from './planted-bug';
import { RAFT_BUGS } from './raft-bugs';
import { RARE_BUGS } from './rare-bugs';
import { RECOVERY_BUGS } from './recovery-bugs';
import { VECTOR_BUGS } from './vector-bugs';

const KEEP_FAILED_REMOVALS = 'this.failedRemovals = changes.filter(isRemoval)';

export const PLANTED_BUGS: readonly PlantedBug[] = [
  ...CACHE_BUGS,
  ...CLOCK_BUGS,
  ...COMMAND_BUGS,
  ...CLUSTER_BUGS,
  ...VECTOR_BUGS,
  ...MEMBERSHIP_BUGS,
  ...CONSENSUS_BUGS,
  ...ATOMIC_BUGS,
  ...AVAILABILITY_BUGS,
  ...RAFT_BUGS,
  ...RARE_BUGS,
  ...BACKGROUND_BUGS,
  ...RECOVERY_BUGS,
  ...HIDDEN_BUGS,
  ...JOIN_BUGS,
  {
    name: 'early tombstone ack',
    effect:
      'A replica acknowledges a tombstone before it is durable, and loses it in a power failure.',
    file: 'hash-table/repair/purge-participant.ts',
    right: 'this.holds(entry) && view.isQuiet(entry.key)',
    wrong: 'view.isQuiet(entry.key)',
  },
  {
    name: 'stale purge schedule',
    effect:
      "A key's second tombstone is purged on the first one's schedule, before all replicas have it.",
    file: 'hash-table/repair/tombstone-gc.ts',
    right: '    this.steps.delete(key);\n    this.replicatedAt.delete(key);\n',
    wrong: '    this.steps.delete(key);\n',
  },
  {
    name: 'purge removes a value',
    effect: 'A late purge request removes a value that was written after the tombstone.',
    file: 'hash-table/repair/purge-participant.ts',
    right: 'stored?.deleted === true && isSameVersion(stored.version, version);',
    wrong: 'stored !== undefined && coversTombstone(stored, version);',
  },
  {
    name: 'early offer response',
    effect: 'A replica answers an offer with a version that it has not finished storing.',
    file: 'hash-table/repair/stabilizer.ts',
    right: 'replica.get(key);\n      if (stored === undefined || ',
    wrong: "replica.get(key) && replica['latest'](key);\n      if (stored === undefined || ",
  },
  {
    name: 'streaming skips a key',
    effect: 'A joining node skips streaming a key if it has any version of it, even an older one.',
    file: 'hash-table/streaming/sessions.ts',
    right: 'key === name ? covers(stored.version, version)',
    wrong: 'key === name ? true',
  },
  {
    name: 'streaming accepts old copy',
    effect: 'A joining node stops waiting for a key when any copy arrives, even an older one.',
    file: 'hash-table/streaming/sessions.ts',
    right: 'if (version === undefined || !this.hasVersion(name, version)) continue;',
    wrong: 'if (version === undefined) continue;',
  },
  {
    name: 'purge removes newer tombstone',
    effect: 'A late purge request removes a newer tombstone.',
    file: 'hash-table/repair/purge-participant.ts',
    right: 'stored?.deleted === true && isSameVersion(stored.version, version);',
    wrong: 'stored?.deleted === true && coversTombstone(stored, version);',
  },
  {
    name: 'reordered removal',
    effect: 'A removal that failed on a full disk is retried after later writes, and undoes them.',
    file: 'hash-table/storage/wal-storage.ts',
    right: '[...this.failedRemovals, ...this.takeGroup()]',
    wrong: '[...this.takeGroup(), ...this.failedRemovals]',
  },
  {
    name: 'second removal not retried',
    effect: 'A removal that fails while an earlier one is waiting for disk space is never retried.',
    file: 'hash-table/storage/wal-storage.ts',
    right: KEEP_FAILED_REMOVALS,
    wrong: `if (this.failedRemovals.length === 0) ${KEEP_FAILED_REMOVALS}`,
  },
  {
    name: 'one removal retried',
    effect: 'If several removals fail on a full disk, only the first is retried.',
    file: 'hash-table/storage/wal-storage.ts',
    right: KEEP_FAILED_REMOVALS,
    wrong: `${KEEP_FAILED_REMOVALS}.slice(0, 1)`,
  },
  {
    name: 'queued changes discarded',
    effect: 'When a commit fails on a full disk, all but the first queued change are discarded.',
    file: 'hash-table/storage/wal-storage.ts',
    right: KEEP_FAILED_REMOVALS,
    wrong: `this.waiting = this.waiting.slice(0, 1);\n${KEEP_FAILED_REMOVALS}`,
  },
  {
    name: 'failed commit unreported',
    effect:
      'When a group commit fails on a full disk, only its first three changes get a response.',
    file: 'hash-table/storage/wal-storage.ts',
    right: 'this.failPuts(changes);',
    wrong: 'this.failPuts(changes.slice(0, 3));',
  },
  {
    name: 'waiter replaced',
    effect: 'If two requests wait for a write to the same key, one of them is lost.',
    file: 'hash-table/replica/replica-requests.ts',
    right: 'this.waiting.set(request, coordinators);\n      coming.push((stored)',
    wrong: 'this.waiting.set(request, coordinators);\n      coming.splice(0, 1, (stored)',
  },
  {
    name: 'lost wake-up',
    effect: 'When a write completes, only the first three of its waiters are resumed.',
    file: 'hash-table/replica/replica.ts',
    right: 'const continuation of then)',
    wrong: 'const continuation of then.slice(0, 3))',
  },
  {
    name: 'zero timestamp',
    effect: 'A client version with timestamp 0 is treated as absent, so each retry is a new write.',
    file: 'hash-table/requests/eventual/coordinator.ts',
    right: 'compareVersions(options.version, NO_VERSION) > 0',
    wrong: 'options.version.timestamp > 0',
  },
  {
    name: 'early ack of repeat tombstone',
    effect: 'A replica acknowledges a repeated tombstone that it has not finished storing.',
    file: 'hash-table/repair/purge-participant.ts',
    right: 'this.holds(entry) && view',
    wrong: "(this.holds(entry) || replica['latest'](entry.key)?.deleted === true) && view",
  },
  {
    name: 'WAL size undercounted',
    effect:
      'Retried removals are not added to the WAL size, so a later truncation cuts off committed entries.',
    file: 'hash-table/storage/wal-storage.ts',
    right: 'this.logBytes += bytes;',
    wrong: 'if (changes.length > this.failedRemovals.length) this.logBytes += bytes;',
  },
  {
    name: 'sequence number reused',
    effect:
      'A commit of only retried removals does not advance the WAL sequence number, so numbers repeat.',
    file: 'hash-table/storage/wal-storage.ts',
    right: 'this.lastSequenceNumber += entries.length;',
    wrong:
      'if (changes.length > this.failedRemovals.length) this.lastSequenceNumber += entries.length;',
  },
  {
    name: 'in-flight entry cleared',
    effect:
      'A failed write clears the in-flight entry of a newer write, so an older version can follow it in the WAL.',
    file: 'hash-table/replica/replica.ts',
    right: 'if (this.accepted.get(key) === write)',
    wrong: 'if (!stored || this.accepted.get(key) === write)',
  },
  {
    name: 'hint rollback crash',
    effect: 'Rolling back a hint on a full disk crashes the node if its replica has no hints left.',
    file: 'hash-table/repair/hinted-handoff.ts',
    right: '--writes.count === 0 && this.writing.get(name) === writes',
    wrong: '--writes.count === 0',
  },
];
