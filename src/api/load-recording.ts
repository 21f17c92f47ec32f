/** Loads the recordings of a real cluster as a run. */

import { InputError } from '../common/input-error';
import { requireKnownOptions } from '../common/options';
import { RecordedRun } from '../run/recorded-run';
import { describeDifference } from '../recording/describe-difference';
import { ClusterHistory } from '../recording/merge/cluster-history';
import { Survey } from '../recording/merge/survey';
import type { Recording } from '../recording/recording';
import { Replayer } from '../recording/replayer';
import type { EventLevel } from '../history/history';
import { openRecordings } from '../inputs/recording-files';
import { namingWorkingDirectory } from '../inputs/working-directory';

/** Options for {@link loadRecording}. */
export interface RecordingOptions {
  /** Which events the run keeps. Default: all, unless they are too many. */
  readonly events?: EventLevel;
  /**
   * Accepts node code that no longer behaves as recorded, such as after a fix. Each recording then
   * ends before the first input that the node handles differently, because its later inputs
   * depended on the old behavior. Default: false.
   */
  readonly allowDifferences?: boolean;
}

/**
 * Replays the recordings of a real cluster with the current node code, and merges them into one run
 * for the matchers. A tick is one millisecond.
 *
 * ```ts
 * expect(loadRecording('incident')).toBeLinearizable();
 * ```
 *
 * @param paths directories written by `--record`, or files in them
 * @throws InputError if the recordings cannot be read or do not belong to one cluster, or if a node
 * behaves differently and `allowDifferences` is not set
 */
export function loadRecording(
  paths: string | readonly string[],
  options: RecordingOptions = {},
): RecordedRun {
  requireKnownOptions('loadRecording', options, ['events', 'allowDifferences']);
  const { events, allowDifferences = false } = options;
  const given = [paths].flat();
  const { recordings, unreadable } = namingWorkingDirectory(given, () => openRecordings(given));
  const differences: string[] = [];
  const replay = (recording: Recording): Recording => {
    const replayer = new Replayer(recording);
    replayer.advance(Infinity);
    const { difference } = replayer;
    if (difference === undefined) return recording;
    const { path } = recording.file;
    const text = ['the replay differs from the recording', ...describeDifference(difference)];
    if (!allowDifferences) throw new InputError(path, text.join('; '));
    differences.push(`${path}: ${text.join('; ')}`);
    return recording.endingBefore(difference.position.step, 'the replay differs from there on');
  };
  const survey = new Survey(recordings.map(replay));
  survey.advance(Infinity);
  const history = new ClusterHistory(survey, given.join(' '), unreadable);
  return new RecordedRun(history, events, differences);
}
