/** Shows two runs side by side with a shared player, starting where they diverge. */

import { formatTime } from '../common/time-format';
import { diffStates } from '../explain/format/state-diff';
import { element, link } from './ui/dom';
import { formatNumber } from './ui/format';
import { Player } from './player';
import { RunView } from './run-view';
import { SharedClock } from './shared-clock';
import type { EventDetails, ViewerOutcome, ViewerRun, WorkerRequest } from './worker/protocol';
import { cloneTemplate, simulate } from './worker/client';

/** Length in ticks of the time range shown initially around the point where the runs diverge. */
const LENGTH = 40;
const DIFFERENCES_MAX = 4;

export function mountComparison(container: HTMLElement, runs: readonly ViewerRun[]): void {
  const { signal } = new AbortController();
  const controls = cloneTemplate('player');
  controls.hidden = true;
  const status = element('p', 'parting', 'Running both scenarios…');
  const fields = element('p', 'differences');
  const head = element('header', 'both', status, controls);
  const views = runs.map(() => cloneTemplate('run-view'));
  document.documentElement.classList.add('comparing');
  container.replaceChildren(
    head,
    element('p', 'differences', ...describeSettings(runs)),
    fields,
    element('div', 'side-by-side', ...views),
  );
  // The ticks of the course have no length, so with one such run, the clock counts ticks.
  const lengths = runs.map(({ scenario }) => scenario.tickMicros ?? 0);
  const tickMicros = Math.min(...lengths) || undefined;
  const player = new Player(controls, tickMicros, signal);
  const clocks = lengths.map(
    (length) => new SharedClock(player, tickMicros ? length / tickMicros : 1),
  );
  let divergence: number | undefined;
  const firstEvents: EventDetails[] = [];
  const outcomes: ViewerOutcome[] = [];
  const shown: RunView[] = [];
  const requests: ((what: WorkerRequest) => void)[] = [];
  for (const [i, run] of runs.entries()) {
    const view = views[i]!;
    const show = (outcome: ViewerOutcome, ask: (what: WorkerRequest) => void) => {
      outcomes[i] = outcome;
      requests[i] = ask;
      shown[i] = new RunView(view, run, outcome, ask, clocks[i]!, signal);
      const [a, b] = outcomes;
      if (a !== undefined && b !== undefined) begin(a, b);
      return shown[i];
    };
    const onFailure = () => {
      status.textContent = 'Cannot compare the runs because one simulation stopped with an error.';
    };
    const onDetails = (details: EventDetails) => {
      if (details.event === divergence) firstEvents[i] = details;
      const [a, b] = firstEvents;
      if (a !== undefined && b !== undefined) fields.replaceChildren(...describeFields(a, b));
    };
    void simulate(view, run, signal, { show, onDetails, onFailure });
  }

  function begin(a: ViewerOutcome, b: ViewerOutcome): void {
    const event = (divergence = findDivergence([a, b], clocks));
    const moments = [a, b].map(({ columns }) => columns.at[event] ?? Infinity);
    const first = Math.min(
      ...moments.map((at, i) => (at < Infinity ? clocks[i]!.toShared(at) : at)),
    );
    const listeners = shown.map((view, i) => clocks[i]!.listenerFor(view));
    controls.hidden = false;
    player.begin(listeners, LENGTH);
    if (first === Infinity) {
      status.textContent =
        a.fingerprint === b.fingerprint
          ? 'The runs are identical.'
          : 'The runs diverge after the last event that the viewer can show.';
      player.goTo(listeners[0]!.durationTicks / 2);
      return;
    }
    const goToDivergence = () => {
      player.selectAt(first, LENGTH);
      for (const [i, moment] of moments.entries()) {
        if (moment === Infinity) continue;
        const at = clocks[i]!.toShared(moment);
        // A run whose event comes in a later tick stays at the time of the clock.
        if (Math.floor(at) > Math.floor(first)) requests[i]!({ describe: event, effects: [] });
        else listeners[i]!.show(at, { middle: at, length: LENGTH }, true);
      }
    };
    const time = formatTime(Math.floor(first), tickMicros);
    status.replaceChildren(
      link(`The runs diverge at event ${formatNumber(event + 1)}, at ${time}.`, goToDivergence),
    );
    goToDivergence();
  }
}

function describeSettings([a, b]: readonly ViewerRun[]): (string | Node)[] {
  const paths = Object.keys({ ...a!.settings, ...b!.settings });
  const valueIn = ({ settings }: ViewerRun, path: string) => settings?.[path] ?? 'none';
  const rows = paths.map((path) => [path, valueIn(a!, path), valueIn(b!, path)] as const);
  return listDifferences(
    'The settings differ in ',
    a!.seed === b!.seed ? rows : [['seed', a!.seed, b!.seed], ...rows],
  );
}

/** Two events with the same text differ in what their text leaves out, such as a version. */
function describeFields(a: EventDetails, b: EventDetails): (string | Node)[] {
  const rows = diffStates(a.fields, b.fields).map(
    ({ path, before, after }) => [path, before, after] as const,
  );
  const title = `Event ${formatNumber(a.event + 1)} differs in `;
  if (a.text !== b.text) return listDifferences(title, [['what happens', a.text, b.text]]);
  return rows.length > 0
    ? listDifferences(title, rows)
    : [`${title}data that the viewer does not keep, such as a count of ticks.`];
}

function listDifferences(
  title: string,
  rows: readonly (readonly [name: string, left: string, right: string])[],
): (string | Node)[] {
  const more = rows.length > DIFFERENCES_MAX ? `, and ${rows.length - DIFFERENCES_MAX} more.` : '.';
  const parts = rows
    .slice(0, DIFFERENCES_MAX)
    .flatMap(([name, left, right], i) => [
      i === 0 ? title : ', ',
      element('b', '', name),
      ` (left: ${left}; right: ${right})`,
    ]);
  return rows.length === 0 ? [] : [...parts, more];
}

/** Returns the index of the first event that differs between the runs or exists in only one. */
function findDivergence(
  outcomes: readonly ViewerOutcome[],
  clocks: readonly SharedClock[],
): number {
  const [a, b] = outcomes.map(({ fingerprints }) => fingerprints);
  // A fingerprint counts ticks, whatever their length.
  const tickOf = (run: number, event: number) =>
    Math.floor(clocks[run]!.toShared(outcomes[run]!.columns.at[event]!));
  let event = 0;
  while (event < a!.length && a![event] === b![event] && tickOf(0, event) === tickOf(1, event))
    event++;
  return event;
}
