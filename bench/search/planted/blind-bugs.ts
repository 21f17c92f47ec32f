import type { PlantedBug } from './planted-bug';

/** Bugs for a blind trial, written without reading or running the search. */
export const BLIND_BUGS: readonly PlantedBug[] = [
  {
    name: 'new history claims the past',
    effect:
      'A restarted replica denies having forgotten earlier commands, so a retry is applied twice.',
    file: 'hash-table/requests/linearizable/key-histories.ts',
    right: 'forgotten: version,',
    wrong: 'forgotten: NO_VERSION,',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'minority round marked chosen',
    effect:
      'The receipts of a round that only a minority accepted confirm commands that never take effect.',
    file: 'hash-table/requests/linearizable/key-state.ts',
    right: 'lastChosen) || quorum.isMetBy(holders.map(',
    wrong: 'lastChosen) || quorum.isMetBy(members.map(',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'recovered promise inactive',
    effect: 'A restarted replica accepts ballots that it had promised to reject.',
    file: 'hash-table/replica/promises.ts',
    right: '{ ballot, stored: ballot }',
    wrong: '{ stored: ballot }',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'failed write served',
    effect: 'A replica serves a record that its full disk rejected, and loses it when it restarts.',
    file: 'hash-table/replica/replica.ts',
    right: 'if (stored) this.store(key,',
    wrong: 'this.store(key,',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'partial append kept',
    effect:
      'A full disk leaves a partial entry in the WAL, which makes later commits unrecoverable.',
    file: 'hash-table/storage/wal-storage.ts',
    right: '[this.truncateTo(this.logBytes), SYNC_WAL]',
    wrong: '[SYNC_WAL]',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'torn tail taken for damage',
    effect: 'A node discards all of its data after a power failure tears its last write.',
    file: 'hash-table/storage/replay.ts',
    right: 'this.replay(reader, true)',
    wrong: 'this.replay(reader, false)',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'equal counts end comparison',
    effect: 'Anti-entropy never repairs a stale record in a range with the right number of keys.',
    file: 'hash-table/repair/anti-entropy.ts',
    right: 'a.count === b.count && a.low === b.low && a.high === b.high',
    wrong: 'a.count === b.count || (a.low === b.low && a.high === b.high)',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'rebuild not resumed',
    effect: 'A node that restarts during a rebuild serves its incomplete data.',
    file: 'hash-table/store/recovery.ts',
    right: 'if (!isFound || isLossRecorded)',
    wrong: 'if (!isFound)',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'one fallback source',
    effect:
      'The successor of a dead replica streams from only one other, which may lack acknowledged writes.',
    file: 'hash-table/streaming/range-streamer.ts',
    right: '{ sources: others, needed }',
    wrong: '{ sources: others, needed: 1 }',
    scenario: 'testcases/production.yaml',
  },
  {
    name: 'move ends at half',
    effect:
      'A ring change completes when only half of the new replicas have streamed their ranges.',
    file: 'hash-table/ring/movement.ts',
    right: 'this.awaited.length === 0',
    wrong: 'this.streamed.size >= this.awaited.length',
    scenario: 'testcases/production.yaml',
  },
];
