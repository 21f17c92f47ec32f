/** Sorts a run's message types into the classes that the ring tells apart. */

import { REPAIR_TYPES } from '../../explain/overload/message-purposes';
import { clockMessages } from '../../hash-table/clock/clock-messages';
import { ringMessages } from '../../hash-table/ring/consensus/ring-messages';
import { protocolOf } from '../../membership/protocols';
import { clusterNodeMessages } from '../../node/cluster/catalogs';
import { progressMessages } from '../../node/cluster/ring-progress';
import type { Scenario } from '../../scenario/model/scenario';
import { runsOnlyPlugin } from '../../scenario/model/under-test';

export type MessageClass = 'membership' | 'requests' | 'repair' | 'other';

const PURGE_TYPES = ['tombstones', 'tombstonesHeld', 'purgeRequest', 'forget', 'forgotten'];

export function classOfMessage(type: string, { cluster }: Scenario): MessageClass {
  if (REPAIR_TYPES.includes(type) || PURGE_TYPES.includes(type)) return 'repair';
  // A plug-in that has the node to itself need not be a membership protocol.
  const detector = runsOnlyPlugin(cluster) ? [] : [protocolOf(cluster.membership).messages];
  const catalogs = [...detector, ringMessages, progressMessages, clockMessages];
  if (type.startsWith('greeting') || catalogs.some((each) => each.has(type))) return 'membership';
  return clusterNodeMessages.has(type) ? 'requests' : 'other';
}
