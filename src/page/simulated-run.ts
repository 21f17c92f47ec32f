/** Runs a scenario in a web worker and routes the worker's messages to the view. */

import { ticksInWords } from '../scenario/time-words';
import { byId, element, part } from './elements';
import { figure } from './in-words';
import type { RunView } from './run-view';
import type { FromSimulator, Outcome, ShownRun, ToSimulator } from './shown-run';

const simulatorUrl = URL.createObjectURL(
  new Blob([byId('simulator').textContent], { type: 'text/javascript' }),
);

/** Clones the `<template>` element with the given id. */
export function copyOf(template: string): HTMLElement {
  const { content } = byId(template) as HTMLTemplateElement;
  return element('article', '', content.cloneNode(true));
}

export interface RunActions {
  /** Creates the view once the simulation has finished. */
  readonly show: (outcome: Outcome, ask: (what: ToSimulator) => void) => RunView;
  /** Called if the worker reports an error. */
  readonly onFailure?: () => void;
}

/**
 * @param view an instance of the `run-view` template
 * @param signal terminates the worker when aborted
 */
export function simulate(
  view: HTMLElement,
  run: ShownRun,
  signal: AbortSignal,
  { show, onFailure }: RunActions,
): void {
  const { scenario, seed, given } = run;
  const simulator = new Worker(simulatorUrl);
  const ask = (what: ToSimulator) => {
    simulator.postMessage(what);
  };
  let shown: RunView | undefined;
  const fail = (problem: string) => {
    onFailure?.();
    const verdict = part(view, 'verdict');
    verdict.textContent = `Simulation error: ${problem}`;
    verdict.classList.add('short');
  };

  const length = ticksInWords(scenario.durationTicks, scenario.tickMicros);
  part(view, 'title').textContent = scenario.name;
  const name = given === undefined ? '' : `${given}: `;
  part(view, 'facts').textContent =
    `${name}seed ${seed}, ${figure(scenario.cluster.nodes)} nodes, ${length}`;
  part(view, 'verdict').textContent = 'Running…';
  simulator.addEventListener('message', ({ data }: MessageEvent<FromSimulator>) => {
    // A terminated worker may still have messages in the queue.
    if (signal.aborted) return;
    if ('doneTicks' in data) {
      const progress = part(view, 'progress') as HTMLProgressElement;
      progress.value = data.doneTicks / scenario.durationTicks;
    } else if ('outcome' in data) {
      showOutcome(view, run, data.outcome);
      shown = show(data.outcome, ask);
    } else if ('story' in data) shown!.tell(data.story);
    else if ('explained' in data) shown!.explain(data.explained, data.lines);
    else if ('nodeState' in data) shown!.showState(data.nodeState);
    else if ('keys' in data) shown!.showKeys(data.keys);
    else fail(data.problem);
  });
  simulator.addEventListener('error', ({ message }) => {
    fail(message);
  });
  signal.addEventListener('abort', () => {
    simulator.terminate();
  });
  ask({ run });
}

function showOutcome(view: HTMLElement, { before }: ShownRun, outcome: Outcome): void {
  part(view, 'progress').remove();
  const { fingerprint, events, inWords, result } = outcome;
  const kept = outcome.columns.at.length;
  const shown = kept < events ? ` (showing the first ${figure(kept)})` : '';
  part(view, 'facts').append(`, ${figure(events)} events${shown}, fingerprint ${fingerprint}`);
  const verdict = part(view, 'verdict');
  verdict.textContent = `The run ${inWords}.`;
  verdict.classList.add(result);
  if (before !== undefined && before.fingerprint !== fingerprint) {
    part(view, 'other').textContent =
      `${before.ifOther} The saved fingerprint is ${before.fingerprint}.`;
  }
  part(view, 'shown').hidden = false;
}
