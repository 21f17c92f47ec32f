/** Reports a failed check of the user's code by its table or its story, under a headline that says what was wrong. */

import { explainVerdict } from './explain-check';
import type { JudgedCheck } from './trace/judge-check';
import { withResults } from '../run/replay';
import type { Task } from '../run/task';
import { PROPERTIES } from './story/ending';
import { storyOf } from './story/story';
import { sectionOf } from './model/types';
import { formatBrief } from './render/brief';
import { formatStory } from './render/format-story';
import { explainByTable } from './table/explain-by-table';

export function* reportOfCheck(judged: JudgedCheck, linesMax: number): Task<string[]> {
  const { verdict, expectation } = judged;
  const { scenario } = judged.run;
  if (PROPERTIES.includes(verdict.check))
    return formatStory(yield* storyOf(scenario, verdict), scenario, linesMax);
  if (expectation.check === 'assertion') {
    const headline = `The assertion failed (${expectation.source})`;
    return formatStory({ ...(yield* storyOf(scenario, verdict)), headline }, scenario, linesMax);
  }
  // The explainer of a built-in check knows what it expected.
  const explanation =
    (yield* explainByTable(judged)) ??
    (yield* withResults(explainVerdict(judged), { omitsIds: true })).explanation;
  if (sectionOf(explanation, 'table')) return formatBrief(explanation, scenario, linesMax);
  const story = sectionOf(explanation, 'steps')?.story ?? (yield* storyOf(scenario, verdict));
  const why = sectionOf(explanation, 'headline')?.why;
  const headline = why ? `${story.headline}. ${why.replace(/\.$/, '')}` : story.headline;
  return formatStory({ ...story, headline }, scenario, linesMax);
}
