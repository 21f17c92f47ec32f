/** `explain` for recordings: follows a reply, or any other event, across the nodes of a real cluster. */

import { InputError } from '../../../common/input-error';
import { openRecordings } from '../../../inputs/recording-files';
import { recorded } from '../../../run/sources/recorded';
import { formatCommand } from '../../files/scenario-file';
import { PRIVATE_FILE } from '../../../os/file-modes';
import { SingleOutputFile } from '../../files/single-output-file';
import { CLI_NAME } from '../../terminal/cli-name';
import { describeHistory, loadHistory } from '../recordings/load-history';
import { parseMoment } from '../recordings/moments';
import { selectReply } from '../recordings/select-reply';
import { printReport, type ReportStyle, writeDiagram } from './print-report';
import { parseEventId, reportCheck, reportEvent } from './reports';
import { type ExplainRequest, runPasses } from './request';
import { SVG_FORMAT } from '../../../outputs/output-formats';

type Selection = Readonly<Record<'event' | 'check' | 'key' | 'at', string | undefined>>;
type Output = Pick<ReportStyle, 'isJson' | 'isFull'> & { readonly svg: string | undefined };

export async function explainRecordings(
  paths: readonly string[],
  { event, check, key, at }: Selection,
  { svg, isJson, isFull }: Output,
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
    svg === undefined
      ? undefined
      : new SingleOutputFile('--svg', svg, SVG_FORMAT, inputs, PRIVATE_FILE);
  const { scenario } = history;
  const request: ExplainRequest = {
    scenario: { ...scenario, expect: [{ check: 'linearizable' }] },
    source: () => recorded(history),
    reruns: false,
    picture: picture && { file: picture, about: scenario.name },
  };
  try {
    const report = await (check === undefined
      ? reportEvent(request, id ?? (await runPasses(request, selectReply(history, key, tick))))
      : reportCheck(request, check));
    const style = {
      scenario,
      isJson,
      isFull,
      run: scenario.name,
      again: formatCommand('explain', ...paths),
    };
    const diagram = await writeDiagram(request, report);
    printReport({ ...report, opening: describeHistory(history) }, style, diagram);
  } finally {
    picture?.discard();
  }
}
