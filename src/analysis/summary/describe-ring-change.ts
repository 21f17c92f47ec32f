/** Describes rejected and unfinished ring changes, for summaries and explanations. */

import { type Address, nodeName } from '../../host/base/address';
import type { RingChangedEvent } from '../../history/event';
import { type Scenario, startingNodes } from '../../scenario/model/scenario';
import { formatTime } from '../../common/time-format';
import { joinWithAnd } from '../../common/join-with-and';
import type { UnfinishedRingChange } from '../state/ring-progress';

/** Maximum number of nodes listed by name. The rest are only counted. */
const LISTED_MAX = 3;

/** The reasons are part of the event format, so they are reworded only for display. */
const REJECTIONS: Readonly<Record<string, string>> = {
  'a movement is under way': 'another ring change is in progress',
  'it is on the ring': 'the node is already on the ring',
  'it is not on the ring': 'the node is not on the ring',
  'it is already leaving': 'the node is already leaving the ring',
  'too few owners would be left': 'too few owners would remain',
  'the ring would not fit a message': 'the ring would exceed the message size limit',
  'it was down for too long': 'the node was down for too long',
  'it is up': 'the node is still up',
  'it is down and was not named': 'the node is down but was not listed in the command',
  'it did not agree in time': 'the node did not agree before the timeout',
  'too many have come and gone': 'too many past ring changes',
  'another version was newer': 'superseded by a newer ring version',
  'its storage is not read back': 'storage recovery has not finished',
  'its disk is full': 'disk full',
};

export function describeRejection(reason: string): string {
  return REJECTIONS[reason] ?? reason;
}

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
 * Returns text such as `removing n4`. An owner can only leave, and any other node can only join.
 * The event lists the owners as a difference from those of the scenario.
 */
export function describeMove(
  node: string,
  event: RingChangedEvent,
  scenario: Scenario | undefined,
): string {
  const replaced = event.replacing.find((each) => each.node === node)?.of;
  if (replaced !== undefined) return `replacing ${replaced} with ${node}`;
  if (event.added.some((each) => each === node)) return `removing ${node}`;
  if (event.taken.some((each) => each === node)) return `adding ${node}`;
  if (scenario === undefined) return `moving the token ranges of ${node}`;
  const isOwner = startingNodes(scenario.cluster).some((each) => nodeName(each) === node);
  return `${isOwner ? 'removing' : 'adding'} ${node}`;
}

/** Returns a clause for a node failure that blocks a ring change. */
export function describeBlocker({
  cause,
  nodes,
  paused = [],
  starting = [],
}: UnfinishedRingChange['blockers'][number]): string {
  const names = formatNodes(nodes);
  const has = nodes.length === 1 ? 'has' : 'have';
  const inState = (state: string, some: readonly Address[]) =>
    some.length === 0 ? [] : [`${formatNodes(some)} ${some.length === 1 ? 'is' : 'are'} ${state}`];
  const down = nodes.filter((node) => !paused.includes(node) && !starting.includes(node));
  const outage = [
    ...inState('down', down),
    ...inState('paused', paused),
    ...inState('still starting', starting),
  ].join(' and ');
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
      return `${names} ${has} reached the memory limit (maxMemory), and cannot store the keys that are moving`;
    default:
      return `${outage}, so not every new replica can stream its token ranges`;
  }
}
