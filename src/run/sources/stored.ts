/** The source that replays the events that a finished run has kept in memory. */

import type { PassResult } from '../task';
import type { History } from '../../history/history';
import { type EventView, mergeSinks } from '../../host/base/events';
import type { Source } from './source';

/** The number of events after which a pass can stop. */
const SLICE_EVENTS = 20_000;

/** @param live simulates the run again, for a pass that needs what the events do not show */
export function stored(history: History, run: PassResult, live?: Source): Source {
  return function* (pass) {
    const { sinks, isEnough, variant } = pass;
    if (variant !== undefined || sinks.some((sink) => 'afterHandler' in sink || 'tracer' in sink)) {
      const played = live && (yield* live(pass));
      return (variant && played) ?? { run };
    }
    const all = mergeSinks(sinks);
    if (all.needsTransits === true && live !== undefined) {
      // The simulation can run further than the history.
      let isOver = false;
      const on = (event: EventView) => {
        isOver = event.id > history.length;
        if (!isOver) all.on(event);
      };
      yield* live({ sinks: [{ ...all, on }], isEnough: () => isOver || isEnough() });
      return { run };
    }
    for (let from = 0; from < history.length && !isEnough(); from += SLICE_EVENTS)
      history.replayInto(all, from, Math.min(history.length, from + SLICE_EVENTS));
    return { run };
  };
}
