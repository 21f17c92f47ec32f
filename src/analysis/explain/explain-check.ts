/** Explains the verdict of a check, usually by explaining the first event in its evidence. */

import { RunChecks } from '../checks/run-checks';
import type { Verdict } from '../../history/verdict';
import { Views } from '../checks/views';
import type { LifeEvent, MemberEvent } from '../../history/event';
import { type Address, nodeName } from '../../node/address';
import { onOneLine } from '../../scenario/input-error';
import { PAIRS_NODES_MAX } from '../../scenario/expectation';
import type { Scenario } from '../../scenario/scenario';
import type { CheckOptions } from '../../scenario/shapes';
import { explainEvent, explainWith, firstPass, type Passes } from './explain-event';
import type { Told } from './explained';
import { explainReplicas } from './explain-replicas';
import { newsWordsOf } from './news-words';
import { Origins } from './origins';
import { Senders } from './senders';
import type { Ended } from './stale-read';
import { StaysAway } from './stays-away';
import { StillInView } from './still-in-view';
import { Unanswered } from './unanswered';
import { wrapped } from './wrapped';

/** A verdict together with its explanation. */
export interface ExplainedVerdict extends Told {
  readonly verdict: Verdict;
}

const NOTHING: Told = { lines: [] };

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
  const views = new Views();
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
    const isOfAnswers = expectation?.check === 'availability' && verdict.verdict !== 'pass';
    const told = isOfAnswers
      ? yield* unanswered(scenario, expectation)
      : yield* toldOf(verdict, scenario, views, run.counts.events, about);
    explained.push({ verdict, ...told });
  }
  return explained;
}

function* toldOf(
  verdict: Verdict,
  scenario: Scenario,
  views: Views,
  events: number,
  about: Address | undefined,
): Passes<Told> {
  const { check } = verdict;
  if (verdict.verdict === 'pass') return NOTHING;
  if (check === 'messageLoad') {
    const senders = new Senders();
    yield { sinks: [senders], isEnough: () => false };
    return { lines: senders.lines().flatMap(wrapped) };
  }
  if (check === 'replicasAgree') {
    const differ = yield* explainReplicas(scenario, events);
    if (differ !== undefined) return differ;
  }
  const failure = about === undefined ? undefined : views.lives.get(about)?.changedBy;
  const [first, ...others] = new Set(failure === undefined ? verdict.evidence : [failure]);
  const away = check === 'viewsAgree' ? firstAway(views, about) : undefined;
  const isOfViews = check === 'failedRemoved' || check === 'viewsAgree';
  const observer = isOfViews ? observerOf(views, first) : undefined;
  const found =
    away !== undefined
      ? yield* staysAway(scenario, away, events)
      : first === undefined || observer === undefined
        ? yield* eventTold(scenario, first)
        : yield* stillInView(scenario, first, observer, events);
  const lines = [
    ...found.lines,
    ...(check === 'readsWereWritten' ? yield* originLines(scenario, first) : []),
  ];
  if (others.length === 0) return { ...found, lines };
  const which = others.length === 1 ? 'event' : 'events';
  const said = `Related ${which}: ${others.join(', ')}. Use --event ID for details.`;
  return { ...found, lines: [...lines, '', ...wrapped(said)] };
}

function* eventTold(scenario: Scenario, id: number | undefined): Passes<Told> {
  if (id === undefined) return NOTHING;
  const found = yield* explainEvent(scenario, id);
  return 'lines' in found ? found : NOTHING;
}

/** Describes how each replica that served a read obtained the value it returned. */
function* originLines(scenario: Scenario, read: number | undefined): Passes<readonly string[]> {
  if (read === undefined) return [];
  const { event } = yield* firstPass(scenario, read, []);
  if (event === undefined) return [];
  const origins = new Origins(event as Ended, scenario);
  yield { sinks: [origins], isEnough: () => origins.isOver };
  return ['', 'Where each replica got its value:', ...origins.lines().flatMap(wrapped)];
}

function* unanswered(scenario: Scenario, options: CheckOptions['availability']): Passes<Told> {
  const operations = new Unanswered(options);
  yield { sinks: [operations.sink], isEnough: () => false };
  const [first] = operations.first;
  const told = yield* eventTold(scenario, first?.id);
  const all = operations.lines(scenario).map(onOneLine).flatMap(wrapped);
  return { ...told, lines: [...told.lines, '', ...all] };
}

/** A live member that is missing from an observer's view. `since` is an event id. */
interface Away {
  readonly observer: Address;
  readonly member: Address;
  readonly since: number;
}

/**
 * Finds the first live member that is missing from some node's view at the end of the run.
 * @param about if given, only this member is considered
 */
function firstAway(views: Views, about: Address | undefined): Away | undefined {
  const up = views.up();
  for (const observer of up) {
    const { view } = views.lives.get(observer)!;
    const member = up.find((node) => !view.has(node) && (about ?? node) === node);
    if (member !== undefined)
      return { observer, member, since: views.apartSince(observer, member) };
  }
  return undefined;
}

/** @param events total number of events in the run, so that the pass runs to the end */
function* staysAway(
  scenario: Scenario,
  { observer, member, since }: Away,
  events: number,
): Passes<Told> {
  const ancestry = yield* firstPass(scenario, since, []);
  const event = ancestry.event as LifeEvent | MemberEvent;
  const explainer = new StaysAway(event, nodeName(observer), nodeName(member));
  return yield* explainWith(scenario, event, ancestry, explainer, events);
}

/**
 * Finds the first node whose final view still contains the node that went down in event `failure`.
 */
function observerOf(views: Views, failure: number | undefined): Address | undefined {
  for (const [node, { failedAt, changedBy }] of views.lives) {
    if (failedAt === undefined || changedBy !== failure) continue;
    return views.up().find((one) => views.lives.get(one)!.view.has(node));
  }
  return undefined;
}

/** @param events total number of events in the run, so that the pass runs to the end */
function* stillInView(
  scenario: Scenario,
  failure: number,
  observer: Address,
  events: number,
): Passes<Told> {
  const ancestry = yield* firstPass(scenario, failure, []);
  const explainer = new StillInView(
    ancestry.event as LifeEvent,
    nodeName(observer),
    newsWordsOf(scenario),
  );
  return yield* explainWith(scenario, ancestry.event!, ancestry, explainer, events);
}
