/** `replication`: the key-value store. */

import { COURSE_STORE, REPLICAS_MAX } from '../require-store';
import { defaultReplicas } from '../ring';
import { made } from '../yaml/given';
import { count, duration, flag, size, word } from './kinds';
import { map } from './map';

const REPLICAS = { min: 1, max: REPLICAS_MAX };
/** 1 TiB. */
const MEMORY_BYTES_MAX = 0x100_0000_0000;

const hints = map(
  'Other nodes keep writes for replicas that missed them, and deliver them later.',
  {},
  {
    window: duration(
      'No hint is made for a replica that has been down for this long. Hints are kept as long as tombstones.',
      // In the course's ticks as long as the course waits for stabilization twice over.
      { default: '10s', inCourse: 100, becomes: 'windowTicks' },
    ),
    countTowardW: flag(
      'Whether a hint counts toward `w` in place of its replica (to show why not: S11).',
      { default: false },
    ),
  },
  { without: 'none' },
);

const antiEntropy = map(
  'Nodes compare the keys that both keep, and send each other the newest versions.',
  {},
  {
    kind: word(
      'What nodes compare: lists of all keys and versions (full), or digests of ranges of the ring, then of the parts that differ (merkle).',
      ['full', 'merkle'],
      { default: 'merkle' },
    ),
    every: duration('How often a node begins a comparison, with one other node in turn.', {
      default: '1s',
      // As many as the course's nodes take to remove one that failed.
      inCourse: 20,
      becomes: 'everyTicks',
    }),
  },
  { without: 'none' },
);

const settings = map(
  'The key-value store; without it nodes keep membership only.',
  {},
  {
    n: count('Replicas of a key.', { ...REPLICAS, usually: 3, becomes: 'replicas' }),
    r: count('Number of replicas that must answer a read; at most `n`.', {
      ...REPLICAS,
      usually: 2,
      becomes: 'readQuorum',
    }),
    w: count('Number of replicas that must acknowledge a write; at most `n`.', {
      ...REPLICAS,
      usually: 2,
      becomes: 'writeQuorum',
    }),
    timeout: duration('A coordinator gives up after this time.', {
      default: '500ms',
      inCourse: COURSE_STORE.operationTimeoutTicks,
      becomes: 'operationTimeoutTicks',
    }),
    offerRetry: duration(
      'Copies and hints that were not acknowledged are sent again after this time.',
      {
        default: '200ms',
        inCourse: COURSE_STORE.offerRetryTicks,
        becomes: 'offerRetryTicks',
      },
    ),
    quorum: word(
      'strict: only the replicas of a key count, and `r` + `w` must be more than `n`; sloppy: the next node on the ring stands in for a replica that seems to be down, and keeps a hint for it (needs `hints`).',
      ['strict', 'sloppy'],
      { without: 'only the replicas, with any `r` and `w`' },
    ),
    startsSmall: flag(
      'Whether a ring that has fewer owners than `r` or `w` is served by all that it has, as while a cluster grows from one node.',
      { without: false },
    ),
    readRepair: word(
      'Replicas that answer a read with an old version are sent the newest one: after the read (async), or before it ends (blocking).',
      ['none', 'async', 'blocking'],
      { without: 'none' },
    ),
    readFrom: word(
      'Whom a coordinator asks for a read at first: all replicas, or a quorum of them, and the others where that does not answer at once.',
      ['all', 'quorum'],
      { without: 'all' },
    ),
    hints,
    antiEntropy,
    clock: word(
      "Which clock stamps versions: the coordinator's wall clock, or a hybrid clock. A hybrid clock is never behind a version that it has seen, so a write after a read is always newer.",
      ['wall', 'hybrid'],
      { without: 'wall' },
    ),
    maxClockOffset: duration(
      'Versions that are further ahead of the clock of a replica than this are refused, so that one wrong clock does not put the others ahead.',
      { without: 'any', becomes: 'maxClockOffsetTicks' },
    ),
    clockGuard: flag(
      'Whether nodes compare clocks. A node that differs from most owners by more than `maxClockOffset` stops stamping writes and expiring keys until it agrees again.',
      { without: false },
    ),
    ties: word(
      'Which of two writes with the same timestamp wins: decided by their actors, the same on all nodes, or the one that came last (to show why not: S05).',
      ['actor', 'arrival'],
      { without: 'actor' },
    ),
    tombstoneGrace: duration(
      'Tombstones and expired values are forgotten this long after the write, or once every replica has heard of them.',
      { without: 'never', becomes: 'graceTicks' },
    ),
    maxMemory: {
      ...size(
        "Estimated size of a node's records above which writes fail with `out of memory`. `serve` derives its default from the heap limit.",
        { max: MEMORY_BYTES_MAX, without: 'no limit', becomes: 'maxMemoryBytes' },
      ),
      // The default validator stops at 31 bits.
      form: { type: 'Size', shape: `whole(1, ${MEMORY_BYTES_MAX})` },
    },
    forgetUnheard: flag(
      'Whether tombstones are forgotten although a replica has not heard of them (true to show why not: S08).',
      { without: false },
    ),
    dedupe: flag('Whether a repeated request changes nothing (false to show why: S15).', {
      without: true,
    }),
    rebalance: flag(
      'Whether keys are copied to their new replicas when the ring changes (false to show why: S23).',
      { without: true },
    ),
  },
  { becomes: 'store' },
);

export const replication: typeof settings = {
  ...settings,
  build: ({ r, w, ...others }, setting, path) => {
    const { values, ringPreset } = setting;
    const built = settings.build(others, setting, path);
    const { replicas = defaultReplicas(ringPreset) } = built as { readonly replicas?: number };
    const unlessGiven =
      ringPreset === undefined ? ' unless given' : ` by the preset ${ringPreset} of the ring`;
    const isGiven = others.n !== undefined;
    const whose = `n is ${replicas}${isGiven ? '' : unlessGiven}`;
    const quorum = (found: typeof r, letter: string) =>
      made(found, (each) => values.count(each, replicas, `for ${letter} <= N and ${whose}`)) ??
      Math.min(2, replicas);
    return { ...built, replicas, readQuorum: quorum(r, 'R'), writeQuorum: quorum(w, 'W') };
  },
};
