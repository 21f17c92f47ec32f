/** The `cluster.cpu` section of a scenario file. */

import { QUEUE_DEFAULT } from '../../../simulation/cpu';
import { SERVICE_TICKS_MAX } from '../../sections/cluster-limits';
import { map } from '../core/container-kinds';
import { count, flag, mean } from '../core/scalar-kinds';

const QUEUE_MAX = 1_000_000;

export const cpu = map(
  'Limits the speed of each node, which then handles one message at a time.',
  {
    perMessage: mean('Time to handle a message. It may be shorter than a tick.', {
      min: 0,
      max: SERVICE_TICKS_MAX,
      field: 'perMessageTicks',
    }),
  },
  {
    perKilobyte: mean('Additional time for each 1,000 bytes of a message.', {
      min: 0,
      max: SERVICE_TICKS_MAX,
      implicitDefault: '0s',
      field: 'perKilobyteTicks',
    }),
    queue: count('Messages that can wait at a node, beyond which messages are dropped.', {
      min: 1,
      max: QUEUE_MAX,
      implicitDefault: QUEUE_DEFAULT,
    }),
    membershipFirst: flag('Give membership messages a queue of their own, which is served first.'),
  },
  { implicitDefault: 'unlimited speed' },
);
