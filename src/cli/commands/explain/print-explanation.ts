/** Prints the explanation of an event or of a check's result, for a simulated or a recorded run. */

import { explainCheck, explainSiblings } from '../../../analysis/explain/explain-check';
import { explainEvent } from '../../../analysis/explain/explain-event';
import type { Passes } from '../../../analysis/explain/passes';
import { EXPLAINED_MAX } from '../../../analysis/explain/trace/ancestry';
import type { Explanation } from '../../../analysis/explain/types';
import { crashOf, hasStory, storyOf } from '../../../analysis/explain/story/story';
import type { Failure } from '../../../analysis/explain/story/types';
import { escapeControlCharacters, InputError } from '../../../common/input-error';
import { suggestName } from '../../../common/nearest-word';
import { explainTest } from '../../../course/explain-test';
import { describeMistakes, failureOfTest } from '../../../course/mistakes/describe-mistakes';
import type { RubricRow } from '../../../course/grade/rubric-row';
import { HANDLER_KINDS } from '../../../application/last-handled';
import { pickCheckToExplain, type RunEvaluation } from '../../../run/run-evaluator';
import type { EventSink, EventView } from '../../../host/base/events';
import type { Scenario } from '../../../scenario/model/scenario';
import { renderExplanationSvg, renderStorySvg } from '../../charts/explanation-svg';
import { formatFlag } from '../../files/scenario-file';
import type { SingleOutputFile } from '../../files/single-output-file';
import { parseIntegerFlag } from '../../flags/integer-flag';
import { printLine, printProse } from '../../terminal/terminal';
import { formatVerdictLine } from '../../terminal/verdict-line';
import { OperationCounter } from '../../../analysis/measures/operation-counts';
import { formatExplanation } from '../../../analysis/explain/format-explanation';
import { runAndCheck } from '../../../run/run-and-check';
import { analyze, type Source } from '../../../run/sources/source';
import { muted } from '../../../run/task';
import { driveCommand, type OnCrash } from '../../runs/drive-command';

export interface ExplainRequest {
  readonly scenario: Scenario;
  /** The caption of the diagram. */
  readonly about: string;
  readonly source: (onCrash?: OnCrash) => Source;
  readonly printTitle: (what: string) => void;
  /** The command line that repeats this `explain` invocation, without `--event` or `--check`. */
  readonly again: string;
  /** The `--svg` file, if requested. */
  readonly picture: SingleOutputFile | undefined;
}

export function runPasses<T>(
  { source }: ExplainRequest,
  passes: Passes<T>,
  onCrash?: OnCrash,
): Promise<T> {
  return driveCommand(analyze(source(onCrash), passes));
}

/** @param failure an exception or a student's mistake, whose steps replace the explanation's */
async function writeDiagram(
  request: ExplainRequest,
  explanations: readonly Explanation[],
  what: string,
  failure?: Failure,
): Promise<void> {
  const { picture, about, scenario } = request;
  if (picture === undefined) return;
  const isTold = failure !== undefined && hasStory(scenario, failure.check);
  // The run may end with an exception, which has been reported already.
  const replay = <T>(passes: Passes<T>) => runPasses(request, passes, () => undefined);
  let svg = isTold
    ? renderStorySvg(await replay(storyOf(scenario, failure)), scenario, about)
    : undefined;
  for (const each of explanations)
    svg ??= await replay(renderExplanationSvg(each, scenario, about, what));
  if (svg === undefined) throw new InputError('--svg', `no diagram is available for ${what}`);
  picture.write(svg);
  printLine(escapeControlCharacters(`Wrote the diagram to ${picture.path}.`));
  printLine('');
}

export function parseEventId(text: string): number {
  return parseIntegerFlag('--event', text, 1, EXPLAINED_MAX);
}

/** @param isLast whether the event's handler is the last that the run calls */
export async function printEvent(
  request: ExplainRequest,
  id: number,
  isLast = false,
): Promise<void> {
  const { scenario, printTitle, again } = request;
  // The events before a crash can still be explained.
  let crash: Error | undefined;
  const found = await runPasses(request, explainEvent(scenario, id), (error) => (crash = error));
  if ('events' in found) {
    throw (
      crash ??
      new InputError('--event', `there is no event ${id}: the run has ${found.events} events`)
    );
  }
  printTitle(`event ${id}`);
  print(found, scenario);
  const reason = `The run crashed: ${crash?.message.split('\n')[0]}`;
  if (crash !== undefined) printProse(escapeControlCharacters(reason));
  await writeDiagram(
    request,
    [found],
    `event ${id}`,
    isLast && crash ? crashOf(crash, id) : undefined,
  );
  printLine(`Explained event ${id}. Rerun: ${again} --event ${id}`);
}

