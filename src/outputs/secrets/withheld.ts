/** Removes from stored results the text that a program could have copied a secret into. */

import { EventLogWriter } from '../../history/event-log';
import type { RunResults } from '../../history/saved-run';
import type { Verdict } from '../../history/verdict';
import type { SeededScenario } from '../../scenario/model/seeding';
import type { FailureGroup, SearchResults } from '../../search/results/outcomes';
import { withholdGoal, withholdSite } from '../../search/results/withheld-names';

const WITHHELD = 'the reason was not saved, because it may quote a secret';

/** Returns the results and the event log of a saved run. A replay computes what they lack. */
export function withholdRun(
  { verdicts, expected, events }: RunResults,
  { scenario, seed }: SeededScenario,
): { results: RunResults; log: string } {
  const withhold = (verdict: Verdict) => ({
    ...verdict,
    // A program may compute the name of an assertion.
    ...(verdict.sometimes && { sometimes: [] }),
    reason: WITHHELD,
  });
  const { level } = events;
  let log = '';
  const writer = new EventLogWriter(
    { scenario: scenario.name, seed, level },
    0,
    (line) => (log += `${line}\n`),
  );
  writer.leftOut = events.kept + events.leftOut;
  writer.finish();
  const results = {
    verdicts: verdicts.map(withhold),
    expected: expected.map((each) => ({ ...each, verdict: withhold(each.verdict) })),
    events: { level, kept: 0, leftOut: writer.leftOut },
  };
  return { results, log };
}

export function withholdSearch(found: SearchResults): SearchResults {
  const withhold = (group: FailureGroup) => ({
    ...withholdSite(group),
    // A thrown string is its own site.
    ...(group.code === 'thrown' && { site: undefined }),
    reason: WITHHELD,
  });
  return {
    ...found,
    failures: found.failures.map(withhold),
    undecided: found.undecided.map(withhold),
    broken: found.broken.map(withhold),
    goals: found.goals.map(withholdGoal),
    reads: found.reads?.map(({ property, constants }) => ({
      property,
      constants: constants?.map(({ path, value }) => ({
        path,
        value: value.startsWith('"') ? 'a string' : value,
      })),
    })),
  };
}
