/** `check` for recordings: tests the client operations of a real cluster for linearizability. */

import { LinearizableCheck } from '../../../analysis/checks/store/linearizable';
import { formatTimeline } from '../../../analysis/linearizability/format-conflict';
import { escapeControlCharacters } from '../../../common/input-error';
import { exitCodeOf } from '../../../run/result-rules';
import { finalizeVerdict } from '../../../history/verdict';
import { openRecordings } from '../../../inputs/recording-files';
import { Playback } from '../../../recording/merge/playback';
import { formatCommand } from '../../files/scenario-file';
import { formatJson } from '../../terminal/json';
import { loadColors, printLine, printProse } from '../../terminal/terminal';
import { loadHistory, printHistory } from './load-history';
import { pluralize } from '../../../common/pluralize';
import { play } from '../../../run/sources/recorded';
import { driveCommand } from '../../runs/drive-command';

const JSON_VERSION = 1;

export async function checkRecordings(
  paths: readonly string[],
  budget: number | undefined,
  isJson: boolean,
): Promise<number> {
  if (!isJson)
    printProse(escapeControlCharacters(`Checking ${paths.join(' ')} for linearizability`));
  const history = await loadHistory(openRecordings(paths), paths);
  const { scenario, survey, gaps } = history;
  const check = new LinearizableCheck(scenario, budget === undefined ? {} : { budget });
  await driveCommand(play(new Playback(history, [check.recorder])));
  const { verdict, reason, evidence } = finalizeVerdict(check.verdict(), scenario.tickMicros);
  const operations = survey.operations.count;
  const unrecordedWrites = survey.unrecordedWrites.length;
  const exitCode = exitCodeOf([verdict]);
  if (isJson) {
    const recordings = { paths, verdict, reason, evidence, operations, unrecordedWrites, gaps };
    printLine(formatJson({ version: JSON_VERSION, recordings }));
    return exitCode;
  }
  printHistory(history);
  if (unrecordedWrites > 0) {
    const writes = unrecordedWrites === 1 ? '1 write' : `${unrecordedWrites} writes`;
    printProse(
      `Operations saw ${writes} whose success was not recorded. The check accounts for such writes.`,
    );
  }
  const color = await loadColors();
  const subject = `The history of ${pluralize(operations, 'operation')}`;
  if (verdict === 'pass') printLine(color.green(`${subject} is linearizable.`));
  else if (verdict === 'unknown')
    printProse(escapeControlCharacters(`${subject} is undecided: ${reason}.`));
  else {
    for (const line of ['', ...formatTimeline(check.timeline()!), '']) printLine(line);
    printLine(color.red(`${subject} is not linearizable.`));
    printLine(`To see why: ${formatCommand('explain', ...paths)} --event ${evidence[0]}`);
  }
  return exitCode;
}
