/** The `ring` key, which configures key placement. */

import { TOKENS_MAX } from '../../../node/ring/ring-settings';
import { RING_PRESETS } from '../../parts/ring-options';
import type { BuildContext } from '../core/build-context';
import { count, onOff, word } from '../core/scalar-kinds';
import { withShorthand, map } from '../core/container-kinds';

const POLICIES = ['operator', 'auto'] as const;

const settings = withShorthand(
  word('Ownership policy.', POLICIES),
  'policy',
  map(
    'Key placement: a `policy`, or a map of settings.',
    {},
    {
      preset: word(
        'Defaults for the other keys. `dstore` is a naive ring: `murmur3`, one token per node, policy `operator`, and n, r and w of 1.',
        RING_PRESETS,
        { implicitDefault: 'course' },
      ),
      policy: word(
        "`operator`: the initial nodes own the ring, up or down, until `addOwner` or `removeOwner`. `auto`: the members in each node's view own it, so quorums may not intersect.",
        POLICIES,
        { builderDefault: 'operator (auto with `tick: course`)' },
      ),
      hash: word(
        'Hash for keys and nodes: 512 slots (`course`) or 32-bit MurmurHash3.',
        ['course', 'murmur3'],
        { builderDefault: 'course' },
      ),
      tokens: count('Tokens per node; must be 1 with the `course` hash.', {
        min: 1,
        max: TOKENS_MAX,
        builderDefault: '150 with murmur3, 1 with course',
      }),
      ties: word(
        'Order of owners with the same token: lowest address first, or first seen (`arrival`, unsafe).',
        ['address', 'arrival'],
        { builderDefault: 'address' },
      ),
      pending: word(
        'Handling of pending replicas while ranges move: ignore them (`none`), add them and enlarge the quorum (`inflate`), or count each old and new pair as one replica (`slot`).',
        ['none', 'inflate', 'slot'],
        { builderDefault: 'none' },
      ),
      streamFrom: word(
        'Source that a new replica streams from: any replica, or the one it replaces.',
        ['any', 'replaced'],
        { builderDefault: 'any' },
      ),
      epochCheck: onOff('Replicas reject requests made under a different ring version.', {
        builderDefault: 'off',
      }),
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

function defaultPolicy({ values }: BuildContext): object {
  return { policy: values.tickMicros === undefined ? 'auto' : 'operator' };
}
