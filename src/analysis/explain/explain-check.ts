/** Explains the verdict of a check, usually by explaining the first event in its evidence. */

import type { Verdict } from '../../history/verdict';
import { type Address, allNodes, nodeName } from '../../host/base/address';
import type { CheckOptions } from '../../scenario/generated/validators';
import type { Expectation } from '../../scenario/model/expectation';
import { traitsOfCheck } from '../../scenario/model/check-traits';
import type { Scenario } from '../../scenario/model/scenario';
import { notApplicable } from '../checks/applicability';
import { RunChecks } from '../checks/run-checks';
import { explainAppEvent } from './apps/explain-apps';
import { DuplicateSiblingsFinder } from './consistency/siblings';
import type { OperationEndEvent } from './consistency/stale-read';
import { ValueOrigins } from './consistency/value-origins';
import { type Evidence, explainEvent, explainWith, firstPass } from './explain-event';
import type { Passes } from './passes';
import { explainReplicas } from './explain-replicas';
import { explainWholeRun } from './explanation';
import {
  explainDetectionTime,
  explainUnjoinedReplica,
  explainViews,
  findFalseSuspicion,
} from './membership/explain-membership';
import { MessageLoadCounter } from './network/message-load';
import { explainHealthyQuorum } from './operations/healthy-quorum';
import { UnansweredOperations } from './operations/unanswered-operations';
import { trackDelays } from './overload/delays';
import { explainSlowRingChange } from './overload/slow-ring-change';
import { NO_EXPLAINER } from './select-explainer';
import { hasStory, tell, type Telling } from './story/story';
import type { Explanation } from './types';
import { findViolationEnd } from './violation-end';
import { LinearizableCheck } from '../checks/store/linearizable';

/** A verdict together with its explanation. */
export interface ExplainedVerdict {
  readonly verdict: Verdict;
  readonly explanation: Explanation;
}

/** Checks that pass despite duplicate siblings. Their explanations report such siblings. */
const ACCEPTS_SIBLINGS = ['acknowledgedWritesSurvive', 'noLostUpdates'];

/**
 * Explains every failed or undecided verdict of the named check. If all passed, returns the first
 * verdict.
 * @param about for membership checks, the node to explain; by default, the first affected node
 * @returns the explained verdicts, or the available check names if no check has this name
 */
export function* explainCheck(
  scenario: Scenario,
  name: string,
  about?: Address,
): Passes<readonly ExplainedVerdict[] | { readonly names: readonly string[] }> {
  const checks = new RunChecks(name === 'availability' ? withAvailability(scenario) : scenario);
  const run = yield { sinks: checks.sinks, isEnough: () => false };
  const { verdicts, expected } = checks.finish(run);
  const common = verdicts.map((verdict) => ({ verdict, expectation: undefined }));
  const isNamed = ({ verdict }: { readonly verdict: Verdict }) => verdict.check === name;
  const named = expected.some(isNamed) ? expected.filter(isNamed) : common.filter(isNamed);
  if (named.length === 0) {
    return { names: [...new Set([...expected, ...common].map(({ verdict }) => verdict.check))] };
  }
  const failing = named.filter(({ verdict }) => verdict.verdict !== 'pass');
  const explained: ExplainedVerdict[] = [];
  for (const { verdict, expectation } of failing.length > 0 ? failing : named.slice(0, 1)) {
    const found = yield* explainVerdict(scenario, verdict, expectation, run.counts.events, about);
    const conflict =
      expectation?.check === 'linearizable' && verdict.verdict === 'fail'
        ? yield* explainConflict(scenario, expectation)
        : [];
    explained.push({ verdict, explanation: [...conflict, ...found] });
  }
  return explained;
}

/** Unanswered operations can be explained even if the scenario sets no limit on them. */
function withAvailability(scenario: Scenario): Scenario {
  const { expect, expectFailure } = scenario;
  if ([...expect, ...expectFailure].some(({ check }) => check === 'availability')) return scenario;
  return { ...scenario, expect: [{ check: 'availability', atLeast: 0 }], expectFailure: [] };
}

/**
 * Explains one verdict. Every failure has an explanation: if nothing more specific applies, it
 * lists the disruptions of the whole run.
 * @param expectation undefined for a check that runs by default
 * @param events total number of events in the run
 */
export function* explainVerdict(
  scenario: Scenario,
  verdict: Verdict,
  expectation: Expectation | undefined,
  events: number,
  about?: Address,
): Passes<Explanation> {
  const { check } = verdict;
  if (verdict.verdict === 'pass' && expectation?.check !== 'availability')
    return ACCEPTS_SIBLINGS.includes(check) ? ((yield* explainSiblings(scenario)) ?? []) : [];
  if (notApplicable(check as Expectation['check'], scenario)) return [];
  const [first, ...others] = new Set(verdict.evidence);
  const last = traitsOfCheck(check)?.cites === 'cause' ? events : undefined;
  const isTold = verdict.verdict === 'fail' && check !== 'appsPass' && hasStory(scenario, check);
  const told = isTold ? yield* tell(scenario, verdict) : undefined;
  const found =
    (yield* explainByCheck(scenario, verdict, expectation, events, about, told)) ??
    (yield* explainEvidence(scenario, first, { cited: others, last, told })) ??
    (verdict.verdict === 'fail' ? yield* explainWholeRun(scenario, events) : []);
  const origins = check === 'readsWereWritten' ? yield* explainOrigins(scenario, first) : [];
  const isUnserved = check === 'healthyQuorumServes' && verdict.verdict === 'fail';
  const health = isUnserved ? yield* explainHealthyQuorum(scenario) : [];
  const slow = check === 'ringChangesFinish' ? yield* explainSlowRingChange(scenario) : [];
  const which = others.length === 1 ? 'event' : 'events';
  const sections = [...health, ...withStory(found, told).toSpliced(1, 0, ...slow), ...origins];
  if (others.length === 0 || about !== undefined || check === 'replicasAgree') return sections;
  const before = `Related ${which}: ${others.join(', ')}. Use `;
  return [...sections, { role: 'detail', lines: [{ before, after: ' for details.' }] }];
}

