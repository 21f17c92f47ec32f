/** Converts events into the marks of a space-time diagram. */

import type { EventKind, SimulationEvent } from '../../history/event';
import type { DiagramMark, Label, Sign } from './model';

const EVENT_SIGNS: Readonly<Partial<Record<EventKind, Sign>>> = {
  started: 'started',
  clientStarted: 'started',
  crashed: 'crashed',
  clientCrashed: 'crashed',
  stopped: 'stopped',
  paused: 'paused',
  resumed: 'resumed',
  changed: 'changed',
  timer: 'timer',
  removed: 'removed',
  left: 'removed',
  suspected: 'suspected',
  joined: 'added',
  returned: 'added',
  aliveAgain: 'added',
};

const EVENT_NAMES: Readonly<Partial<Record<EventKind, string>>> = {
  stored: 'disk',
  diskFailed: 'disk fails',
  storageNewer: 'too new',
  invoked: 'request',
  command: 'request',
  copied: 'copy',
  groupStarted: 'group',
  joinTried: 'join',
  handedOff: 'deleted',
  clockSkewed: 'skewed',
  clockRecovered: 'clock ok',
  cacheRead: 'cache',
  cacheFilled: 'cached',
  cacheInvalidated: 'uncached',
  prefetching: 'prefetch',
  memoryFull: 'OOM',
  replyForgotten: 'evicted',
  receiptEvicted: 'evicted',
  requestIdsEvicted: 'evicted',
  repairing: 'repair',
  purged: 'purged',
  synced: 'compared',
  invariantViolated: 'VIOLATION',
};

/**
 * Returns the mark of an event, or nothing if the event did not happen on a host.
 * @param cause the event's cause, which the arrow of a delivered message needs
 */
export function markOf(
  event: SimulationEvent,
  weight: DiagramMark['weight'],
  cause?: SimulationEvent,
): DiagramMark[] {
  const { node, time } = event;
  if (node === undefined) return [];
  const mark = { time, node, weight, ...labelOf(event) };
  const sent = event.kind === 'delivered' ? cause : event;
  if (sent?.kind !== 'sent') return [mark];
  const { id, node: from, to, time: sentAt } = sent;
  const fate = sent === event ? 'under way' : 'arrived';
  return [{ ...mark, message: { id, from, to, sentAt, fate, fateAt: time } }];
}

/** Returns the mark of the result that a client received. Cropping never removes it. */
export function resultMark(end: { time: number; node: string; outcome: string }): DiagramMark {
  return { time: end.time, node: end.node, sign: 'result', text: end.outcome, weight: 4 };
}

export function labelOf(event: SimulationEvent): Label {
  if (event.kind === 'crashed' && event.ending !== undefined) return { text: 'END' };
  const sign = EVENT_SIGNS[event.kind];
  if (sign !== undefined) return 'member' in event ? { sign, peer: event.member } : { sign };
  switch (event.kind) {
    case 'sent':
      return { sign: 'sent', peer: event.to };
    case 'delivered':
      return { sign: 'received', peer: event.from };
    case 'completed':
    case 'served':
      return { text: event.outcome };
    case 'answered':
      return { sign: 'result', text: event.outcome };
    case 'acted':
    case 'storeEvent':
      return { text: event.name };
    case 'hinted':
      return { sign: 'hint', peer: event.home };
    case 'hintDelivered':
      return { sign: 'hint', peer: event.home, text: 'delivered' };
    case 'hintExpired':
      return { sign: 'hint', peer: event.home, text: 'expired' };
    default: {
      const name = 'member' in event ? `${event.kind} ${event.member}` : event.kind;
      return { text: EVENT_NAMES[event.kind] ?? name };
    }
  }
}
