/** Explains the verdict of a check, usually by explaining the first event in its evidence. */

import { RunChecks } from '../checks/run-checks';
import type { Verdict } from '../../history/verdict';
import { ViewTracker } from '../checks/membership/view-tracker';
import type { LifecycleEvent, MemberEvent } from '../../history/event';
import { type Address, nodeName } from '../../node/base/address';
import { escapeControlCharacters } from '../../common/input-error';
import { type Expectation, PAIRS_NODES_MAX } from '../../scenario/model/expectation';
import type { Scenario } from '../../scenario/model/scenario';
import type { CheckOptions } from '../../scenario/generated/validators';
import { explainEvent, explainWith, firstPass, type Passes } from './explain-event';
import type { RenderedExplanation } from './types';
import { explainReplicas } from './explain-replicas';
import { detectorTraitsOf } from './membership/detector-traits';
import { conflictLines } from './consistency/linearizability-conflict';
import { ValueOrigins } from './consistency/value-origins';
import { MessageLoadCounter } from './network/message-load';
import type { OperationEndEvent } from './consistency/stale-read';
import { MissingMemberExplainer } from './membership/missing-member';
import { RumorExplainer } from './membership/rumor';
import { UndetectedFailureExplainer } from './membership/undetected-failure';
import { healthyQuorumLines } from './operations/healthy-quorum';
import { UnansweredOperations } from './operations/unanswered-operations';
import { wrapLine } from './format/wrap-line';
import { notApplicable } from '../checks/applicability';

/** A verdict together with its explanation. */
export interface ExplainedVerdict extends RenderedExplanation {
  readonly verdict: Verdict;
}

const NOTHING: RenderedExplanation = { lines: [] };

/**
 * Explains every failed or undecided verdict of the named check. If all passed, returns the first
 * verdict with no explanation.
 * @param about for membership checks, the node to explain; by default, the first affected node
 * @returns the explained verdicts, or the available check names if no check has this name
 */
export function* explainCheck(
  scenario: Scenario,
  name: string,
  about?: Address,
): Passes<readonly ExplainedVerdict[] | { readonly names: readonly string[] }> {
  const checks = new RunChecks(scenario);
  const views = new ViewTracker();
  const pairs = scenario.cluster.nodes > PAIRS_NODES_MAX ? [] : [views];
  const run = yield { sinks: [...checks.sinks, ...pairs], isEnough: () => false };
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
    const isAvailabilityFailure =
      expectation?.check === 'availability' && verdict.verdict !== 'pass';
    const explanation = isAvailabilityFailure
      ? yield* explainAvailability(scenario, expectation)
      : yield* explainVerdict(verdict, scenario, views, run.counts.events, about);
    const conflict =
      expectation?.check === 'linearizable' && verdict.verdict === 'fail'
        ? yield* conflictLines(scenario, expectation)
        : [];
    explained.push({ verdict, ...explanation, lines: [...conflict, ...explanation.lines] });
  }
  return explained;
}

function* explainVerdict(
  verdict: Verdict,
  scenario: Scenario,
  views: ViewTracker,
  events: number,
  about: Address | undefined,
): Passes<RenderedExplanation> {
  const { check } = verdict;
  if (verdict.verdict === 'pass' || notApplicable(check as Expectation['check'], scenario))
    return NOTHING;
  if (check === 'messageLoad') {
    const senders = new MessageLoadCounter();
    yield { sinks: [senders], isEnough: () => false };
    return { lines: senders.lines().flatMap(wrapLine) };
  }
  if (check === 'replicasAgree') {
    const differ = yield* explainReplicas(scenario, events);
    if (differ !== undefined) return differ;
  }
  const failure = about === undefined ? undefined : views.boots.get(about)?.changedBy;
  const [first, ...others] = new Set(failure === undefined ? verdict.evidence : [failure]);
  const missing = check === 'viewsAgree' ? findMissingMember(views, about) : undefined;
  const isMembershipCheck = check === 'failedRemoved' || check === 'viewsAgree';
  const observer = isMembershipCheck ? findStaleObserver(views, first) : undefined;
  const found =
    missing !== undefined
      ? yield* explainMissingMember(scenario, missing, events)
      : first === undefined || observer === undefined
        ? yield* explainEvidence(scenario, first)
        : yield* explainUndetectedFailure(scenario, first, observer, events);
  const isUnserved = check === 'healthyQuorumServes' && verdict.verdict === 'fail';
  const lines = [
    ...(isUnserved ? yield* healthyQuorumLines(scenario) : []),
    ...found.lines,
    ...(check === 'readsWereWritten' ? yield* originLines(scenario, first) : []),
  ];
  if (others.length === 0) return { ...found, lines };
  const which = others.length === 1 ? 'event' : 'events';
  const relatedEvents = `Related ${which}: ${others.join(', ')}. Use --event ID for details.`;
  return { ...found, lines: [...lines, '', ...wrapLine(relatedEvents)] };
}

