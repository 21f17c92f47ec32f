/** The `ring` key, which configures key placement. */

import { TOKENS_MAX } from '../../../node/ring/placement/ring-settings';
import { RING_PRESETS } from '../../parts/ring-options';
import type { BuildContext } from '../core/build-context';
import { count, onOff, word } from '../core/scalar-kinds';
import { withShorthand, map } from '../core/container-kinds';

const POLICIES = ['operator', 'auto'] as const;

const settings = withShorthand(
  word('How the nodes that own the ring are chosen.', POLICIES),
  'policy',
  map(
    'How keys are assigned to nodes. Give either the name of a ring `policy` or a map of ring settings.',
    {},
    {
      preset: word(
        'Named set of defaults for the other ring settings. `dstore` is a minimal unreplicated ring: it uses the `murmur3` hash, one token per node and the `operator` policy, and sets `n`, `r` and `w` to 1.',
        RING_PRESETS,
        { implicitDefault: 'course' },
      ),
      policy: word(
        'How the nodes that own the ring are chosen. With `operator`, the ring consists of the initial nodes, even if they are down, and changes only through steps such as `addOwner` and `removeOwner`. With `auto`, each node builds its own ring from its membership view, so quorums may not intersect while views differ.',
        POLICIES,
        { builderDefault: 'operator (auto with `tick: course`)' },
      ),
      hash: word(
        'Hash function that places keys and nodes on the ring: `course` has 512 slots, and `murmur3` is 32-bit MurmurHash3.',
        ['course', 'murmur3'],
        { builderDefault: 'course' },
      ),
      tokens: count('Tokens per node; must be 1 with the `course` hash.', {
        min: 1,
        max: TOKENS_MAX,
        builderDefault: '150 with murmur3, 1 with course',
      }),
      ties: word(
        'How to order nodes that have the same token. `address` puts the lowest address first. `arrival` uses the order in which each node learned of them, which is unsafe because nodes can disagree.',
        ['address', 'arrival'],
        { builderDefault: 'address' },
      ),
      pending: word(
        'How quorums treat a pending replica, which is a node that is still receiving a token range. `none` ignores pending replicas. `inflate` includes them and requires one more acknowledgment for each. `slot` counts a pending replica and the replica that it replaces as one, and requires both to acknowledge.',
        ['none', 'inflate', 'slot'],
        { builderDefault: 'none' },
      ),
      streamFrom: word(
        'Where a new replica streams its data from: any existing replica (`any`), or the replica that it replaces (`replaced`).',
        ['any', 'replaced'],
        { builderDefault: 'any' },
      ),
      epochCheck: onOff(
        'Whether replicas reject requests from a coordinator that uses a different version (epoch) of the ring.',
        {
          builderDefault: 'off',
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
