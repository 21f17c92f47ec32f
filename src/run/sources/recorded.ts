/** The source that reads the recordings of real nodes. */

import type { ClusterHistory } from '../../recording/merge/cluster-history';
import { Playback } from '../../recording/merge/playback';
import type { Recording } from '../../recording/recording';
import { pause, showProgress, type Task } from '../task';
import type { Source } from './source';

const MIB = 1024 * 1024;
/** A few tens of milliseconds of work. */
const SLICE_STEPS = 10_000;

export function recorded(history: ClusterHistory): Source {
  return function* ({ sinks, isEnough }) {
    const playback = new Playback(history, sinks);
    yield* play(playback, isEnough);
    return { run: playback.record() };
  };
}

/** Emits a history's events until its end, or until `isEnough` returns true. */
export function play(playback: Playback, isEnough = () => false): Task<void> {
  const { recordings } = playback.history.survey;
  return readRecordings(recordings, playback, (steps) => playback.advance(steps) || isEnough());
}

/** Calls `advance` until it returns true, and reports how much of the recordings it has read. */
export function* readRecordings(
  recordings: readonly Recording[],
  reader: { readonly bytesRead: number },
  advance: (steps: number) => boolean,
): Task<void> {
  const bytes = recordings.reduce((sum, { file }) => sum + file.size, 0);
  const bar = yield* showProgress(Math.ceil(bytes / MIB), 'MiB');
  try {
    while (!advance(SLICE_STEPS)) yield* pause(bar, Math.floor(reader.bytesRead / MIB));
  } finally {
    bar.stop();
  }
}
