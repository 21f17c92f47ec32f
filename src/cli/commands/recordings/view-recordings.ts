/** `view` for recordings: prepares a time window of a real cluster's history for the viewer. */

import { escapeControlCharacters, InputError } from '../../../common/input-error';
import { formatTime } from '../../../common/time-format';
import { openRecordings } from '../../../inputs/recording-files';
import { recordedViewerRun } from '../../../outputs/viewer-html';
import { cutWindow } from '../../../run/history-window';
import { recorded } from '../../../run/sources/recorded';
import { analyze } from '../../../run/sources/source';
import { driveCommand } from '../../runs/drive-command';
import { loadHistory } from './load-history';
import { formatWallTime, parseMoment } from './moments';

export async function loadRecordedWindow(
  paths: readonly string[],
  flags: { readonly from: string | undefined; readonly to: string | undefined },
) {
  const opened = openRecordings(paths);
  const history = await loadHistory(opened, paths);
  const from = flags.from === undefined ? 0 : parseMoment('--from', flags.from, history);
  const to = flags.to === undefined ? Infinity : parseMoment('--to', flags.to, history);
  if (to <= from) throw new InputError('--to', 'must be later than the start of the window');
  const window = await driveCommand(analyze(recorded(history), cutWindow(from, to)));
  const end = from + window.scenario.durationTicks - 1;
  const span = `${formatWallTime(history, from)} to ${formatWallTime(history, end)}`;
  const notes = [
    `The window lasts from ${span}, and its times count from its start.`,
    ...(window.isShortened
      ? [
          `The window has reached its event limit; to see later events, use --from ${formatTime(end, 1000).replace(' ', '')}.`,
        ]
      : []),
    ...(window.idOffset === 0
      ? []
      : [`Add ${window.idOffset} to an event number to use it with explain or replay.`]),
    `Nodes: ${history.legend.join(', ')}.`,
    ...history.gaps,
  ].map(escapeControlCharacters);
  const files = opened.recordings.map(({ file }) => file.path);
  return { run: recordedViewerRun(window, notes), notes, files };
}
