/** Explains the verdict of a check, usually by explaining the first event in its evidence. */

import { escapeControlCharacters } from '../../common/input-error';
import type { Verdict } from '../../history/verdict';
import type { Address } from '../../node/base/address';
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
import { type Evidence, explainEvent, firstPass } from './explain-event';
import type { Passes } from './passes';
import { explainReplicas } from './explain-replicas';
import { explainWholeRun } from './explanation';
import { wrapLine } from './format/wrap-line';
import {
  explainDetectionTime,
  explainViews,
  findFalseSuspicion,
} from './membership/explain-membership';
import { MessageLoadCounter } from './network/message-load';
import { healthyQuorumLines } from './operations/healthy-quorum';
import { UnansweredOperations } from './operations/unanswered-operations';
import type { RenderedExplanation } from './types';
import { LinearizableCheck } from '../checks/store/linearizable';
import { formatTimeline } from '../linearizability/format-conflict';

/** A verdict together with its explanation. */
export interface ExplainedVerdict extends RenderedExplanation {
  readonly verdict: Verdict;
}

const NOTHING: RenderedExplanation = { lines: [] };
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
  const checks = new RunChecks(scenario);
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
        ? yield* conflictLines(scenario, expectation)
        : [];
    explained.push({ verdict, ...found, lines: [...conflict, ...found.lines] });
  }
  return explained;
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
): Passes<RenderedExplanation> {
  const { check } = verdict;
  if (verdict.verdict === 'pass')
    return ACCEPTS_SIBLINGS.includes(check)
      ? ((yield* explainSiblings(scenario)) ?? NOTHING)
      : NOTHING;
  if (notApplicable(check as Expectation['check'], scenario)) return NOTHING;
  const [first, ...others] = new Set(verdict.evidence);
  const last = traitsOfCheck(check)?.cites === 'cause' ? events : undefined;
  const found =
    (yield* explainByCheck(scenario, verdict, expectation, events, about)) ??
    (yield* explainEvidence(scenario, first, { cited: others, last })) ??
    (verdict.verdict === 'fail' ? yield* explainWholeRun(scenario, events) : NOTHING);
  const origins = check === 'readsWereWritten' ? yield* originLines(scenario, first) : [];
  const isUnserved = check === 'healthyQuorumServes' && verdict.verdict === 'fail';
  const health = isUnserved ? yield* healthyQuorumLines(scenario) : [];
  const which = others.length === 1 ? 'event' : 'events';
  const related =
    others.length === 0 || about !== undefined || check === 'replicasAgree'
      ? []
      : ['', ...wrapLine(`Related ${which}: ${others.join(', ')}. Use --event ID for details.`)];
  return { ...found, lines: [...health, ...found.lines, ...origins, ...related] };
}

/** Explains the first read that returned identical siblings, if there is one. */
export function* explainSiblings(scenario: Scenario): Passes<RenderedExplanation | undefined> {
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
): Passes<RenderedExplanation | undefined> {
  if (verdict.check === 'viewsAgree' || verdict.check === 'failedRemoved')
    return yield* explainViews(scenario, verdict, about);
  switch (expectation?.check) {
    case 'detectionTime':
    case 'disseminationTime':
      return yield* explainDetectionTime(scenario, expectation);
    case 'appsPass': {
      const [first] = verdict.evidence;
      return first === undefined ? undefined : yield* explainAppEvent(scenario, first, true);
    }
    case 'falseSuspicions':
      return yield* explainEvidence(scenario, yield* findFalseSuspicion());
    case 'availability':
      return yield* explainAvailability(scenario, expectation);
    case 'replicasAgree':
      return yield* explainReplicas(scenario, events);
    case 'messageLoad': {
      const senders = new MessageLoadCounter();
      yield { sinks: [senders], isEnough: () => false };
      return { lines: senders.lines().flatMap(wrapLine) };
    }
    default:
      return undefined;
  }
}

function* explainEvidence(
  scenario: Scenario,
  id: number | undefined,
  evidence?: Evidence,
): Passes<RenderedExplanation | undefined> {
  if (id === undefined) return undefined;
  const found = yield* explainEvent(scenario, id, evidence);
  return 'lines' in found ? found : undefined;
}

/** Describes how each replica that served a read obtained the value it returned. */
function* originLines(scenario: Scenario, read: number | undefined): Passes<readonly string[]> {
  if (read === undefined || scenario.cluster.customStore !== undefined) return [];
  const { event } = yield* firstPass(scenario, read, []);
  if (event === undefined) return [];
  const origins = new ValueOrigins(event as OperationEndEvent, scenario);
  yield { sinks: [origins], isEnough: () => origins.isOver };
  return ['', 'Where each replica got its value:', ...origins.lines().flatMap(wrapLine)];
}

function* explainAvailability(
  scenario: Scenario,
  options: CheckOptions['availability'],
): Passes<RenderedExplanation> {
  const operations = new UnansweredOperations(options);
  yield { sinks: [operations.sink], isEnough: () => false };
  const [first] = operations.first;
  const explanation = (yield* explainEvidence(scenario, first?.id)) ?? NOTHING;
  const all = operations.lines(scenario).map(escapeControlCharacters).flatMap(wrapLine);
  return { ...explanation, lines: [...explanation.lines, '', ...all] };
}

/** Returns the timeline of the conflicting operations and a blank line, or nothing if none conflict. */
function* conflictLines(
  scenario: Scenario,
  options: CheckOptions['linearizable'],
): Passes<readonly string[]> {
  const check = new LinearizableCheck(scenario, options);
  yield { sinks: [check.recorder], isEnough: () => false };
  const timeline = check.timeline();
  return timeline === undefined ? [] : [...formatTimeline(timeline), ''];
}
