/** Explains the checks of stabilization, and the operations that fail because a copy is missing. */

import { Stabilizes } from '../../analysis/checks/store/stabilizes';
import { replay } from '../../run/replay';
import { wholeRun } from '../../run/sources/source';
import type { Task } from '../../run/task';
import { isTransparent, noticeTicksOf } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import { firstPass } from '../events/explain-event';
import { type Explanation, headline, sectionOf } from '../model/types';
import type { FindLacking } from '../stabilization/copy-trace';
import { explainMissingCopy } from '../stabilization/missing-copy';
import { tell } from '../story/story';
import type { JudgedCheck } from '../trace/judge-check';

const OWED: FindLacking = (owed, key, now) => owed.lacking(key, now);
const ACKNOWLEDGED: FindLacking = ({ copies }, key) =>
  copies.keys.get(key)!.isWritten ? copies.liveReplicasLacking(key) : [];

/** Explains `stabilizes` or, for a transparent store, `replicated` or `replicasAgree`. */
export function* explainStabilization({ run, verdict, problems }: JudgedCheck): Task<Explanation> {
  const { scenario } = run;
  const [problem] = problems;
  if (problem?.key === undefined) return [];
  const { key, code, description, tick = scenario.durationTicks } = problem;
  if (code === 'diverged') return yield* explainDivergence(scenario, key, description);
  const lacking = verdict.check === 'stabilizes' ? OWED : ACKNOWLEDGED;
  const isShortage = code !== 'neverWritten' && code !== 'strayCopy';
  return (isShortage ? yield* explainMissingCopy(scenario, key, tick, lacking) : undefined) ?? [];
}

function* explainDivergence(scenario: Scenario, key: string, reason: string): Task<Explanation> {
  const check = new Stabilizes(scenario);
  yield* replay(wholeRun([check]));
  const { executions } = check.conflicts.disagreements(0).find((each) => each.key === key)!;
  const last = Math.max(...executions);
  const { section } = yield* tell(scenario, {
    check: 'conflict',
    reason,
    evidence: executions,
    last,
    isExact: true,
  });
  const why =
    'Both executed both writes, so the order of arrival decided which one they kept. Compare versions, and break a tie by the address of the writer.';
  return [headline(`Two replicas disagree: ${reason}.`, why), section];
}

/**
 * If a replica of a transparent store was owed the key of an operation, that explains its result.
 * Until the nodes have had time to notice a failure and send copies, no handler is to blame.
 */
export function* withMissingCopy(
  found: Explanation,
  scenario: Scenario,
  id: number | undefined,
): Task<Explanation> {
  const main = sectionOf(found, 'headline');
  if (!isTransparent(scenario.cluster) || id === undefined || main === undefined) return found;
  const { event } = yield* firstPass(scenario, id, []);
  const key = event && 'key' in event ? event.key : undefined;
  const minTicks = noticeTicksOf(scenario) + scenario.cluster.store!.offerRetryTicks;
  const copy =
    typeof key === 'string' &&
    (yield* explainMissingCopy(scenario, key, event!.time, OWED, minTicks));
  if (!copy) return found;
  const what = main.text.replace(main.why, '').trimEnd();
  const others = found.filter(({ role }) => role !== 'headline' && role !== 'steps');
  return [headline(what, sectionOf(copy, 'headline')!.text), ...copy.slice(1), ...others];
}
