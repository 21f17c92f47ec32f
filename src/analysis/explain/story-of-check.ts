/** Tells the story of a failed check, under a headline that says what was wrong. */

import type { Scenario } from '../../scenario/model/scenario';
import { RunChecks } from '../checks/run-checks';
import { explainVerdict } from './explain-check';
import type { Passes } from './passes';
import { PROPERTIES } from './story/ending';
import { storyOf } from './story/story';
import type { Story } from './story/types';
import { sectionOf } from './types';

/** Returns undefined unless a check of that name fails. */
export function* storyOfCheck(scenario: Scenario, check: string): Passes<Story | undefined> {
  const checks = new RunChecks(scenario);
  const run = yield { sinks: checks.sinks, isEnough: () => false };
  const { verdicts, expected } = checks.finish(run);
  const all = [...expected, ...verdicts.map((verdict) => ({ verdict, expectation: undefined }))];
  const failed = all.find(({ verdict }) => verdict.check === check && verdict.verdict === 'fail');
  if (failed === undefined) return undefined;
  const { verdict, expectation } = failed;
  if (PROPERTIES.includes(check)) return yield* storyOf(scenario, verdict);
  if (expectation?.check === 'assertion') {
    const headline = `The assertion failed (${expectation.source})`;
    return { ...(yield* storyOf(scenario, verdict)), headline };
  }
  // The explainer of a built-in check knows what it expected.
  const passes = explainVerdict(scenario, verdict, expectation, run.counts.events);
  let pass = passes.next();
  while (pass.done !== true) pass = passes.next({ ...(yield pass.value), omitsIds: true });
  const story = sectionOf(pass.value, 'steps')?.story ?? (yield* storyOf(scenario, verdict));
  const why = sectionOf(pass.value, 'headline')?.why;
  return why ? { ...story, headline: `${story.headline}. ${why.replace(/\.$/, '')}` } : story;
}
