/** Shows two runs side by side with a shared player, starting where they diverge. */

import { formatTime } from '../common/time-format';
import { element, link } from './ui/dom';
import { formatNumber } from './ui/format';
import { Player } from './player';
import { RunView } from './run-view';
import type { ViewerOutcome, ViewerRun } from './worker/protocol';
import { cloneTemplate, simulate } from './worker/client';

/** Length in ticks of the time range shown initially around the point where the runs diverge. */
const LENGTH = 40;

export function mountComparison(container: HTMLElement, runs: readonly ViewerRun[]): void {
  const { signal } = new AbortController();
  const controls = cloneTemplate('player');
  controls.hidden = true;
  const status = element('p', 'parting', 'Running both scenarios…');
  const head = element('header', 'both', status, controls);
  const views = runs.map(() => cloneTemplate('run-view'));
  document.documentElement.classList.add('comparing');
  container.replaceChildren(head, element('div', 'side-by-side', ...views));
  const { tickMicros } = runs[0]!.scenario;
  const player = new Player(controls, tickMicros, signal);
  const outcomes: ViewerOutcome[] = [];
  const shown: RunView[] = [];
  for (const [i, run] of runs.entries()) {
    const view = views[i]!;
    const show = (outcome: ViewerOutcome, ask: ConstructorParameters<typeof RunView>[3]) => {
      outcomes[i] = outcome;
      shown[i] = new RunView(view, run, outcome, ask, player, signal);
      const [a, b] = outcomes;
      if (a !== undefined && b !== undefined) begin(a, b);
      return shown[i];
    };
    const onFailure = () => {
      status.textContent = 'Cannot compare the runs because one simulation stopped with an error.';
    };
    void simulate(view, run, signal, { show, onFailure });
  }

  function begin(a: ViewerOutcome, b: ViewerOutcome): void {
    const event = findDivergence(a, b);
    const moments = [a, b].map(({ columns }) => columns.at[event] ?? Infinity);
    const first = Math.min(...moments);
    controls.hidden = false;
    player.begin(shown, LENGTH);
    if (first === Infinity) {
      status.textContent =
        a.fingerprint === b.fingerprint
          ? 'The runs are identical.'
          : 'The runs diverge after the last event that the viewer can show.';
      player.goTo(runs[0]!.scenario.durationTicks / 2);
      return;
    }
    const goToDivergence = () => {
      player.selectAt(first, LENGTH);
      // Select each run's first differing event separately, because their times may differ.
      for (const [i, moment] of moments.entries()) {
        if (moment !== Infinity) shown[i]!.show(moment, { middle: moment, length: LENGTH }, true);
      }
    };
    const time = formatTime(Math.floor(first), tickMicros);
    status.replaceChildren(
      link(`The runs diverge at event ${formatNumber(event + 1)}, at ${time}.`, goToDivergence),
    );
    goToDivergence();
  }
}

/** Returns the index of the first event that differs between the runs or exists in only one. */
function findDivergence(
  { fingerprints: a }: ViewerOutcome,
  { fingerprints: b }: ViewerOutcome,
): number {
  let event = 0;
  while (event < a.length && a[event] === b[event]) event++;
  return event;
}
