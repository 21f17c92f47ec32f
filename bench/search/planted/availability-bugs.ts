/** Bugs that keep a healthy majority from serving, without any loss of safety. */

import type { PlantedBug } from './planted-bug';

const scenario = 'testcases/production.yaml';

export const AVAILABILITY_BUGS: readonly PlantedBug[] = [
  {
    name: 'availability: fixed timeouts',
    effect: 'Failover and backoff ignore how long a round takes, so slow disks cause duels.',
    scenario,
    file: 'hash-table/requests/round-time.ts',
    right: 'return Math.max(this.current, this.previous, running);',
    wrong: 'return 0;',
    also: {
      file: 'hash-table/requests/round-time.ts',
      right: 'Math.max(Math.min(this.ticks, 2 * latest), 2 * lostTicks)',
      wrong: '0',
    },
  },
  {
    name: 'availability: future promise',
    effect: 'A promise made while most clocks were ahead blocks its key once they are corrected.',
    scenario,
    file: 'hash-table/requests/linearizable/acceptor.ts',
    right: "if (proposal.kind === 'keyPrepare' && this.isClockAhead(proposal))",
    wrong: 'if (replica.isTooFarAhead(ballot, replica.stateOf(key)))',
  },
  {
    name: 'availability: stalled source',
    effect: 'A joining node waits forever for a source that is up but sends nothing.',
    scenario,
    file: 'hash-table/streaming/range-streamer.ts',
    right: 'version.epoch, finish, widen)',
    wrong: 'version.epoch, finish)',
  },
  {
    name: 'availability: put forgets',
    effect: "A plain put discards its key's receipts, so a retry after a failover ends as unknown.",
    scenario,
    file: 'hash-table/requests/linearizable/key-histories.ts',
    right: "this.add(history, 'witnessed', version);",
    wrong: 'history.forgotten = version;',
  },
  {
    name: 'availability: few receipts',
    effect: 'A hot key keeps only its latest receipts, so commands from a distant node are stale.',
    scenario,
    file: 'hash-table/requests/linearizable/key-histories.ts',
    right: 'replica.retryMemory.enforce();',
    wrong: 'while (history.facts > 128) this.forgetOldest();',
  },
  {
    name: 'availability: unpriced values',
    effect: "Admission ignores the size of stored values, so one client's burst fails others.",
    scenario,
    file: 'hash-table/replica/replica.ts',
    right: 'return bytes > bytesMax ? bytes : undefined;',
    wrong: 'return undefined;',
  },
  {
    name: 'availability: read-resend',
    effect: 'A read is not sent again, so it fails if its two attempts meet two restarts in a row.',
    scenario,
    file: 'hash-table/requests/quorum-call.ts',
    right: 'if (!silent.some(({ address }) => address === peer)) continue;',
    wrong: 'continue;',
  },
];
