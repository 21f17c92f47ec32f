/** Runs a scenario in a web worker and routes the worker's messages to the view. */

import { describePrograms } from '../../scenario/model/machines';
import { formatDuration } from '../../common/time-format';
import { byId, element, findPart } from '../ui/dom';
import { formatNumber } from '../ui/format';
import type { RunView } from '../run-view';
import { embeddedScriptUrl } from './embedded-script';
import type {
  EventDetails,
  RerunProgress,
  WorkerResponse,
  ViewerOutcome,
  ViewerRun,
  WorkerRequest,
} from './protocol';

const simulatorUrl = embeddedScriptUrl('simulator');
/** A worker is reused only after a run so short that nothing can keep it busy for long. */
const REUSED_EVENTS_MAX = 20_000;
let spare: Promise<Worker> | undefined;

/** Starts the worker of the next run, which then need not wait for its script to load. */
export function prepareWorker(): Promise<Worker> {
  return (spare ??= simulatorUrl.then((url) => new Worker(url)));
}

/** Clones the `<template>` element with the given id. */
export function cloneTemplate(template: string): HTMLElement {
  const { content } = byId(template) as HTMLTemplateElement;
  return element('article', '', content.cloneNode(true));
}

export interface RunActions {
  /** Creates the view once the simulation has finished. */
  readonly show: (outcome: ViewerOutcome, request: (what: WorkerRequest) => void) => RunView;
  readonly onDetails?: (details: EventDetails) => void;
  /** Called if the worker reports an error. */
  readonly onFailure?: () => void;
}

/**
 * Runs a scenario in a new web worker and shows the result in `view`.
 * @param view an instance of the `run-view` template
 * @param signal terminates the worker when aborted
 */
export async function simulate(
  view: HTMLElement,
  run: ViewerRun,
  signal: AbortSignal,
  { show, onDetails, onFailure }: RunActions,
): Promise<void> {
  const { scenario, seed, given } = run;
  let shown: RunView | undefined;
  let isReusable = false;
  const fail = (problem: string) => {
    isReusable = false;
    onFailure?.();
    view.classList.remove('explaining');
    findPart(view, 'reruns').hidden = true;
    const verdict = findPart(view, 'verdict');
    verdict.textContent = `Simulation error: ${problem}`;
    verdict.classList.add('fail');
  };

  const length = formatDuration(scenario.durationTicks, scenario.tickMicros);
  findPart(view, 'title').textContent = scenario.name;
  const origin = run.recorded === undefined ? `seed ${seed}` : 'recorded';
  const name = given === undefined ? '' : `${given}: `;
  const { nodes } = scenario.cluster;
  const size = nodes === 0 ? describePrograms(scenario) : `${formatNumber(nodes)} nodes, ${length}`;
  findPart(view, 'facts').textContent = `${name}${origin}, ${size}`;
  findPart(view, 'verdict').textContent = 'Running…';
  const prepared = prepareWorker();
  spare = undefined;
  const simulator = await prepared;
  if (signal.aborted) {
    simulator.terminate();
    return;
  }
  const request = (what: WorkerRequest) => {
    simulator.postMessage(what);
  };
  findPart(view, 'skip-reruns').addEventListener('click', () => {
    request({ skipReruns: true });
  });
  simulator.onmessage = ({ data }: MessageEvent<WorkerResponse>) => {
    // A terminated worker may still have messages in the queue.
    if (signal.aborted) return;
    if ('doneTicks' in data) {
      const progress = findPart(view, 'progress') as HTMLProgressElement;
      progress.value = data.doneTicks / scenario.durationTicks;
    } else if ('outcome' in data) {
      showOutcome(view, run, data.outcome);
      isReusable = data.outcome.events <= REUSED_EVENTS_MAX;
      shown = show(data.outcome, request);
    } else if ('problem' in data) fail(data.problem);
    // A worker that is reused may still answer the previous view.
    else if (shown === undefined) return;
    else if ('details' in data) {
      shown.showEvent(data.details);
      onDetails?.(data.details);
    } else if ('explained' in data) shown.explain(data.explained, data.lines);
    else if ('nodeState' in data) shown.showState(data.nodeState);
    else if ('reruns' in data) showReruns(view, data.reruns);
    else if ('failure' in data) {
      findPart(view, 'reruns').hidden = true;
      shown.showFailure(data.failure);
    } else if ('storeStates' in data) shown.showStoreStates(data.storeStates, data.ring);
    else if ('keys' in data) shown.showKeys(data.keys);
    else shown.news.show(data.narration);
  };
  simulator.onerror = ({ message }) => {
    fail(message);
  };
  signal.addEventListener('abort', () => {
    // Its code is compiled by now, so it runs the next scenario several times faster than a new one.
    if (isReusable && spare === undefined) spare = prepared;
    else simulator.terminate();
  });
  request({ run });
}

function showReruns(view: HTMLElement, { tested, of }: RerunProgress): void {
  findPart(view, 'reruns').hidden = false;
  findPart(view, 'reruns-done').textContent = `${tested} of ${of}`;
}

function showOutcome(
  view: HTMLElement,
  { before, recorded, scenario, shrinkCommand }: ViewerRun,
  outcome: ViewerOutcome,
): void {
  findPart(view, 'progress').remove();
  const { fingerprint, events, summary, result, checks, faults } = outcome;
  const kept = outcome.columns.at.length;
  const shown = kept < events ? ` (showing the first ${formatNumber(kept)})` : '';
  const hash = recorded === undefined ? `, fingerprint ${fingerprint}` : '';
  findPart(view, 'facts').append(`, ${formatNumber(events)} events${shown}${hash}`);
  const verdict = findPart(view, 'verdict');
  const failed = checks.filter(({ hasFailed }) => hasFailed).map(({ name }) => name);
  // A scenario may expect its failure, but that is still a bug.
  const isReproduced = result === 'pass' && failed.length > 0;
  const gone = checks.find(({ isExpectedToFail, hasFailed }) => isExpectedToFail && !hasFailed);
  const other = gone ? `does not reproduce the failure of ${gone.name}: ${gone.text}` : summary;
  const text = isReproduced ? `reproduces the failure of ${failed.join(', ')}` : other;
  const hasVerdict = checks.length > 0 || result !== 'pass';
  verdict.textContent = recorded?.notes.join(' ') ?? (hasVerdict ? `The run ${text}.` : '');
  verdict.classList.add(recorded !== undefined ? 'muted' : isReproduced ? 'fail' : result);
  const steps = faults.length + (scenario.schedule?.steps.length ?? 0);
  if (shrinkCommand !== undefined && failed.length > 0 && steps > 1) {
    findPart(view, 'shrink').append(
      'The faults are generated. To keep only those that cause the failure, run ',
      element('code', '', shrinkCommand),
      ' and view the file that it writes.',
    );
  }
  if (before !== undefined && before.fingerprint !== fingerprint) {
    findPart(view, 'other').textContent =
      `${before.ifOther} The expected fingerprint is ${before.fingerprint}.`;
  }
  findPart(view, 'shown').hidden = false;
}
