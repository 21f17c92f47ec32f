/** `replay` for recordings: runs each recorded node again and compares its outputs. */

import { formatDuration } from '../../../common/time-format';
import { escapeControlCharacters } from '../../../common/input-error';
import { openRecordings } from '../../../inputs/recording-files';
import { describeDifference } from '../../../recording/describe-difference';
import { Coverage } from '../../../recording/merge/coverage';
import { describeEnding, type Recording } from '../../../recording/recording';
import { type Difference, Replayer } from '../../../recording/replayer';
import { formatCommand } from '../../files/scenario-file';
import { VERSION } from '../../../common/bundle';
import { loadColors, printLine, printProse } from '../../terminal/terminal';
import { findEventAt } from './replay-until';
import { pluralize } from '../../../common/pluralize';
import { readRecordings } from '../../../run/sources/recorded';
import { driveCommand } from '../../runs/drive-command';

/** Returns whether all recordings match. */
export async function replayRecordings(paths: readonly string[]): Promise<boolean> {
  const { recordings, unreadable } = openRecordings(paths);
  const count = recordings.length;
  const all = pluralize(count, 'recording');
  printProse(escapeControlCharacters(`Replaying ${all} in ${paths.join(' ')}`));
  for (const line of unreadable) printProse(escapeControlCharacters(line));
  let differing = 0;
  const coverages = coveragesOf(recordings);
  for (const recording of recordings)
    if (!(await replayRecording(recording, coverages.get(recording)))) differing++;
  for (const coverage of new Set(coverages.values()))
    for (const { text } of coverage.missing()) printProse(escapeControlCharacters(text));
  const color = await loadColors();
  const share = count === 1 ? 'the recording' : `${differing} of ${all}`;
  printLine(
    differing === 0
      ? color.green(`The replay matches ${count === 1 ? share : `all ${all}`}.`)
      : color.red(`The replay differs from ${share}.`),
  );
  return differing === 0;
}

/** Gives the recordings of each cluster one coverage. Unlike a history, a replay can mix clusters. */
function coveragesOf(recordings: readonly Recording[]): Map<Recording, Coverage> {
  const boots = recordings.flatMap((recording) => {
    const identity = recording.readIdentity();
    return identity === undefined ? [] : [{ recording, identity, node: identity.number }];
  });
  const coverages = new Map<Recording, Coverage>();
  for (const cluster of new Set(boots.map(({ identity }) => identity.cluster))) {
    const members = boots.filter(({ identity }) => identity.cluster === cluster);
    const coverage = new Coverage(members);
    for (const { recording } of members) coverages.set(recording, coverage);
  }
  return coverages;
}

async function replayRecording(
  recording: Recording,
  coverage: Coverage | undefined,
): Promise<boolean> {
  const replayer = new Replayer(recording, coverage?.onStep.bind(coverage));
  await driveCommand(
    readRecordings([recording], replayer.reader, (steps) => replayer.advance(steps)),
  );
  const { difference, counts, reader, step } = replayer;
  if (difference !== undefined) {
    await printDifference(recording, difference);
    return false;
  }
  const length = formatDuration(Math.round(replayer.elapsedMicros / 1000), 1000);
  const matched = `${counts.inputs} inputs and ${counts.calls} outputs match (${length})`;
  printLine(escapeControlCharacters(`${recording.file.path}: ${matched}`));
  if (step?.error !== undefined)
    printProse(escapeControlCharacters(`  The node stopped, as recorded: ${step.error}`));
  if (reader.ending!.kind !== 'complete')
    printProse(escapeControlCharacters(`  The recording ${describeEnding(reader.ending!)}.`));
  return true;
}

async function printDifference(recording: Recording, difference: Difference): Promise<void> {
  const { file, header } = recording;
  const event = await findEventAt(recording, difference.position);
  printLine(escapeControlCharacters(`${file.path}: the first difference is at event ${event}`));
  for (const line of describeDifference(difference)) printProse(`  ${line}`);
  if (header.ringsim !== VERSION) {
    const versions = `  It was recorded by ringsim ${header.ringsim}; this is ringsim ${VERSION}.`;
    printProse(escapeControlCharacters(versions));
  }
  printLine(`  To inspect the node: ${formatCommand('replay', file.path)} --until ${event}`);
}
