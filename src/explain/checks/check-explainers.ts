/** Maps each check to its explainer. Most explain the first event that the check cites. */

import { type Address, allNodes, nodeName } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { CheckOptions } from '../../scenario/generated/validators';
import type { Expectation } from '../../scenario/model/expectation';
import { traitsOfCheck } from '../../scenario/model/check-traits';
import type { Scenario } from '../../scenario/model/scenario';
import { explainAppEvent } from '../apps/explain-apps';
import { type Evidence, explainEvent, explainWith, firstPass } from '../events/explain-event';
import type { JudgedCheck } from '../trace/judge-check';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import { explainMissingCopy } from '../stabilization/missing-copy';
import { explainReplicas } from './explain-replicas';
import { explainWholeRun } from '../events/explanation';
import {
  explainDetectionTime,
  explainUnjoinedReplica,
  explainViews,
  findFalseAlarm,
} from './explain-membership';
import { describeGentleFaults } from '../format/describe-gentle-faults';
import { isGentle } from '../../scenario/model/gentle-faults';
import { explainLoad } from './explain-load';
import { explainHealthyQuorum } from '../operations/healthy-quorum';
import { explainOverdue } from './overdue-operation';
import { UnansweredOperations } from '../operations/unanswered-operations';
import { explainSlowRingChange } from '../overload/slow-ring-change';
import { NO_EXPLAINER } from '../events/select-explainer';
import type { Telling } from '../story/story';
import { type Explanation, headline } from '../model/types';
import { findViolationEnd } from '../trace/violation-end';
import { LinearizableCheck } from '../../analysis/checks/store/linearizable';
import { wholeRun } from '../../run/sources/source';

type Named<Check> = Extract<Expectation, { readonly check: Check }>;

interface Subject<Expected extends Expectation = Expectation> extends JudgedCheck {
  readonly expectation: Expected;
  readonly scenario: Scenario;
  /** For a membership check, the node to explain. By default, that is the first affected node. */
  readonly about: Address | undefined;
  /** The story of the failure, if it is one of a plug-in. */
  readonly told: Telling | undefined;
}

/** An explainer returns undefined if it has nothing to add to the event that the check cites. */
type CheckExplainer<Expected extends Expectation> = (
  subject: Subject<Expected>,
) => Task<Explanation | undefined>;

const EXPLAINERS: { readonly [Check in Expectation['check']]: CheckExplainer<Named<Check>> } = {
  viewsAgree: ({ scenario, verdict, about }) => explainViews(scenario, verdict, about),
  failedRemoved: ({ scenario, verdict, about }) => explainViews(scenario, verdict, about),
  noFalseRemovals: explainFalseRemoval,
  newerIncarnations: explainReadmission,
  conforms: explainRule,
  detectionTime: ({ scenario, expectation }) => explainDetectionTime(scenario, expectation),
  disseminationTime: ({ scenario, expectation }) => explainDetectionTime(scenario, expectation),
  falseSuspicions: explainFalseSuspicion,
  messageLoad: ({ run, verdict }) => explainLoad(run, verdict.reason),

  oneRingPerEpoch: byEvidence,
  ringChangesFinish: explainRingChange,

  availability: ({ scenario, expectation }) => explainAvailability(scenario, expectation),
  recovers: explainOutage,
  healthyQuorumServes: explainUnserved,
  healthyQuorumStaysFast: byEvidence,
  goesQuiet: explainActivity,
  outcome: byEvidence,

  replicated: ({ scenario, verdict }) => explainUnjoinedReplica(scenario, verdict.evidence[0]),
  replicasAgree: ({ scenario, run }) => explainReplicas(scenario, run.counts.events),
  stabilizes: explainMissingCopy,
  readsWereWritten: byEvidence,
  linearizable: explainConflict,
  acknowledgedWritesSurvive: byEvidence,
  noLostUpdates: byEvidence,
  deletesStayDeleted: byEvidence,
  writesReachQuorum: byEvidence,
  coordinatorsAnswer: byEvidence,
  placementsAgree: byEvidence,
  readsAreMonotone: byEvidence,
  lemmasHold: byEvidence,
  locksAreExclusive: byEvidence,
  tokensNeverFall: byEvidence,
  cacheCoherent: byEvidence,
  versionsNeverFall: byEvidence,
  quorumsMeet: byEvidence,
  quorumsKeepAcknowledged: byEvidence,
  oneVersionPerRequest: explainRetry,
  storageKeepsAcknowledged: byEvidence,
  damageIsNotHidden: byEvidence,

  invariants: byEvidence,
  eventually: explainStuckProperty,
  appsPass: explainApps,
  assertion: byEvidence,
  sometimes: byEvidence,
};