/** Makes the steps those of the failure's story, so that every report numbers them alike. */
function withStory(explanation: Explanation, told: Telling | undefined): Explanation {
  if (told === undefined || explanation.includes(told.section)) return explanation;
  return explanation.filter(({ role }) => role !== 'steps').toSpliced(1, 0, told.section);
}

/** Explains the first read that returned identical siblings, if there is one. */
export function* explainSiblings(scenario: Scenario): Passes<Explanation | undefined> {
  if (scenario.cluster.store?.clock !== 'vector') return undefined;
  const finder = new DuplicateSiblingsFinder();
  yield { sinks: [finder], isEnough: () => finder.event !== undefined };
  return yield* explainEvidence(scenario, finder.event);
}

/** Explains the checks that cite no event, or whose failure no single event shows. */
function* explainByCheck(
  scenario: Scenario,
  verdict: Verdict,
  expectation: Expectation | undefined,
  events: number,
  about: Address | undefined,
  told: Telling | undefined,
): Passes<Explanation | undefined> {
  if (verdict.check === 'viewsAgree' || verdict.check === 'failedRemoved')
    return yield* explainViews(scenario, verdict, about);
  if (verdict.check === 'replicated')
    return yield* explainUnjoinedReplica(scenario, verdict.evidence[0]);
  switch (expectation?.check) {
    case 'detectionTime':
    case 'disseminationTime':
      return yield* explainDetectionTime(scenario, expectation);
    case 'appsPass': {
      const [first] = verdict.evidence;
      return first === undefined ? undefined : yield* explainAppEvent(scenario, first, true);
    }
    case 'goesQuiet':
      return yield* explainActivity(scenario, verdict);
    case 'eventually': {
      // Any fault of the run may be the one that the cluster did not recover from.
      const [first] = verdict.evidence;
      const last = first && Math.min(events, yield* findViolationEnd(first));
      const found = yield* explainEvidence(scenario, first, { cited: [], last, told });
      const faults = (yield* explainWholeRun(scenario, events)).filter(
        ({ role }) => role === 'faults',
      );
      return found?.filter(({ role }) => role !== 'faults').concat(faults);
    }
    case 'falseSuspicions':
      return yield* explainEvidence(scenario, yield* findFalseSuspicion(scenario));
    case 'availability':
      return yield* explainAvailability(scenario, expectation);
    case 'recovers': {
      const [asked] = verdict.evidence;
      if (asked === undefined) return undefined;
      const { event } = yield* firstPass(scenario, asked, []);
      return yield* explainAvailability(scenario, { atLeast: 1, firstTick: event!.time });
    }
    case 'replicasAgree':
      return yield* explainReplicas(scenario, events);
    case 'messageLoad': {
      const senders = new MessageLoadCounter();
      yield { sinks: [senders], isEnough: () => false };
      return [{ lines: senders.lines() }];
    }
    default:
      return undefined;
  }
}

/** Explains an event, if there is one with this ID. */
export function* explainEvidence(
  scenario: Scenario,
  id: number | undefined,
  evidence?: Evidence,
): Passes<Explanation | undefined> {
  if (id === undefined) return undefined;
  const found = yield* explainEvent(scenario, id, evidence);
  return 'events' in found ? undefined : found;
}

/** Explains the last sign of unfinished work. Any disruption of the run may have caused it. */
function* explainActivity(
  scenario: Scenario,
  { evidence: [id] }: Verdict,
): Passes<Explanation | undefined> {
  if (id === undefined) return undefined;
  const { event: start } = yield* firstPass(scenario, 1, []);
  const ancestry = yield* firstPass(scenario, id, []);
  const why = 'The node did not return to normal after the faults and requests had stopped.';
  const nodes = allNodes(scenario.cluster.nodes).map(nodeName);
  const explainer = { ...NO_EXPLAINER, analyze: () => ({ why, parts: [], marks: [], nodes }) };
  return yield* explainWith(scenario, ancestry.event!, ancestry, explainer, { earlier: [start!] });
}

/** Describes how each replica that served a read obtained the value it returned. */
function* explainOrigins(scenario: Scenario, read: number | undefined): Passes<Explanation> {
  if (read === undefined || scenario.cluster.customStore !== undefined) return [];
  const { event } = yield* firstPass(scenario, read, []);
  if (event === undefined) return [];
  const origins = new ValueOrigins(event as OperationEndEvent, scenario);
  yield { sinks: [origins], isEnough: () => origins.isOver };
  return [{ lines: ['Where each replica got its value:', ...origins.lines] }];
}

function* explainAvailability(
  scenario: Scenario,
  options: CheckOptions['availability'],
): Passes<Explanation> {
  const operations = new UnansweredOperations(scenario, options, yield* trackDelays(scenario));
  operations.finish(yield { sinks: [operations], isEnough: () => false });
  return [
    ...operations.sections(),
    ...((yield* explainEvidence(scenario, operations.example)) ?? []),
  ];
}

/** Returns the timeline of the conflicting operations, or nothing if none conflict. */
function* explainConflict(
  scenario: Scenario,
  options: CheckOptions['linearizable'],
): Passes<Explanation> {
  const check = new LinearizableCheck(scenario, options);
  yield { sinks: [check.recorder], isEnough: () => false };
  const timeline = check.timeline();
  return timeline === undefined ? [] : [{ role: 'conflict', ...timeline }];
}
