/** The `replication` section, which configures the key-value store. */

import { COURSE_STORE, REPLICAS_MAX } from '../../sections/cluster-limits';
import { defaultReplicas } from '../../sections/ring-options';
import { mapDefined } from '../../../common/omit-undefined';
import { count, duration, flag, size, word } from '../core/scalar-kinds';
import { isShorthand, map, withShorthand } from '../core/container-kinds';
import type { ValueKind } from '../core/value-kind';

const REPLICAS = { min: 1, max: REPLICAS_MAX };
/** Upper bound of the store's memory limit setting: 1 TiB. */
const MEMORY_BYTES_MAX = 0x100_0000_0000;

/** Lets the word `none` turn off a feature that a preset turns on. */
function orNone<Read extends object>(key: keyof Read & string, full: ValueKind<Read, object>) {
  const either = withShorthand(word('Turns the feature off.', ['none']), key, full);
  const build: ValueKind<'none' | Read, object | undefined>['build'] = (found, setting, path) =>
    isShorthand(found) ? undefined : full.build(found as Read, setting, path);
  return { ...either, build };
}

const hints = map(
  'Hinted handoff: nodes keep writes for replicas that missed them, and deliver them later.',
  {},
  {
    window: duration(
      'How long a replica still gets new hints, counted from when the coordinator suspects it. Stored hints expire after `tombstoneGrace`.',
      // With `tick: course`, the default is twice the time that the course allows for
      // re-replication.
      { default: '10s', inCourse: 100, field: 'windowTicks' },
    ),
    countTowardW: flag('Count hints toward the write quorum, which causes anomaly S11.', {
      default: false,
    }),
  },
  { implicitDefault: 'none' },
);

const antiEntropy = map(
  'Background repair: replicas compare their shared keys and exchange newer versions.',
  {},
  {
    kind: word(
      'Whether replicas compare complete lists of keys and versions, or Merkle trees.',
      ['full', 'merkle'],
      { default: 'merkle' },
    ),
    every: duration(
      'Interval at which a node compares its data with the next peer in turn. It skips a peer that is down, or to which it has sent a comparison within `offerRetry`.',
      {
        default: '1s',
        // With `tick: course`, the default is the time to remove a failed node (TREMOVE).
        inCourse: 20,
        field: 'everyTicks',
      },
    ),
  },
  { implicitDefault: 'none' },
);

const settings = map(
  'The key-value store. Without it, nodes run only the membership protocol.',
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
    timeout: duration('How long a coordinator waits for a quorum.', {
      default: '500ms',
      inCourse: COURSE_STORE.operationTimeoutTicks,
      field: 'operationTimeoutTicks',
    }),
    offerRetry: duration(
      'Delay before unacknowledged re-replication messages and hints are resent, and the minimum time between two anti-entropy rounds with one peer.',
      {
        default: '200ms',
        inCourse: COURSE_STORE.offerRetryTicks,
        field: 'offerRetryTicks',
      },
    ),
    streamThroughput: size(
      'Bytes of keys and values that each node sends per 1,000 ticks for streams, rebuilds, repair and hints, to all peers together. Client requests, read repair and membership messages do not wait.',
      { implicitDefault: 'no limit' },
    ),
    quorum: word(
      "`strict` counts only the key's replicas and requires `r + w > n`. With `sloppy`, which requires `hints`, the next node on the ring substitutes for a replica that is down. A substitute counts toward `r`, but toward `w` only with `hints.countTowardW`.",
      ['strict', 'sloppy'],
      { implicitDefault: 'replicas only, any `r` and `w`' },
    ),
    startsSmall: flag(
      'Cap `r` and `w` at the number of nodes in the ring, so that a cluster can grow from one node.',
      { implicitDefault: false },
    ),
    readRepair: word(
      'Whether a read repairs stale replicas in the background (`async`) or before it returns (`blocking`). With `atomic`, both repair in the background.',
      ['none', 'async', 'blocking'],
      { implicitDefault: 'none' },
    ),
    readFrom: word(
      'Replicas that receive a read. With `quorum`, the others are queried only if the first ones are slow or reject it.',
      ['all', 'quorum'],
      { implicitDefault: 'all' },
    ),
    hints: orNone('window', hints),
    antiEntropy: orNone('kind', antiEntropy),
    clock: word(
      'Clock for versions. `vector` keeps concurrent writes as siblings; otherwise, the last write wins.',
      ['wall', 'hybrid', 'vector'],
      { implicitDefault: 'hybrid (wall with `tick: course`)' },
    ),
    atomic: flag(
      'Make every operation linearizable, and allow atomic operations. Needs majority quorums that are not sloppy, `clock: hybrid` and `coordinator: node`. The `ring` needs `policy: operator`, `pending: slot` or `inflate`, `streamFrom: replaced` and `epochCheck: on`.',
      {
        implicitDefault: 'false; with the production preset, true if the other settings allow it',
      },
    ),
    maxSiblings: count('With `clock: vector`, the most siblings that a write may leave.', {
      min: 1,
      max: 256,
      implicitDefault: 32,
    }),
    maxClockOffset: duration(
      'A replica rejects a write whose timestamp is more than this far ahead of its own clock, so that a fast clock cannot block later writes.',
      { implicitDefault: 'no limit', field: 'maxClockOffsetTicks' },
    ),
    clockGuard: flag(
      'A node stops timestamping writes and expiring keys while its clock skew exceeds `maxClockOffset`.',
      { implicitDefault: false },
    ),
    ties: word(
      'Order of writes with equal timestamps: by writer ID (`actor`), or by `arrival`, which causes anomaly S05.',
      ['actor', 'arrival'],
      { implicitDefault: 'actor' },
    ),
    tombstoneGrace: duration(
      'Minimum time to keep tombstones and expired values, from when they were written. With the production preset, the default depends on other settings, and is 90s if you change none.',
      { implicitDefault: 'never purge', field: 'graceTicks' },
    ),
    tombstoneRetention: duration(
      'With `atomic`, a longer time for which to keep tombstones while memory allows. With the production preset, the default is 240min unless `tombstoneGrace` is set.',
      { implicitDefault: 'tombstoneGrace', field: 'retentionTicks' },
    ),
    maxMemory: {
      ...size(
        "Estimated size of a node's records at which writes fail with `out of memory`. `serve` derives its default from the heap limit.",
        { max: MEMORY_BYTES_MAX, implicitDefault: 'no limit', field: 'maxMemoryBytes' },
      ),
      // Use a custom validator, because the default one accepts only 31-bit integers.
      form: { type: 'Size', shape: `whole(1, ${MEMORY_BYTES_MAX})` },
    },
    forgetUnheard: flag(
      'Purge tombstones before every replica has stored them, which causes anomaly S08.',
      { implicitDefault: false },
    ),
    dedupe: flag('Apply a retried request only once. Disabling this causes anomaly S15.', {
      implicitDefault: true,
    }),
    rebalance: flag(
      'Copy keys to their new replicas when the ring changes. Disabling this causes anomaly S23.',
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
