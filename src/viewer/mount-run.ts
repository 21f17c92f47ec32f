/** Mounts the viewer for a single run, with its own playback controls. */

import { findPart } from './ui/dom';
import { Player } from './player';
import { RunView } from './run-view';
import type { ViewerRun } from './worker/protocol';
import { cloneTemplate, simulate } from './worker/client';

/**
 * Replaces the contents of `container` with the viewer. Returns a function that stops and removes
 * it.
 * @param onEnd called when the simulation finishes or fails, before the first draw
 */
export function mountRun(container: HTMLElement, run: ViewerRun, onEnd?: () => void): () => void {
  const controller = new AbortController();
  const { signal } = controller;
  const view = cloneTemplate('run-view');
  const controls = cloneTemplate('player');
  findPart(view, 'time').append(controls);
  container.replaceChildren(view);
  void simulate(view, run, signal, {
    show: (outcome, ask) => {
      onEnd?.();
      const player = new Player(controls, run.scenario.tickMicros, signal);
      const shown = new RunView(view, run, outcome, ask, player, signal);
      shown.open();
      return shown;
    },
    ...(onEnd && { onFailure: onEnd }),
  });
  return () => {
    controller.abort();
    view.remove();
  };
}
