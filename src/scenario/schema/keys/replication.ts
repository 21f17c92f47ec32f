/** The `replication` section, which configures the key-value store. */

import { COURSE_STORE, REPLICAS_MAX } from '../../validate/store';
import { defaultReplicas } from '../../parts/ring-options';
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
  'Hinted handoff: nodes keep writes for replicas that missed them, and deliver them later. `none` turns it off.',
  {},
  {
    window: duration(
      'How long a replica can be down before other nodes stop storing new hints for it. Stored hints expire after `tombstoneGrace`.',
      // With `tick: course`, the default is twice the time that the course allows for
      // re-replication.
      { default: '10s', inCourse: 100, field: 'windowTicks' },
    ),
    countTowardW: flag(
      'Count a stored hint as an acknowledgment toward the write quorum. This setting is unsafe; see S11 in the anomalies guide.',
      { default: false },
    ),
  },
  { implicitDefault: 'none' },
);

const antiEntropy = map(
  'Background repair: replicas compare their shared keys and exchange newer versions. `none` turns it off.',
  {},
  {
    kind: word(
      'How replicas find differences: by comparing complete lists of keys and versions (`full`) or Merkle trees (`merkle`).',
      ['full', 'merkle'],
      { default: 'merkle' },
    ),
    every: duration(
      'Interval between anti-entropy rounds. In each round, a node compares its data with one peer, in round-robin order.',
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
  'Enables and configures the key-value store. If this section is omitted, nodes run only the membership protocol.',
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
    timeout: duration('How long a coordinator waits for a quorum before the operation times out.', {
      default: '500ms',
      inCourse: COURSE_STORE.operationTimeoutTicks,
      field: 'operationTimeoutTicks',
    }),
    offerRetry: duration(
      'How long a node waits before it resends unacknowledged re-replication messages and hints.',
      {
        default: '200ms',
        inCourse: COURSE_STORE.offerRetryTicks,
        field: 'offerRetryTicks',
      },
    ),
    quorum: word(
      "Which nodes count toward a quorum. `strict` counts only the key's replicas and requires `r + w > n`. With `sloppy`, which requires `hints`, the next node on the ring substitutes for a replica that is down and stores its writes as hints.",
      ['strict', 'sloppy'],
      { implicitDefault: 'replicas only, any `r` and `w`' },
    ),
    startsSmall: flag(
      'Cap `r` and `w` at the number of nodes in the ring, so that a cluster can grow from one node.',
      { implicitDefault: false },
    ),
    readRepair: word(
      'Whether a read repairs the stale replicas that it finds: in the background (`async`), before the read returns (`blocking`), or not at all (`none`).',
      ['none', 'async', 'blocking'],
      { implicitDefault: 'none' },
    ),
    readFrom: word(
      'Whether a read is sent to all replicas or only to a quorum. With `quorum`, the remaining replicas are queried only if the first ones are slow or reject the read.',
      ['all', 'quorum'],
      { implicitDefault: 'all' },
    ),
    hints: orNone('window', hints),
    antiEntropy: orNone('kind', antiEntropy),
    clock: word(
      'Clock for version timestamps. With a hybrid logical clock, a write is newer than any version that its coordinator has seen. With `wall` and `hybrid`, the last write wins. With `vector`, concurrent writes are kept as siblings.',
      ['wall', 'hybrid', 'vector'],
      { implicitDefault: 'wall' },
    ),
    atomic: flag(
      'Make every operation linearizable by running consensus on a key when needed, and allow `setIfAbsent`, `compareAndSet` and `increment`. Needs `r` and `w` above half of `n`, `clock: hybrid`, and the `ring` settings of the production preset.',
      {
        implicitDefault:
          'false, but with `serve` or the production preset, true if the other settings allow it',
      },
    ),
    maxSiblings: count(
      'With `clock: vector`, a write fails with `too many siblings` if it would leave its key with more siblings than this.',
      { min: 1, max: 256, implicitDefault: 32 },
    ),
    maxClockOffset: duration(
      'Maximum amount by which the timestamp of a write may be ahead of the clock of a replica. Replicas reject writes beyond this limit, so that a node with a fast clock cannot block later writes.',
      { implicitDefault: 'no limit', field: 'maxClockOffsetTicks' },
    ),
    clockGuard: flag(
      'A node stops timestamping writes and expiring keys while its clock differs from the clocks of most ring owners by more than `maxClockOffset`.',
      { implicitDefault: false },
    ),
    ties: word(
      'How to order writes that have equal timestamps. `actor` compares the ids of the writers, so all replicas choose the same write. `arrival` keeps the write that arrives last, so replicas can diverge; see S05 in the anomalies guide.',
      ['actor', 'arrival'],
      { implicitDefault: 'actor' },
    ),
    tombstoneGrace: duration(
      'How long to keep tombstones and expired values, measured from the time they were written. A tombstone is purged only after this period has passed and every replica has stored it.',
      { implicitDefault: 'never purge', field: 'graceTicks' },
    ),
    maxMemory: {
      ...size(
        "Memory limit for a node's records. Writes fail with `out of memory` once the estimated size of the records exceeds the limit. In `serve`, the default is derived from the heap limit.",
        { max: MEMORY_BYTES_MAX, implicitDefault: 'no limit', field: 'maxMemoryBytes' },
      ),
      // Use a custom validator, because the default one accepts only 31-bit integers.
      form: { type: 'Size', shape: `whole(1, ${MEMORY_BYTES_MAX})` },
    },
    forgetUnheard: flag(
      'Purge tombstones without waiting for every replica to store them. This setting is unsafe; see S08 in the anomalies guide.',
      { implicitDefault: false },
    ),
    dedupe: flag(
      'Apply a retried request only once. Disabling this setting is unsafe; see S15 in the anomalies guide.',
      {
        implicitDefault: true,
      },
    ),
    rebalance: flag(
      'Copy keys to their new replicas when the ring changes. Disabling this setting is unsafe; see S23 in the anomalies guide.',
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
