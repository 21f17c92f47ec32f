/** Mounts the viewer for a single run, with its own playback controls. */

import { findPart } from './ui/dom';
import { Player } from './player';
import { RunView } from './run-view';
import type { OpeningState, ViewState } from './view-state';
import type { ViewerOutcome, ViewerRun } from './worker/protocol';
import { cloneTemplate, simulate } from './worker/client';

export interface MountHooks {
  /** Returns the state in which the view opens. It is called just before `onEnd`. */
  readonly resume?: (outcome: ViewerOutcome) => OpeningState | undefined;
  /** Called when the simulation finishes or fails, before the first draw. */
  readonly onEnd?: () => void;
  /** Called on the first draw, and when the selection, its state, the faults or a paused time change. */
  readonly onSelect?: () => void;
}

export interface MountedRun {
  /** An empty element beside the ring, for the caller's buttons. */
  readonly actions: HTMLElement;
  /** Returns undefined until the simulation has finished. */
  readonly state: () => ViewState | undefined;
  /** Goes to a time such as `35 s`, if the simulation has finished. */
  readonly goToTime: (text: string) => void;
  /** Stops and removes the view. */
  readonly unmount: () => void;
}

/** Replaces the contents of `container` with the viewer. */
export function mountRun(
  container: HTMLElement,
  run: ViewerRun,
  { resume, onEnd, onSelect }: MountHooks = {},
): MountedRun {
  const controller = new AbortController();
  const { signal } = controller;
  const view = cloneTemplate('run-view');
  const controls = cloneTemplate('player');
  findPart(view, 'time').prepend(controls);
  container.replaceChildren(view);
  let shown: RunView | undefined;
  const player = new Player(controls, run.scenario.tickMicros, signal);
  void simulate(view, run, signal, {
    show: (outcome, ask) => {
      const resumed = resume?.(outcome);
      onEnd?.();
      shown = new RunView(view, run, outcome, ask, player, signal);
      shown.open(player, resumed, onSelect);
      return shown;
    },
    ...(onEnd && { onFailure: onEnd }),
  });
  return {
    actions: findPart(view, 'actions'),
    state: () => shown && { ...shown.viewState, speed: player.speed },
    goToTime: (text) => shown && player.goToTime(text),
    unmount: () => {
      controller.abort();
      view.remove();
    },
  };
}