export function* explainByCheck(subject: Subject): Task<Explanation> {
  const explain = EXPLAINERS[subject.expectation.check] as CheckExplainer<Expectation>;
  return (yield* explain(subject)) ?? (yield* byEvidence(subject));
}

/** Explains the first event that a check cites. If it cites none, lists the run's disruptions. */
function* byEvidence(subject: Subject): Task<Explanation> {
  const { scenario, run, verdict, told, problemEvent } = subject;
  const { events } = run.counts;
  const [first, ...cited] = new Set(verdict.evidence);
  const last =
    traitsOfCheck(verdict.check)?.cites === 'cause' ? (problemEvent ?? events) : undefined;
  const isMissed = verdict.check === 'quorumsMeet';
  const found = yield* explainEvidence(scenario, first, {
    cited,
    isMissed,
    last,
    told,
    problem: subject.problems[0],
  });
  if (found === undefined)
    return verdict.verdict === 'fail' ? yield* explainWholeRun(scenario, events) : [];
  // An event before the failure, such as a successful write, does not say what went wrong.
  return last === undefined ? found : withReason(found, verdict);
}

/** Gives the check's own reason, if the headline has no other. */
function withReason(found: Explanation, { reason }: Subject['verdict']): Explanation {
  return found.map((section) =>
    section.role === 'headline' && section.why === ''
      ? headline(section.text, `The check found that ${reason}.`)
      : section,
  );
}

/** That a node adds a member is harmless, unless the reader learns how it had lost it. */
function* explainReadmission(subject: Subject): Task<Explanation> {
  const { scenario, verdict, problems, told } = subject;
  const [id] = verdict.evidence;
  if (id === undefined) return [];
  const removals = new Map<string, number>();
  let cited: number[] = [];
  const on = (event: EventView<'removed' | 'left' | 'joined' | 'returned'>) => {
    const pair = `${event.node} ${event.data.member}`;
    if (event.id === id) cited = [removals.get(pair) ?? []].flat();
    else if (event.kind === 'removed' || event.kind === 'left') removals.set(pair, event.id);
  };
  const sinks = [{ kinds: ['removed', 'left', 'joined', 'returned'] as const, on }];
  yield* replay({ sinks, isEnough: () => cited.length > 0 });
  const found = yield* explainEvidence(scenario, id, { cited, told });
  const rule = 'Only a higher incarnation may bring a member back.';
  return withFinding(found!, `The check found that ${problems[0]!.description}. ${rule}`);
}

/** The event that a rule cites, such as a restart, need not look wrong. A story begins with the reason. */
function* explainRule(subject: Subject): Task<Explanation | undefined> {
  if (subject.told !== undefined) return undefined;
  return withFinding(yield* byEvidence(subject), `The check found that ${subject.verdict.reason}.`);
}

function* explainRetry(subject: Subject): Task<Explanation> {
  const found = yield* byEvidence(subject);
  if (subject.problems[0]?.code !== 'appliedTwice') return found;
  return withFinding(found, 'Its attempts had different versions, so a retry became a new write.');
}

function withFinding(found: Explanation, finding: string): Explanation {
  return found.map((section) =>
    section.role === 'headline'
      ? { ...section, text: `${section.text} ${finding}`, why: `${section.why} ${finding}`.trim() }
      : section,
  );
}

/** Explains an event, if there is one with this ID. */
export function* explainEvidence(
  scenario: Scenario,
  id: number | undefined,
  evidence?: Evidence,
): Task<Explanation | undefined> {
  if (id === undefined) return undefined;
  const found = yield* explainEvent(scenario, id, evidence);
  return 'events' in found ? undefined : found;
}

