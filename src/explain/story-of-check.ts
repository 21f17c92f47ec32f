/** Tells the story of a failed check, under a headline that says what was wrong. */

import { explainVerdict } from './explain-check';
import type { JudgedCheck } from './trace/judge-check';
import { withResults } from '../run/replay';
import type { Task } from '../run/task';
import { PROPERTIES } from './story/ending';
import { storyOf } from './story/story';
import type { Story } from './model/story';
import { sectionOf } from './model/types';

export function* storyOfCheck(judged: JudgedCheck): Task<Story> {
  const { verdict, expectation } = judged;
  const { scenario } = judged.run;
  if (PROPERTIES.includes(verdict.check)) return yield* storyOf(scenario, verdict);
  if (expectation.check === 'assertion') {
    const headline = `The assertion failed (${expectation.source})`;
    return { ...(yield* storyOf(scenario, verdict)), headline };
  }
  // The explainer of a built-in check knows what it expected.
  const { explanation } = yield* withResults(explainVerdict(judged), { omitsIds: true });
  const story = sectionOf(explanation, 'steps')?.story ?? (yield* storyOf(scenario, verdict));
  const why = sectionOf(explanation, 'headline')?.why;
  return why ? { ...story, headline: `${story.headline}. ${why.replace(/\.$/, '')}` } : story;
}
