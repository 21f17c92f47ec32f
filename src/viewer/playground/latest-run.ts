/**
 * Shows the run of the latest valid scenario. The previous run stays visible until the new one
 * finishes.
 */

import { element, findPart } from '../ui/dom';
import { mountRun } from '../mount-run';
import type { ViewerRun } from '../worker/protocol';

interface Mounted {
  readonly box: HTMLElement;
  readonly end: () => void;
}

export class LatestRun {
  private key = '';
  private name = '';
  private shown: Mounted | undefined;
  private next: Mounted | undefined;

  constructor(private readonly container: HTMLElement) {}

  show(run: ViewerRun): void {
    const key = JSON.stringify(run);
    // Skip the rerun if the edit did not change the scenario, for example if it only changed a
    // comment.
    if (key === this.key) return;
    this.key = key;
    unmount(this.next);
    const box = element('div', this.shown === undefined ? '' : 'next');
    this.container.prepend(box);
    const onEnd = () => {
      if (this.next?.box !== box) return;
      unmount(this.shown);
      box.className = '';
      this.shown = this.next;
      this.next = undefined;
    };
    const { unmount: end } = mountRun(box, { ...run, ...this.momentFor(run) }, { onEnd });
    this.next = { box, end };
  }

  /**
   * Returns the playback time at which to open the new run. After an edit to the same scenario, the
   * time is kept, so that the user sees the effect of the edit.
   */
  private momentFor({ scenario }: ViewerRun): Pick<ViewerRun, 'moment'> {
    const isDifferentScenario = scenario.name !== this.name;
    this.name = scenario.name;
    if (isDifferentScenario || this.shown === undefined) return {};
    return { moment: (findPart(this.shown.box, 'slider') as HTMLInputElement).valueAsNumber };
  }
}

function unmount(mounted: Mounted | undefined): void {
  mounted?.end();
  mounted?.box.remove();
}
