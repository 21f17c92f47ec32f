/** Prints the explanation of an event or of a check's result, for a simulated or a recorded run. */

import { explainCheck } from '../../../analysis/explain/explain-check';
import { explainEvent, type Passes } from '../../../analysis/explain/explain-event';
import { EXPLAINED_MAX } from '../../../analysis/explain/trace/ancestry';
import type { RenderedExplanation } from '../../../analysis/explain/types';
import { escapeControlCharacters, InputError } from '../../../common/input-error';
import { suggestName } from '../../../common/nearest-word';
import { readViewerAsset } from '../../../io/viewer-html';
import type { Scenario } from '../../../scenario/model/scenario';
import { renderExplanationSvg } from '../../charts/explanation-svg';
import { formatFlag } from '../../files/scenario-file';
import type { SingleOutputFile } from '../../files/single-output-file';
import { parseIntegerFlag } from '../../flags/integer-flag';
import { printLine, printProse } from '../../terminal/terminal';
import { formatVerdictLine } from '../../terminal/verdict-line';

export interface ExplainRequest {
  readonly scenario: Scenario;
  /** The caption of the diagram. */
  readonly about: string;
  readonly runPasses: <T>(passes: Passes<T>, onCrash?: (error: Error) => void) => Promise<T>;
  readonly printTitle: (what: string) => void;
  /** The command line that repeats this `explain` invocation, without `--event` or `--check`. */
  readonly again: string;
  /** The `--svg` file, if requested. */
  readonly picture: SingleOutputFile | undefined;
}

function writeDiagram(
  { picture, about }: ExplainRequest,
  explanation: RenderedExplanation | undefined,
  what: string,
): void {
  if (picture === undefined) return;
  if (explanation?.picture === undefined)
    throw new InputError('--svg', `no diagram is available for ${what}`);
  picture.write(renderExplanationSvg(explanation.picture, about, readViewerAsset('colours.css')));
  printLine(escapeControlCharacters(`Wrote the diagram to ${picture.path}.`));
  printLine('');
}

export function parseEventId(text: string): number {
  return parseIntegerFlag('--event', text, 1, EXPLAINED_MAX);
}

export async function printEvent(request: ExplainRequest, id: number): Promise<void> {
  const { scenario, runPasses, printTitle, again } = request;
  // The events before a crash can still be explained.
  let crash: Error | undefined;
  const found = await runPasses(explainEvent(scenario, id), (error) => (crash = error));
  if (!('lines' in found)) {
    throw (
      crash ??
      new InputError('--event', `there is no event ${id}: the run has ${found.events} events`)
    );
  }
  printTitle(`event ${id}`);
  printAll(['', ...found.lines, '']);
  if (crash !== undefined)
    printProse(escapeControlCharacters(`The run crashed: ${crash.message.split('\n')[0]!}`));
  writeDiagram(request, found, `event ${id}`);
  printLine(`Explained event ${id}. Rerun: ${again} --event ${id}`);
}

export async function printCheck(request: ExplainRequest, name: string): Promise<void> {
  const { scenario, runPasses, printTitle, again } = request;
  const found = await runPasses(explainCheck(scenario, name));
  if ('names' in found) {
    const hint = suggestName(name, found.names);
    throw new InputError('--check', `unknown check ${JSON.stringify(name)}, ${hint}`);
  }
  printTitle(name);
  for (const [i, { verdict, lines }] of found.entries()) {
    if (lines.length > 0) printAll(['', ...lines, '']);
    const said = formatVerdictLine(verdict, scenario);
    if (i < found.length - 1) {
      printProse(escapeControlCharacters(`${said}.`));
      continue;
    }
    writeDiagram(
      request,
      found.find(({ picture }) => picture !== undefined),
      said,
    );
    printProse(escapeControlCharacters(`${said}. Rerun:`), `${again} ${formatFlag('check', name)}`);
  }
}

function printAll(lines: readonly string[]): void {
  for (const line of lines) printLine(line);
}
