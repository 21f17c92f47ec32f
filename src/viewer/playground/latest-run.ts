/**
 * Shows the run of the latest valid scenario. The previous run stays visible until the new one
 * finishes.
 */

import { element } from '../ui/dom';
import { type MountedRun, mountRun } from '../mount-run';
import type { Scenario } from '../../scenario/model/scenario';
import type { OpeningState, ViewState } from '../view-state';
import { prepareWorker } from '../worker/client';
import type { ViewerOutcome, ViewerRun } from '../worker/protocol';

export interface FinishedRun extends MountedRun {
  readonly scenario: Scenario;
  readonly outcome: ViewerOutcome;
}

/** Returns the state in which a run opens, given that of the run that it replaces. */
export type Opening = (
  previous: ViewState | undefined,
  outcome: ViewerOutcome,
) => OpeningState | undefined;

interface Mounted extends MountedRun {
  readonly box: HTMLElement;
}

export class LatestRun {
  /** Undefined while the latest run is being simulated, or if its simulation has failed. */
  finished: FinishedRun | undefined;
  private key = '';
  private shown: Mounted | undefined;
  private next: Mounted | undefined;

  /** @param onSelect called when a run is first drawn, and when its selection changes */
  constructor(
    private readonly container: HTMLElement,
    private readonly onSelect: () => void,
  ) {
    void prepareWorker();
  }

  /** Makes the visible run ignore input, because the next one will replace it even if it is the same. */
  retire(): void {
    this.key = '';
    this.finished = undefined;
    remove(this.next);
    this.next = undefined;
    if (this.shown !== undefined) this.shown.box.inert = true;
  }

  show(run: ViewerRun, opening: Opening): void {
    const key = JSON.stringify([run.scenario, run.seed]);
    // Skip the rerun if the edit did not change the scenario, for example if it only changed a
    // comment.
    if (key === this.key) return;
    this.retire();
    this.key = key;
    const box = element('div', this.shown === undefined ? '' : 'next');
    this.container.prepend(box);
    const mounted = mountRun(box, run, {
      resume: (outcome) => {
        this.finished = { ...mounted, scenario: run.scenario, outcome };
        return opening(this.shown?.state(), outcome);
      },
      onEnd: () => {
        if (this.next?.box !== box) return;
        remove(this.shown);
        box.className = '';
        this.shown = this.next;
        this.next = undefined;
      },
      onSelect: () => {
        this.onSelect();
        void prepareWorker();
      },
    });
    this.next = { ...mounted, box };
  }
}

function remove(mounted: Mounted | undefined): void {
  mounted?.unmount();
  mounted?.box.remove();
}
