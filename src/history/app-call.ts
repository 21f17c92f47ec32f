/** Pairs the calls of apps with their replies. */

import type { AppCalledEvent, AppRepliedEvent } from './event';
import type { History } from './history';

/** A Redis command or a call of `ringsim/client` that an app made. */
export interface AppCall extends AppCalledEvent {
  /** The reply; undefined if the process never received one. */
  readonly replied: AppRepliedEvent | undefined;
}

export function callsOf(events: Pick<History, 'where'>): AppCall[] {
  const replies = new Map(events.where({ kind: 'appReplied' }).map((event) => [event.call, event]));
  return events
    .where({ kind: 'appCalled' })
    .map((event) => ({ ...event, replied: replies.get(event.call) }));
}
