/** Reads a cluster's recordings for a command, with a progress bar. */

import type { Passes } from '../../../analysis/explain/passes';
import { escapeControlCharacters } from '../../../common/input-error';
import type { OpenedRecordings } from '../../../io/recording-files';
import { yieldToEventLoop } from '../../../os/event-loop';
import { ClusterHistory } from '../../../recording/merge/cluster-history';
import { Playback } from '../../../recording/merge/playback';
import { Survey } from '../../../recording/merge/survey';
import type { Recording } from '../../../recording/recording';
import { printProse, Progress } from '../../terminal/terminal';
import { formatWallTime } from './moments';

const MIB = 1024 * 1024;
/** A few tens of milliseconds of work. */
const SLICE_STEPS = 10_000;

/** Calls `advance` until it returns true, and shows how much of the recordings it has read. */
export async function readWithProgress(
  recordings: readonly Recording[],
  reader: { readonly bytesRead: number },
  advance: (steps: number) => boolean,
): Promise<void> {
  const bytes = recordings.reduce((sum, { file }) => sum + file.size, 0);
  const progress = new Progress(Math.ceil(bytes / MIB), 'MiB', true);
  try {
    while (!advance(SLICE_STEPS)) {
      await progress.update(Math.floor(reader.bytesRead / MIB));
      await yieldToEventLoop();
    }
  } finally {
    progress.stop();
  }
}

export async function loadHistory(
  { recordings, unreadable }: OpenedRecordings,
  paths: readonly string[],
): Promise<ClusterHistory> {
  const survey = new Survey(recordings);
  await readWithProgress(recordings, survey, (steps) => survey.advance(steps));
  return new ClusterHistory(survey, paths.join(' '), unreadable);
}

/** Emits a history's events until its end, or until `isEnough` returns true. */
export function play(playback: Playback, isEnough = () => false): Promise<void> {
  const { recordings } = playback.history.survey;
  return readWithProgress(recordings, playback, (steps) => playback.advance(steps) || isEnough());
}

/** Reads the recordings again for each pass of an analysis. */
export async function runHistoryPasses<T>(history: ClusterHistory, passes: Passes<T>): Promise<T> {
  let pass = passes.next();
  while (pass.done !== true) {
    const playback = new Playback(history, pass.value.sinks);
    await play(playback, pass.value.isEnough);
    pass = passes.next(playback.record());
  }
  return pass.value;
}

/** Prints the origin of all times, the names of the nodes, and any missing recordings. */
export function printHistory(history: ClusterHistory): void {
  const { legend, gaps } = history;
  const nodes = legend.length === 0 ? '' : ` Nodes: ${legend.join(', ')}.`;
  for (const line of [`Times count from ${formatWallTime(history, 0)}.${nodes}`, ...gaps])
    printProse(escapeControlCharacters(line));
}
