/** Prints a report of `explain` as text or as JSON, and writes its diagram. */

import { formatExplanation, sectionsAsData } from '../../../explain/format-explanation';
import type { Task } from '../../../run/task';
import { hasStory, storyOf } from '../../../explain/story/story';
import { describeKnobs } from '../../../analysis/summary/describe-knobs';
import { escapeControlCharacters, InputError } from '../../../common/input-error';
import type { Scenario } from '../../../scenario/model/scenario';
import { renderExplanationSvg, renderStorySvg } from '../../charts/explanation-svg';
import { formatJson } from '../../terminal/json';
import { printLine, printProse } from '../../terminal/terminal';
import { type ExplainRequest, type Report, runPasses } from './reports';

const JSON_VERSION = 1;

export interface ReportStyle {
  readonly scenario: Scenario;
  readonly isJson: boolean;
  /** Completes the title "Explaining ... of". */
  readonly run: string;
  /** The command line that repeats this invocation, without `--event` or `--check`. */
  readonly again: string;
}

/** @param diagram the path of the diagram that has been written, if any */
export function printReport(report: Report, style: ReportStyle, diagram?: string): void {
  const { scenario, isJson, run } = style;
  const { what, parts } = report;
  const opening = [...(report.opening ?? []), ...describeKnobs(scenario)];
  const again = style.again + report.flag;
  if (isJson) {
    const [first, ...more] = parts.map(({ verdict, cause = null, explanation, result }) => ({
      ...{ ...verdict, result, cause },
      sections: sectionsAsData(explanation, scenario),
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
    if (part !== parts.at(-1)) say(`${part.result}.`);
  }
  if (diagram !== undefined)
    printLine(`${escapeControlCharacters(`Wrote the diagram to ${diagram}.`)}\n`);
  say(`${parts.at(-1)!.result}. Rerun:`, again);
}

/** Writes the `--svg` file, if one was requested, and returns its path. */
export async function writeDiagram(
  request: ExplainRequest,
  { what, parts, failure, event }: Report,
): Promise<string | undefined> {
  const { picture, scenario } = request;
  if (picture === undefined) return undefined;
  const { file, about } = picture;
  const isTold = failure !== undefined && hasStory(scenario, failure.check);
  // The run may end with an exception, which the report has.
  const replay = <T>(passes: Task<T>) => runPasses(request, passes, () => undefined);
  let svg = isTold
    ? renderStorySvg(await replay(storyOf(scenario, failure)), scenario, about)
    : undefined;
  for (const part of parts) {
    const caption = event === undefined ? part.result : what;
    svg ??= await replay(renderExplanationSvg(part.explanation, scenario, about, caption));
  }
  const { verdict, result } = parts.at(-1)!;
  if (svg === undefined)
    throw new InputError('--svg', `no diagram is available for ${verdict ? result : what}`);
  file.write(svg);
  return file.path;
}
