/** The `replication` section, which configures the key-value store. */

import { COURSE_STORE, REPLICAS_MAX } from '../../validate/store';
import { defaultReplicas } from '../../parts/ring-options';
import { mapDefined } from '../../../common/omit-undefined';
import { count, duration, flag, size, word } from '../core/scalar-kinds';
import { map } from '../core/container-kinds';

const REPLICAS = { min: 1, max: REPLICAS_MAX };
/** Upper bound of the store's memory limit setting: 1 TiB. */
const MEMORY_BYTES_MAX = 0x100_0000_0000;

const hints = map(
  'Hinted handoff: nodes keep writes for replicas that missed them, and deliver them later.',
  {},
  {
    window: duration(
      'Downtime after which a replica gets no new hints. Hints expire with `tombstoneGrace`.',
      // With `tick: course`, the default is twice the time that the course allows for
      // re-replication.
      { default: '10s', inCourse: 100, field: 'windowTicks' },
    ),
    countTowardW: flag('Count hints toward `w`. Unsafe; see anomaly S11.', { default: false }),
  },
  { implicitDefault: 'none' },
);

const antiEntropy = map(
  'Background repair: replicas compare their shared keys and exchange newer versions.',
  {},
  {
    kind: word(
      'Compare complete lists of keys and versions (`full`) or Merkle trees (`merkle`).',
      ['full', 'merkle'],
      { default: 'merkle' },
    ),
    every: duration('Interval between rounds, each with the next peer.', {
      default: '1s',
      // With `tick: course`, the default is the time to remove a failed node (TREMOVE).
      inCourse: 20,
      field: 'everyTicks',
    }),
  },
  { implicitDefault: 'none' },
);

const settings = map(
  'Enables the key-value store. Without it, nodes run only membership.',
  {},
  {
    n: count('Replicas per key.', { ...REPLICAS, builderDefault: 3, field: 'replicas' }),
    r: count('Read quorum, at most `n`.', {
      ...REPLICAS,
      builderDefault: 2,
      field: 'readQuorum',
    }),
    w: count('Write quorum, at most `n`.', {
      ...REPLICAS,
      builderDefault: 2,
      field: 'writeQuorum',
    }),
    timeout: duration('Coordinator timeout for an operation.', {
      default: '500ms',
      inCourse: COURSE_STORE.operationTimeoutTicks,
      field: 'operationTimeoutTicks',
    }),
    offerRetry: duration('Retry interval for unacknowledged copies and hints.', {
      default: '200ms',
      inCourse: COURSE_STORE.offerRetryTicks,
      field: 'offerRetryTicks',
    }),
    quorum: word(
      "`strict` counts only a key's replicas and requires `r + w > n`. `sloppy` lets the next node on the ring hold a hint for a replica that is down (needs `hints`).",
      ['strict', 'sloppy'],
      { implicitDefault: 'replicas only, any `r` and `w`' },
    ),
    startsSmall: flag(
      'Cap `r` and `w` at the number of owners, so that a cluster can grow from one node.',
      { implicitDefault: false },
    ),
    readRepair: word(
      'Update stale replicas after a read (`async`) or before it returns (`blocking`).',
      ['none', 'async', 'blocking'],
      { implicitDefault: 'none' },
    ),
    readFrom: word(
      'Replicas that a read contacts first. With `quorum`, the rest are contacted only if needed.',
      ['all', 'quorum'],
      { implicitDefault: 'all' },
    ),
    hints,
    antiEntropy,
    clock: word(
      'Clock for version timestamps. With a hybrid logical clock, a write is newer than any version that its coordinator has seen.',
      ['wall', 'hybrid'],
      { implicitDefault: 'wall' },
    ),
    maxClockOffset: duration(
      'Replicas reject versions further ahead of their clock than this, which contains the effect of a bad clock.',
      { implicitDefault: 'no limit', field: 'maxClockOffsetTicks' },
    ),
    clockGuard: flag(
      'A node stops timestamping writes and expiring keys while its clock differs from most owners by more than `maxClockOffset`.',
      { implicitDefault: false },
    ),
    ties: word(
      'Tie-breaker for equal timestamps. `actor` is the same on all nodes; `arrival` is unsafe (anomaly S05).',
      ['actor', 'arrival'],
      { implicitDefault: 'actor' },
    ),
    tombstoneGrace: duration(
      'Minimum age, counted from the write, at which tombstones and expired values are purged. Purging also waits until every replica has seen them.',
      { implicitDefault: 'never purge', field: 'graceTicks' },
    ),
    maxMemory: {
      ...size(
        "Estimated size of a node's records above which writes fail with `out of memory`. `serve` derives its default from the heap limit.",
        { max: MEMORY_BYTES_MAX, implicitDefault: 'no limit', field: 'maxMemoryBytes' },
      ),
      // Use a custom validator, because the default one accepts only 31-bit integers.
      form: { type: 'Size', shape: `whole(1, ${MEMORY_BYTES_MAX})` },
    },
    forgetUnheard: flag(
      'Purge tombstones without waiting for every replica. Unsafe; see anomaly S08.',
      { implicitDefault: false },
    ),
    dedupe: flag('Apply a retried request only once. `false` is unsafe; see anomaly S15.', {
      implicitDefault: true,
    }),
    rebalance: flag(
      'Copy keys to their new replicas when the ring changes. `false` is unsafe; see anomaly S23.',
      { implicitDefault: true },
    ),
  },
  { field: 'store' },
);

export const replication: typeof settings = {
  ...settings,
  build: ({ r, w, ...others }, setting, path) => {
    const { values, ringPreset } = setting;
    const built = settings.build(others, setting, path);
    const { replicas = defaultReplicas(ringPreset) } = built as { readonly replicas?: number };
    const defaultSource =
      ringPreset === undefined ? ' by default' : ` with ring preset ${ringPreset}`;
    const reason = `because n is ${replicas}${others.n === undefined ? defaultSource : ''}`;
    const quorum = (found: typeof r) =>
      mapDefined(found, (each) => values.count(each, replicas, reason)) ?? Math.min(2, replicas);
    return { ...built, replicas, readQuorum: quorum(r), writeQuorum: quorum(w) };
  },
};
