/** Explains the rules that each step of a custom store must follow. */

import type { Address } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import { EVENT_LEVELS } from '../../history/history';
import { replay } from '../../run/replay';
import { wholeRun } from '../../run/sources/source';
import type { Task } from '../../run/task';
import { traitsOfCheck } from '../../scenario/model/check-traits';
import type { Scenario } from '../../scenario/model/scenario';
import type { Failure } from '../model/story';
import { type Explanation, headline } from '../model/types';
import { tell } from '../story/story';
import type { JudgedCheck } from '../trace/judge-check';

const VIEW_CHANGES = ['joined', 'returned', 'removed', 'left'] as const;
const CHANGES_PER_NODE = 6;
const KEEP = 'An acknowledged write must stay on a quorum, unless a fault destroys a copy.';

/** By the code of the problem. */
const RULES: Readonly<Record<string, string>> = {
  belowQuorum:
    'A quorum of distinct nodes must store a write before `respond`. If the store counts hints or unapplied writes, show them in `stored()`, or set `skipChecks: [writesReachQuorum]`.',
  dropped: KEEP,
  replaced: KEEP,
  unanswered:
    'Every path must call `respond`. After `timeoutTicks` without a quorum, respond with `unknown`.',
  misplaced:
    'The result of `replicasOf` must follow from the view, whatever the order in which members joined and left.',
};

type Shown = Pick<Failure, 'evidence' | 'last' | 'isExact'>;

export function isStoreRule(check: string, { cluster }: Scenario): boolean {
  const isRule = check === 'writesReachQuorum' || traitsOfCheck(check)?.reads === 'customStore';
  return isRule && cluster.customStore !== undefined;
}

export function* explainStoreRule({ run, verdict, problems }: JudgedCheck): Task<Explanation> {
  const [problem] = problems;
  if (problem === undefined) return [];
  const { code, description, tick } = problem;
  // The rest of the evidence belongs to other problems.
  const cited = verdict.evidence.slice(0, code === 'belowQuorum' ? 1 : 2);
  let shown: Shown = { evidence: cited };
  if (code === 'unanswered') shown = yield* followWait(cited[0]!, tick!);
  else if (code === 'misplaced') shown = yield* followViews(cited);
  const failure = { check: verdict.check, reason: description, ...shown };
  const { section } = yield* tell(run.scenario, failure);
  return [headline(`${description}.`, RULES[code]!), section];
}

/** Adds the timers that an operation's handler set, because one of them should have ended it. */
function* followWait(start: number, deadline: number): Task<Shown> {
  const evidence = [start];
  let handler: number | undefined;
  let last = 0;
  let now = 0;
  const on = ({ id, kind, cause, time }: EventView) => {
    if ((now = time) > deadline) return;
    last = id;
    if (id === start) handler = cause;
    else if (kind === 'timer' && cause === handler) evidence.push(id);
  };
  yield* replay({ sinks: [{ kinds: EVENT_LEVELS.messages, on }], isEnough: () => now > deadline });
  return { evidence, last };
}

/** Adds the earlier changes to the same views, because their order may have decided the placement. */
function* followViews(latest: readonly number[]): Task<Shown> {
  const changes = new Map<Address, number[]>();
  const evidence: number[] = [];
  const on = ({ id, node }: EventView) => {
    const own = [...(changes.get(node) ?? []), id].slice(-CHANGES_PER_NODE);
    changes.set(node, own);
    if (latest.includes(id)) evidence.push(...own);
  };
  yield* replay(wholeRun([{ kinds: VIEW_CHANGES, on }]));
  return { evidence, isExact: true };
}