function* explainFalseSuspicion({ scenario, run }: Subject): Task<Explanation | undefined> {
  return yield* explainEvidence(scenario, yield* findFalseAlarm(run, 'falseSuspicions'));
}

function* explainFalseRemoval(
  subject: Subject<Named<'noFalseRemovals'>>,
): Task<Explanation | undefined> {
  const { scenario, run, expectation, told } = subject;
  if (!expectation.atMost && isGentle(scenario))
    return withFinding(yield* byEvidence(subject), describeGentleFaults(scenario));
  // Without an allowance, the first false removal is the failure.
  if (!expectation.atMost || told !== undefined) return undefined;
  return yield* explainEvidence(
    scenario,
    yield* findFalseAlarm(run, 'falseRemovals', expectation.except),
  );
}

function* explainRingChange(subject: Subject): Task<Explanation> {
  const found = yield* byEvidence(subject);
  return found.toSpliced(1, 0, ...(yield* explainSlowRingChange(subject.scenario)));
}

function* explainAvailability(
  scenario: Scenario,
  options: CheckOptions['availability'],
): Task<Explanation> {
  const operations = new UnansweredOperations(scenario, options);
  const run = yield* replay(wholeRun([operations]));
  operations.finish(run);
  const { example, exampleWaitedUntil: last } = operations;
  const found =
    last === undefined
      ? yield* explainEvidence(scenario, example)
      : yield* explainOverdue(scenario, example!, last, last === run.counts.events);
  return [...operations.sections(), ...(found ?? [])];
}

function* explainOutage({ scenario, verdict }: Subject): Task<Explanation | undefined> {
  const [asked] = verdict.evidence;
  if (asked === undefined) return undefined;
  const { event } = yield* firstPass(scenario, asked, []);
  return yield* explainAvailability(scenario, { atLeast: 1, firstTick: event!.time });
}

function* explainUnserved(subject: Subject): Task<Explanation | undefined> {
  if (subject.verdict.verdict !== 'fail') return undefined;
  return [...(yield* explainHealthyQuorum(subject.scenario)), ...(yield* byEvidence(subject))];
}

/** Explains the last sign of unfinished work. Any disruption of the run may have caused it. */
function* explainActivity({ scenario, verdict }: Subject): Task<Explanation | undefined> {
  const [id] = verdict.evidence;
  if (id === undefined) return undefined;
  const { event: start } = yield* firstPass(scenario, 1, []);
  const ancestry = yield* firstPass(scenario, id, []);
  const why = 'The node did not return to normal after the faults and requests had stopped.';
  const nodes = allNodes(scenario.cluster.nodes).map(nodeName);
  const explainer = { ...NO_EXPLAINER, analyze: () => ({ why, parts: [], marks: [], nodes }) };
  return yield* explainWith(scenario, ancestry.event!, ancestry, explainer, { earlier: [start!] });
}

function* explainConflict(subject: Subject): Task<Explanation> {
  return [...(yield* conflictOf(subject)), ...(yield* byEvidence(subject))];
}

/** Returns the timeline of the conflicting operations, if the check is a failed `linearizable`. */
export function* conflictOf({ run, expectation, verdict }: JudgedCheck): Task<Explanation> {
  if (expectation.check !== 'linearizable' || verdict.verdict !== 'fail') return [];
  const check = new LinearizableCheck(run.scenario, expectation);
  yield* replay(wholeRun([check.recorder]));
  const timeline = check.timeline();
  return timeline ? [{ role: 'conflict', ...timeline }] : [];
}

/** Any fault of the run may be the one that the cluster did not recover from. */
function* explainStuckProperty(subject: Subject): Task<Explanation | undefined> {
  const { scenario, verdict, told } = subject;
  const { events } = subject.run.counts;
  const [first] = verdict.evidence;
  const last = first && Math.min(events, yield* findViolationEnd(first));
  const found = yield* explainEvidence(scenario, first, { cited: [], last, told });
  const faults = (yield* explainWholeRun(scenario, events)).filter(({ role }) => role === 'faults');
  return found?.filter(({ role }) => role !== 'faults').concat(faults);
}

function* explainApps({ scenario, verdict }: Subject): Task<Explanation | undefined> {
  const [first] = verdict.evidence;
  return first === undefined ? undefined : yield* explainAppEvent(scenario, first, true);
}
