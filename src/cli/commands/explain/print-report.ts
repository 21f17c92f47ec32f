/** Prints a report of `explain` as text or as JSON, and writes its diagram. */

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

export interface ReportStyle {
  readonly scenario: Scenario;
  readonly isJson: boolean;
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
  const { scenario, isJson, run } = style;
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
  const say = (text: string, command?: string) => {
    printProse(escapeControlCharacters(text), command);
  };
  for (const paragraph of [`Explaining ${what} of ${run}`, ...opening]) say(paragraph);
  for (const part of parts) {
    const lines = formatExplanation(part.explanation, scenario);
    if (lines.length > 0) for (const line of ['', ...lines, '']) printLine(line);
    const isLast = part === parts.at(-1);
    if (isLast && diagram !== undefined)
      printLine(`${escapeControlCharacters(`Wrote the diagram to ${diagram}.`)}\n`);
    if (part.reduced === undefined)
      say(`${part.result}.${isLast ? ' Rerun:' : ''}`, isLast ? again : '');
    else if (part.reduced.shrunk)
      say(
        `${part.result}. Save the smaller run, to which the event IDs refer:`,
        reducedAgain(part),
      );
    else {
      const purpose =
        part.cause!.untested.length > 0 ? ', to continue the search for the cause' : '';
      say(`${part.result}. Rerun with only these steps${purpose}:`, reducedAgain(part));
    }
  }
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
  file.write(svg);
  return file.path;
}
