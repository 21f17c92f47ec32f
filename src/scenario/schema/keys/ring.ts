/** The `ring` key, which configures key placement. */

import { TOKENS_MAX } from '../../../hash-table/ring/placement/ring-settings';
import { RING_PRESETS } from '../../sections/ring-options';
import type { BuildContext } from '../core/build-context';
import { count, onOff, word } from '../core/scalar-kinds';
import { withShorthand, map } from '../core/container-kinds';

const POLICIES = ['operator', 'auto'] as const;

const settings = withShorthand(
  word('How the nodes that own the ring are chosen.', POLICIES),
  'policy',
  map(
    'How keys are assigned to nodes.',
    {},
    {
      preset: word(
        'Defaults for the other ring settings. `dstore` uses `murmur3`, one token per node and the `operator` policy, and sets `n`, `r` and `w` to 1. Like `tick: course`, it has `pending: none` and `epochCheck: off`.',
        RING_PRESETS,
        { implicitDefault: 'course' },
      ),
      policy: word(
        'With `operator`, the ring consists of the initial nodes, even if they are down, and changes only through steps such as `addOwner` and `removeOwner`. With `auto`, each node builds a ring from its view, so quorums may not intersect.',
        POLICIES,
        { builderDefault: 'operator (auto with `tick: course`)' },
      ),
      hash: word(
        'Hash function of the ring: `course` has 512 slots, and `murmur3` is 32-bit MurmurHash3.',
        ['course', 'murmur3'],
        { builderDefault: 'course' },
      ),
      tokens: count('Tokens per node; must be 1 with the `course` hash.', {
        min: 1,
        max: TOKENS_MAX,
        builderDefault: '150 with murmur3, 1 with course',
      }),
      ties: word(
        'Order of nodes with the same token: lowest `address` first, or by `arrival`, which causes anomaly S24.',
        ['address', 'arrival'],
        { builderDefault: 'address' },
      ),
      pending: word(
        'How quorums treat a pending replica, which is still receiving a token range. `none` ignores it, and `inflate` requires one more acknowledgment. With `slot`, the pending replica and the one that it replaces share one vote, which counts only if both acknowledge.',
        ['none', 'inflate', 'slot'],
        { builderDefault: 'slot (none with `auto` or `rebalance: false`)' },
      ),
      streamFrom: word(
        'Whether a new replica streams from any replica, or from the one that it replaces.',
        ['any', 'replaced'],
        { builderDefault: 'replaced (any with `pending: none`)' },
      ),
      epochCheck: onOff(
        'Whether replicas reject requests that use a different ring epoch. A `client` or `server` coordinator learns of ring changes only from these rejections.',
        {
          builderDefault: 'on (off with `auto`)',
        },
      ),
    },
    { builderDefault: 'operator (auto with `tick: course`)' },
  ),
);

export const ring: typeof settings = {
  ...settings,
  build: (found, setting, path) => {
    const built = settings.build(found, setting, path);
    // The dstore preset sets its own policy.
    return setting.ringPreset === 'dstore' ? built : { ...defaultPolicy(setting), ...built };
  },
  byDefault: defaultPolicy,
};

function defaultPolicy({ values, hasCustomStore = false }: BuildContext): object {
  return { policy: values.tickMicros === undefined || hasCustomStore ? 'auto' : 'operator' };
}
