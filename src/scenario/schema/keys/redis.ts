/** The `cluster.redis` section of a scenario or config file. */

import { map } from '../core/container-kinds';
import { flag } from '../core/scalar-kinds';

export const redis = map(
  'Redis features of the nodes.',
  {},
  {
    scripting: flag('Whether nodes run Lua scripts.', { implicitDefault: true }),
    multiKeyTransactions: flag(
      'Allow MSET and transactions on several keys, which are atomic only per key.',
    ),
  },
);
