/** Reads a cluster's recordings for a command, with a progress bar. */

import { escapeControlCharacters } from '../../../common/input-error';
import type { OpenedRecordings } from '../../../inputs/recording-files';
import { ClusterHistory } from '../../../recording/merge/cluster-history';
import { Survey } from '../../../recording/merge/survey';
import { readRecordings } from '../../../run/sources/recorded';
import { driveCommand } from '../../runs/drive-command';
import { printProse } from '../../terminal/terminal';
import { formatWallTime } from './moments';

export async function loadHistory(
  { recordings, unreadable }: OpenedRecordings,
  paths: readonly string[],
): Promise<ClusterHistory> {
  const survey = new Survey(recordings);
  await driveCommand(readRecordings(recordings, survey, (steps) => survey.advance(steps)));
  return new ClusterHistory(survey, paths.join(' '), unreadable);
}

/** Prints the origin of all times, the names of the nodes, and any missing recordings. */
export function printHistory(history: ClusterHistory): void {
  for (const line of describeHistory(history)) printProse(escapeControlCharacters(line));
}

export function describeHistory(history: ClusterHistory): string[] {
  const { legend, gaps } = history;
  const nodes = legend.length === 0 ? '' : ` Nodes: ${legend.join(', ')}.`;
  return [`Times count from ${formatWallTime(history, 0)}.${nodes}`, ...gaps];
}