function* explainEvidence(scenario: Scenario, id: number | undefined): Passes<RenderedExplanation> {
  if (id === undefined) return NOTHING;
  const found = yield* explainEvent(scenario, id);
  return 'lines' in found ? found : NOTHING;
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
  const explanation = yield* explainEvidence(scenario, first?.id);
  const all = operations.lines(scenario).map(escapeControlCharacters).flatMap(wrapLine);
  return { ...explanation, lines: [...explanation.lines, '', ...all] };
}

/**
 * A live member that is missing from an observer's view, and has been since the event with ID
 * `since`.
 */
interface MissingMember {
  readonly observer: Address;
  readonly member: Address;
  readonly since: number;
}

/**
 * Finds the first live member that is missing from some node's view at the end of the run.
 * @param about if given, only this member is considered
 */
function findMissingMember(
  views: ViewTracker,
  about: Address | undefined,
): MissingMember | undefined {
  const up = views.up();
  for (const observer of up) {
    const { view } = views.boots.get(observer)!;
    const member = up.find((node) => !view.has(node) && (about ?? node) === node);
    if (member !== undefined)
      return { observer, member, since: views.missingSince(observer, member) };
  }
  return undefined;
}

/**
 * Explains why a live member is missing from an observer's final view.
 * @param events total number of events in the run, so that the replay runs to the end
 */
function* explainMissingMember(
  scenario: Scenario,
  { observer, member, since }: MissingMember,
  events: number,
): Passes<RenderedExplanation> {
  const ancestry = yield* firstPass(scenario, since, []);
  const event = ancestry.event as LifecycleEvent | MemberEvent;
  const explainer = new MissingMemberExplainer(
    event,
    nodeName(observer),
    nodeName(member),
    detectorTraitsOf(scenario),
  );
  return yield* explainWith(scenario, event, ancestry, explainer, events);
}

/**
 * Finds a node that still has a failed member in its view at the end of the run. `failure` is the
 * ID of the event in which the member went down.
 */
function findStaleObserver(views: ViewTracker, failure: number | undefined): Address | undefined {
  for (const [node, { failedAt, changedBy }] of views.boots) {
    if (failedAt === undefined || changedBy !== failure) continue;
    return views.up().find((one) => views.boots.get(one)!.view.has(node));
  }
  return undefined;
}

/**
 * Explains why a failed node is still in an observer's final view.
 * @param events total number of events in the run, so that the replay runs to the end
 */
function* explainUndetectedFailure(
  scenario: Scenario,
  failure: number,
  observer: Address,
  events: number,
): Passes<RenderedExplanation> {
  const ancestry = yield* firstPass(scenario, failure, []);
  const event = ancestry.event as LifecycleEvent;
  const name = nodeName(observer);
  const undetected = new UndetectedFailureExplainer(event, name, detectorTraitsOf(scenario));
  const explainer = new RumorExplainer(undetected, name, event.node);
  return yield* explainWith(scenario, event, ancestry, explainer, events);
}
