/** Mounts the viewer for a single run, with its own player. */

import { part } from './elements';
import { Player } from './player';
import { RunView } from './run-view';
import type { ShownRun } from './shown-run';
import { copyOf, simulate } from './simulated-run';

/**
 * Replaces the contents of `container` with the viewer. Returns a function that stops and removes
 * it.
 * @param onEnd called when the simulation finishes or fails, before the first draw
 */
export function mountRun(place: HTMLElement, run: ShownRun, onEnd?: () => void): () => void {
  const ending = new AbortController();
  const { signal } = ending;
  const view = copyOf('run-view');
  const controls = copyOf('player');
  part(view, 'time').append(controls);
  place.replaceChildren(view);
  simulate(view, run, signal, {
    show: (outcome, ask) => {
      onEnd?.();
      const player = new Player(controls, run.scenario.tickMicros, signal);
      const shown = new RunView(view, run, outcome, ask, player, signal);
      shown.begin(run.moment ?? run.scenario.durationTicks / 2);
      return shown;
    },
    ...(onEnd && { onFailure: onEnd }),
  });
  return () => {
    ending.abort();
    view.remove();
  };
}
