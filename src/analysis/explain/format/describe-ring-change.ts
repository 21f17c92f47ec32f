/** Describes an unfinished ring change and what blocks it, for summaries and explanations. */

import { type Address, nodeName } from '../../../node/base/address';
import { formatTime } from '../../../common/time-format';
import { joinWithAnd } from './join-with-and';
import type { ActiveFaults } from '../trace/active-faults';
import { formatStepName } from '../../state/fault-steps';
import type { UnfinishedRingChange } from '../../state/ring-progress';

/** Maximum number of nodes listed by name. The rest are only counted. */
const LISTED_MAX = 3;

export function formatNodes(nodes: readonly Address[]): string {
  const names = [...new Set(nodes)].map(nodeName);
  const more = names.length - LISTED_MAX;
  return joinWithAnd(more > 0 ? [...names.slice(0, LISTED_MAX), `${more} more`] : names);
}

/** Returns text such as `the removal of n4 from the ring, started at 25 s`. */
export function describeRingChange(
  { member, action, isStarted, since }: UnfinishedRingChange,
  tickMicros: number | undefined,
): string {
  const name = nodeName(member);
  const what = action === 'add' ? `addition of ${name} to` : `removal of ${name} from`;
  return `the ${what} the ring, ${isStarted ? 'started' : 'requested'} at ${formatTime(since, tickMicros)}`;
}

/**
 * Returns one clause for each problem that blocks a ring change.
 * @param faults the network faults, of which those that are active at the end count
 */
export function describeBlockers(
  { blockers, participants }: UnfinishedRingChange,
  faults: ActiveFaults,
): string[] {
  return [
    ...blockers.map(describeBlocker),
    ...faults
      .cutsAmong(participants)
      .map((step) => `${formatStepName(step)} cuts links between the nodes involved`),
  ];
}

function describeBlocker({
  cause,
  nodes,
  paused = [],
}: UnfinishedRingChange['blockers'][number]): string {
  const names = formatNodes(nodes);
  const has = nodes.length === 1 ? 'has' : 'have';
  const inState = (state: string, some: readonly Address[]) =>
    some.length === 0 ? [] : [`${formatNodes(some)} ${some.length === 1 ? 'is' : 'are'} ${state}`];
  const down = nodes.filter((node) => !paused.includes(node));
  const outage = [...inState('down', down), ...inState('paused', paused)].join(' and ');
  switch (cause) {
    case 'noMajority':
      return `${outage}, so no majority of the owners can vote`;
    case 'votesLost':
      return `${names} ${has} lost the ring state, so no majority of the owners can vote`;
    case 'noQuorum':
      return `${outage}, so too few replicas remain to stream from`;
    case 'rebuildStuck':
      return `${outage}, so another node cannot finish rebuilding its data`;
    case 'diskFull':
      return `${names} ${has} no disk space for the ring state`;
    case 'memoryFull':
      return `${names} ${has} reached the memory limit`;
    default:
      return `${outage}, so not every new replica can stream its token ranges`;
  }
}
