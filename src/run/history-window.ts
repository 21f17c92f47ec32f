/** Cuts a time window out of a cluster's history, in a form that can be embedded in the viewer. */

import { replay } from './replay';
import type { Task } from './task';
import { EVENT_LEVELS } from '../history/history';
import { clusterNodeMessages } from '../node/cluster/catalogs';
import { type EventSink, type EventView, createView } from '../host/base/events';
import type { Scenario } from '../scenario/model/scenario';
import { ValueDecoder } from '../recording/format/value-decoder';
import { ValueEncoder } from '../recording/format/value-encoder';

const EVENTS_MAX = 500_000;
const BYTES_MAX = 64 * 1024 * 1024;
/** Events of these kinds from before the window are kept, because they set the state at its start. */
const STATE_KINDS = new Set([
  ...['started', 'crashed', 'ringChanged'],
  ...['joined', 'returned', 'suspected', 'aliveAgain', 'removed', 'left'],
]);

export interface HistoryWindow {
  /** The cluster, with the window's length as its duration. */
  readonly scenario: Scenario;
  /** The encoded events. Their times count from the window's start, and their IDs from 1. */
  readonly events: Uint8Array;
  /** What to add to an event's ID in the window to get its ID in the whole history. */
  readonly idOffset: number;
  /** Whether the window was shortened because it had too many events. */
  readonly isShortened: boolean;
}

/** The window lasts from tick `from` through tick `to`. */
export function* cutWindow(from: number, to: number): Task<HistoryWindow> {
  const encoder = new ValueEncoder();
  const state = { count: 0, idOffset: 0, firstId: Infinity, end: from, isShortened: false };
  let isDone = false;
  const on = ({ id, time, node, kind, cause, a, b, c, data }: EventView) => {
    if (isDone || (time < from && !STATE_KINDS.has(kind))) return;
    state.isShortened = state.count === EVENTS_MAX || encoder.length > BYTES_MAX;
    isDone = state.isShortened || time > to;
    if (isDone) return;
    state.count++;
    if (time >= from) {
      state.firstId = Math.min(state.firstId, id);
      state.idOffset = id - state.count;
      state.end = time;
    }
    const shownCause = cause >= state.firstId ? cause - state.idOffset : 0;
    encoder.write({ time: Math.max(0, time - from), node, kind, cause: shownCause, a, b, c, data });
  };
  const { scenario } = yield* replay({
    sinks: [{ kinds: EVENT_LEVELS.messages, on }],
    isEnough: () => isDone,
  });
  const { idOffset, isShortened, end } = state;
  const durationTicks = (isShortened ? end : Math.min(to, scenario.durationTicks - 1)) - from + 1;
  const events = encoder.take();
  return { scenario: { ...scenario, durationTicks }, events, idOffset, isShortened };
}

/** Passes the encoded events of a window to a listener of all event kinds. */
export function readWindow(events: Uint8Array, sink: EventSink): void {
  const decoder = new ValueDecoder().load(events);
  for (let id = 1; !decoder.isAtEnd; id++)
    sink.on(createView({ ...(decoder.read() as object), id, messages: clusterNodeMessages }));
}
