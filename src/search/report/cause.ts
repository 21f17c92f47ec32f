/** Summarizes why a scenario fails. */

import { explainJudged } from '../../explain/explain-failure';
import { judgeCheck, type JudgedCheck } from '../../explain/trace/judge-check';
import { formatBrief } from '../../explain/render/brief';
import { formatStory } from '../../explain/render/format-story';
import { crashOf, hasStory, storyOf } from '../../explain/story/story';
import { reportOfCheck } from '../../explain/report-of-check';
import { wrapLine } from '../../analysis/wrap-line';
import type { Application } from '../../application/application';
import { replaying } from '../../explain/explain-run';
import { escapeControlCharacters } from '../../common/input-error';
import { FEW_STEPS } from '../../run/reduce';
import { drive, unlessStopped } from '../../run/drive';
import { simulated } from '../../run/sources/simulated';
import { wholeRun } from '../../run/sources/source';
import { muted, type StopSignal, type Task } from '../../run/task';
import type { SeededScenario } from '../../scenario/model/seeding';
import { CRASH } from '../../run/failure-identity';

const EXPLANATION_LINES = { min: 28, max: 35 };
const FRAMES_MAX = 3;
/** With the usual lines around the longest story, a report has at most 45. */
const STORY_LINES = { min: 12, max: 30, ofPrograms: 36 };

interface CauseOptions {
  /** The check that fails; by default, the run crashes. */
  readonly check?: string;
  /** The lines that the report has beyond the usual ones. */
  readonly linesTaken?: number;
  readonly signal?: StopSignal | undefined;
}

export function causeOf(seeded: SeededScenario, options?: CauseOptions): readonly string[] {
  return drive(findCause(seeded, options));
}

/** Returns no lines if the signal stops it. */
export function* findCause(
  seeded: SeededScenario,
  { check = CRASH, linesTaken = 0, signal }: CauseOptions = {},
): Task<readonly string[]> {
  return (yield* unlessStopped(muted(describeCause(seeded, check, linesTaken)), signal)) ?? [];
}

function* describeCause(
  seeded: SeededScenario,
  check: string,
  linesTaken: number,
): Task<readonly string[]> {
  const room = check === 'appsPass' ? STORY_LINES.ofPrograms : STORY_LINES.max;
  const linesMax = Math.max(STORY_LINES.min, room - linesTaken);
  if (check === CRASH) return yield* exceptionOf(seeded, linesMax);
  const { scenario } = seeded;
  const all = yield* replaying(seeded, judgeCheck(scenario, check));
  const failed = all.find(({ verdict }) => verdict.verdict === 'fail');
  if (!hasStory(scenario, check))
    return all[0] ? yield* explanationOf(seeded, failed ?? all[0], linesTaken) : [];
  return failed ? yield* replaying(seeded, reportOfCheck(failed, linesMax)) : [];
}

function* explanationOf(
  seeded: SeededScenario,
  judged: JudgedCheck,
  linesTaken: number,
): Task<string[]> {
  const { scenario } = seeded;
  // The shrinker has already spent its effort on a scenario that still has many steps.
  const reruns = scenario.faults.length <= FEW_STEPS;
  const { explanation } = yield* replaying(seeded, explainJudged(judged, { reruns }));
  return formatBrief(
    explanation,
    scenario,
    Math.max(EXPLANATION_LINES.min, EXPLANATION_LINES.max - linesTaken),
  );
}

function* exceptionOf(seeded: SeededScenario, linesMax: number): Task<readonly string[]> {
  const { scenario } = seeded;
  const onStart = (application: Application) => application.trackHandlers();
  const played = yield* simulated(seeded, { onStart, survives: () => true })(wholeRun());
  if (!('error' in played)) return [];
  const error = played.error as Error;
  if (hasStory(scenario, CRASH)) {
    const passes = storyOf(scenario, crashOf(error, played.application.trackHandlers().event));
    return formatStory(yield* replaying(seeded, passes, true), scenario, linesMax);
  }
  const frames = (error.cause as Error | undefined)?.stack?.match(/(?<=^ +at ).*/gm) ?? [];
  // Jest would take a line that starts with "at" for the end of the message.
  const calls = frames.slice(0, FRAMES_MAX).map((frame) => `  in ${frame}`);
  return [...wrapLine(`The run crashed: ${error.message}`), ...calls].map(escapeControlCharacters);
}
