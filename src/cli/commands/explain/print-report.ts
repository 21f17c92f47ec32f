/** Prints a report of `explain` as text or as JSON, and writes its diagram. */

import { outputMode, secretsUsedBy } from '../../../outputs/secrets/run-secrets';
import { wrapLine } from '../../../analysis/wrap-line';
import { cutSentence, formatBrief, SCREEN_LINES } from '../../../explain/render/brief';
import { formatExplanation, sectionsAsData } from '../../../explain/render/format-explanation';
import type { Task } from '../../../run/task';
import { hasStory, storyOf } from '../../../explain/story/story';
import { describeKnobs } from '../../../analysis/summary/describe-knobs';
import { escapeControlCharacters, InputError } from '../../../common/input-error';
import type { Scenario } from '../../../scenario/model/scenario';
import { renderExplanationSvg, renderStorySvg } from '../../charts/explanation-svg';
import { formatJson } from '../../terminal/json';
import { printLine, printProse } from '../../terminal/terminal';
import { formatOnlySteps, type StepSelection } from '../../runs/only-steps';
import type { Report, ReportPart } from './reports';
import { type ExplainRequest, runPasses } from './request';

const JSON_VERSION = 1;
const FULL_HINT = 'Add --full for all the evidence.';

export interface ReportStyle {
  readonly scenario: Scenario;
  readonly isJson: boolean;
  readonly isFull: boolean;
  /** Completes the title "Explaining ... of". */
  readonly run: string;
  /** The command line that repeats this invocation, without `--event`, `--check` or `--only-steps`. */
  readonly again: string;
  /** The command line that shrinks the same run. */
  readonly shrink?: string;
  readonly only?: StepSelection | undefined;
}

/** @param diagram the path of the diagram that has been written, if any */
export function printReport(report: Report, style: ReportStyle, diagram?: string): void {
  const { scenario, isJson, isFull, run } = style;
  const { what, parts } = report;
  const opening = [...(report.opening ?? []), ...describeKnobs(scenario)];
  const again = style.again + formatOnlySteps(style.only) + report.flag;
  const reducedAgain = ({ reduced }: ReportPart) =>
    reduced?.shrunk
      ? style.shrink
      : reduced && style.again + formatOnlySteps(reduced.request.only) + reduced.flag;
  if (isJson) {
    const [first, ...more] = parts.map((part) => ({
      ...part.verdict,
      result: part.result,
      cause: part.cause ?? null,
      sections: sectionsAsData(part.explanation, scenario),
      reducedAgain: reducedAgain(part),
    }));
    const document = { event: report.event, notes: opening, ...first, more, diagram, again };
    printLine(formatJson({ version: JSON_VERSION, ...document }));
    return;
  }
  const head = [`Explaining ${what} of ${run}`, ...opening];
  const wrote = diagram === undefined ? [] : [`Wrote the diagram to ${diagram}.`, ''];
  const ends = parts.map((part) => {
    const result = isFull ? part.result : cutSentence(part.result);
    if (part.reduced !== undefined)
      return { text: `${result}. ${offerReduced(part)}:`, command: reducedAgain(part) };
    return part === parts.at(-1)
      ? { text: `${result}. Rerun:`, command: again }
      : { text: `${result}.`, command: '' };
  });
  // The empty strings stand for two blank lines, and for a command that a terminal wraps.
  const around = [...head, '', '', FULL_HINT, ...wrote, ...ends.map(({ text }) => text), ''];
  const room = SCREEN_LINES - around.map(escapeControlCharacters).flatMap(wrapLine).length;
  const say = (text: string, command?: string) => {
    printProse(escapeControlCharacters(text), command);
  };
  for (const paragraph of head) say(paragraph);
  for (const [i, { explanation }] of parts.entries()) {
    const full = formatExplanation(explanation, scenario);
    // One screen has room for one explanation.
    const lines = isFull ? full : i === 0 ? formatBrief(explanation, scenario, room) : [];
    if (lines.length > 0) for (const line of ['', ...lines, '']) printLine(line);
    if (i === 0 && (lines.length < full.length || (!isFull && parts.length > 1))) say(FULL_HINT);
    if (i === parts.length - 1) for (const line of wrote) printLine(escapeControlCharacters(line));
    say(ends[i]!.text, ends[i]!.command);
  }
}

function offerReduced({ reduced, cause }: ReportPart): string {
  if (reduced!.shrunk) return 'Save the smaller run, to which the event IDs refer';
  const purpose = cause!.untested.length > 0 ? ', to continue the search for the cause' : '';
  return `Rerun with only these steps${purpose}`;
}

/** Writes the `--svg` file, if one was requested, and returns its path. */
export async function writeDiagram(
  request: ExplainRequest,
  { what, parts, failure, event }: Report,
): Promise<string | undefined> {
  if (request.picture === undefined) return undefined;
  const { file, about } = request.picture;
  let svg: string | undefined;
  for (const part of parts) {
    const explained = part.reduced?.request ?? request;
    const { scenario } = explained;
    // The run may end with an exception, which the report has.
    const replay = <T>(passes: Task<T>) => runPasses(explained, passes, () => undefined);
    if (failure !== undefined && hasStory(scenario, failure.check))
      svg ??= renderStorySvg(await replay(storyOf(scenario, failure)), scenario, about);
    const caption = event === undefined ? part.result : what;
    svg ??= await replay(renderExplanationSvg(part.explanation, scenario, about, caption));
  }
  const { verdict, result } = parts.at(-1)!;
  if (svg === undefined)
    throw new InputError('--svg', `no diagram is available for ${verdict ? result : what}`);
  file.write(svg, outputMode(secretsUsedBy(request.scenario).length > 0));
  return file.path;
}