export async function printCheck(request: ExplainRequest, name: string): Promise<void> {
  const { scenario, printTitle, again } = request;
  const found = await runPasses(request, explainCheck(scenario, name));
  if ('names' in found) {
    const rows = scenario.rubric ? (await evaluate(request)).grade!.rows : [];
    const row = rows.find(({ test }) => test === name);
    if (row !== undefined) return printTest(request, row);
    const hint = suggestName(name, [...found.names, ...rows.map(({ test }) => test)]);
    throw new InputError('--check', `unknown check ${JSON.stringify(name)}, ${hint}`);
  }
  printTitle(name);
  const explanations = found.map(({ explanation }) => explanation);
  for (const [i, { verdict, explanation }] of found.entries()) {
    print(explanation, scenario);
    const isListed = [...scenario.expect, ...scenario.expectFailure].some(
      ({ check }) => check === name,
    );
    const result =
      name === 'availability' && !isListed
        ? `${name} (the scenario sets no limit): ${verdict.reason}`
        : formatVerdictLine(verdict, scenario);
    if (i < found.length - 1) {
      printProse(escapeControlCharacters(`${result}.`));
      continue;
    }
    await writeDiagram(request, explanations, result);
    printProse(
      escapeControlCharacters(`${result}. Rerun:`),
      `${again} ${formatFlag('check', name)}`,
    );
  }
}

async function printTest(request: ExplainRequest, row: RubricRow): Promise<void> {
  const { scenario, printTitle, again } = request;
  const { test, purpose, points, of, expected, found } = row;
  const explanation = points < of ? await runPasses(request, explainTest(scenario, test)) : [];
  const [cause = []] =
    points < of
      ? await driveCommand(muted(analyze(request.source(), describeMistakes(scenario, [test]))))
      : [];
  printTitle(test);
  printProse(`This test verifies that ${purpose}.`);
  for (const line of cause) printProse(line);
  print(explanation, scenario);
  const isDrawn = points < of && request.picture !== undefined;
  const failure = isDrawn ? await runPasses(request, failureOfTest(scenario, test)) : undefined;
  await writeDiagram(request, [explanation], test, failure);
  const result = `${test}: ${points} of ${of} points: ${expected}; found ${found}. Rerun:`;
  printProse(result, `${again} ${formatFlag('check', test)}`);
}

/**
 * Explains what went wrong in a run: its crash, its first failure, its identical siblings, or else
 * its unanswered operations. Returns false if there is nothing of the kind.
 */
export async function printFirstProblem(request: ExplainRequest): Promise<boolean> {
  const { scenario, printTitle, again } = request;
  const last = { handled: 0, hasCrashed: false };
  const on = ({ id }: EventView) => (last.handled = id);
  const sinks = [{ kinds: HANDLER_KINDS, on }];
  const { hasUnanswered, ...evaluation } = await evaluate(
    request,
    sinks,
    () => (last.hasCrashed = true),
  );
  // A shrunk scenario lists its failure under `expectFailure`.
  const expected = evaluation.expected?.find(({ verdict }) => verdict.verdict === 'fail');
  const failure = pickCheckToExplain(evaluation)?.name ?? expected?.verdict.check;
  if (last.hasCrashed) await printEvent(request, last.handled, true);
  else if (failure !== undefined) await printCheck(request, failure);
  else {
    const siblings = await runPasses(request, explainSiblings(scenario));
    if (siblings === undefined) {
      const gone = evaluation.expected?.find(({ isToFail }) => isToFail);
      if (gone === undefined) {
        if (hasUnanswered) await printCheck(request, 'availability');
        return hasUnanswered;
      }
      const line = formatVerdictLine(gone.verdict, scenario);
      throw new InputError(scenario.name, `the run does not reproduce its failure; ${line}`);
    }
    printTitle('the identical siblings');
    print(siblings, scenario);
    await writeDiagram(request, [siblings], 'the siblings');
    printLine(`No check failed. Rerun: ${again}`);
  }
  return true;
}

async function evaluate(
  { scenario, source }: ExplainRequest,
  sinks: readonly EventSink[] = [],
  onCrash?: OnCrash,
): Promise<RunEvaluation & { readonly hasUnanswered: boolean }> {
  const operations = new OperationCounter();
  const checked = await driveCommand(
    runAndCheck(scenario, source(onCrash), [...sinks, operations]),
  );
  const { answered, ended } = operations.finish(checked.run).availability;
  return { ...checked.evaluate(), hasUnanswered: answered < ended };
}

function print(explanation: Explanation, scenario: Scenario): void {
  if (explanation.length === 0) return;
  for (const line of ['', ...formatExplanation(explanation, scenario), '']) printLine(line);
}
