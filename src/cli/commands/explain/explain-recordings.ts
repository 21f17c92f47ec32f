/** `explain` for recordings: follows a reply, or any other event, across the nodes of a real cluster. */

import { escapeControlCharacters, InputError } from '../../../common/input-error';
import { openRecordings } from '../../../io/recording-files';
import { recorded } from '../../../run/sources/recorded';
import { formatCommand } from '../../files/scenario-file';
import { PRIVATE_FILE } from '../../../server/host/file-modes';
import { SingleOutputFile } from '../../files/single-output-file';
import { CLI_NAME } from '../../terminal/cli-name';
import { printProse } from '../../terminal/terminal';
import { loadHistory, printHistory } from '../recordings/load-history';
import { parseMoment } from '../recordings/moments';
import { selectReply } from '../recordings/select-reply';
import {
  type ExplainRequest,
  parseEventId,
  printCheck,
  printEvent,
  runPasses,
} from './print-explanation';

type Selection = Readonly<Record<'event' | 'check' | 'key' | 'at', string | undefined>>;

export async function explainRecordings(
  paths: readonly string[],
  { event, check, key, at }: Selection,
  svg: string | undefined,
): Promise<void> {
  if ((event ?? check ?? key ?? at) === undefined)
    throw new InputError(
      CLI_NAME,
      'specify an operation or event with --key, --at, --event or --check',
    );
  const id = event === undefined ? undefined : parseEventId(event);
  const opened = openRecordings(paths);
  const history = await loadHistory(opened, paths);
  const tick = at === undefined ? undefined : parseMoment('--at', at, history);
  const inputs = opened.recordings.map(({ file }) => file.path);
  const picture =
    svg === undefined ? undefined : new SingleOutputFile('--svg', svg, inputs, PRIVATE_FILE);
  const { scenario } = history;
  const request: ExplainRequest = {
    scenario: { ...scenario, expect: [{ check: 'linearizable' }] },
    about: scenario.name,
    source: () => recorded(history),
    printTitle: (what) => {
      printProse(escapeControlCharacters(`Explaining ${what} of ${scenario.name}`));
      printHistory(history);
    },
    again: formatCommand('explain', ...paths),
    picture,
  };
  try {
    if (check !== undefined) await printCheck(request, check);
    else
      await printEvent(request, id ?? (await runPasses(request, selectReply(history, key, tick))));
  } finally {
    picture?.discard();
  }
}
