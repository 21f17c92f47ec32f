/** Compares the explanation of a failed check with the history of its run. */

import type { ExplainedVerdict } from '../../src/analysis/explain/explain-check';
import { explainCheck } from '../../src/analysis/explain/explain-check';
import { timeOf } from '../../src/analysis/explain/times';
import { runPasses } from '../../src/run/explain-run';
import { runToEnd } from '../../src/run/run-to-end';
import type { SimulationEvent } from '../../src/history/event';
import { History } from '../../src/history/history';
import type { Scenario } from '../../src/scenario/model/scenario';
import { formatExplanation } from '../../src/analysis/explain/format-explanation';
import { type Diagram, sectionOf } from '../../src/analysis/explain/types';

/** The events that a statement about a node's state needs, as the node's latest lifecycle event. */
const STATES: Readonly<Record<string, readonly (string | undefined)[]>> = {
  down: ['crashed', 'stopped', undefined],
  'still starting': ['started', 'resumed'],
  paused: ['paused'],
};
const LIFECYCLE = ['started', 'crashed', 'stopped', 'paused', 'resumed'];
/** The kinds of event that each verb may cite. */
const VERBS: Readonly<Record<string, string>> = {
  crashed: 'crashed',
  'lost power': 'crashed',
  'was paused': 'paused',
  'were paused': 'paused',
  suspected: 'suspected',
  removed: 'removed|left',
};

/** Returns the faults of the explanations of a failed check. It is empty if they are sound. */
export function auditCheck(scenario: Scenario, seed: string, check: string): string[] {
  const all = runPasses({ scenario, seed }, explainCheck(scenario, check));
  const failed = all.filter(({ verdict }) => verdict.verdict === 'fail');
  if (failed.length === 0) return [`${check} did not fail`];
  const history = new History('messages');
  runToEnd(scenario, seed, [history]);
  return failed
    .flatMap((each) => audit(each, history, scenario))
    .map((text) => `${check}: ${text}`);
}

function audit(explained: ExplainedVerdict, history: History, scenario: Scenario): string[] {
  const { verdict, explanation } = explained;
  const lines = formatExplanation(explanation, scenario);
  const diagram = sectionOf(explanation, 'diagram');
  const text = lines.join('\n').replace(/\n +(?=\S)/g, ' ');
  // The load of a whole run has no single event, so its explanation is a table.
  if (verdict.check === 'messageLoad') return text.includes('By type') ? [] : ['no table'];
  if (diagram === undefined) return ['no event is explained'];
  const events = history.where({}).slice(0, diagram.last);
  const headline = sectionOf(explanation, 'headline')!.text;
  const hasReason = /\. \S/.test(headline);
  return [
    ...(hasReason ? [] : [`only the event is described: ${headline}`]),
    ...(/undefined|NaN|\[object/.test(text) ? [`a value is missing: ${text}`] : []),
    ...wrongCitations(text, history, scenario),
    ...wrongStates(text, events),
    ...omissions(diagram, events, text),
  ];
}

/** Finds citations such as `n3 crashed at 10 s (event 14` that the history contradicts. */
function wrongCitations(text: string, history: History, scenario: Scenario): string[] {
  const verbs = Object.keys(VERBS).join('|');
  const cited = new RegExp(
    `(?:(${verbs})(?: n\\d+)? at )?(tick \\d+|[\\d.]+ [mu]?s) \\(event (\\d+)`,
    'g',
  );
  return [...text.matchAll(cited)].flatMap(([citation, verb, time, id]) => {
    const event = history.at(Number(id) - 1);
    const isRight =
      event !== undefined &&
      timeOf(event.time, scenario) === time &&
      (verb === undefined || new RegExp(VERBS[verb]!, 'i').test(event.kind));
    return isRight ? [] : `wrong citation: ${citation}`;
  });
}

/** Finds statements such as `n4 is down` that the history contradicts. */
function wrongStates(text: string, events: readonly SimulationEvent[]): string[] {
  const claims = text.matchAll(/((?:n\d+(?:, | and )?)+) (?:is|are) (down|paused|still starting)/g);
  return [...claims].flatMap(([claim, names, state]) => {
    const isRight = names!.match(/n\d+/g)!.every((name) => {
      const last = events.findLast(({ node, kind }) => node === name && LIFECYCLE.includes(kind));
      return STATES[state!]!.includes(last?.kind);
    });
    return isRight ? [] : `wrong state: ${claim}`;
  });
}

/** Finds the outages and ring changes between the cited events that the explanation leaves out. */
function omissions(diagram: Diagram, events: readonly SimulationEvent[], text: string): string[] {
  const { event, keyEvents, disruptions } = diagram;
  const since = Math.min(...[event, ...keyEvents].map((id) => events[id - 1]!.time));
  const listed = [...disruptions.outages.map(({ start }) => start), ...disruptions.ringChanges];
  const due = events.filter((each) => {
    if (each.time < since) return false;
    if (each.kind === 'ringChanged')
      return events.find((first) => 'epoch' in first && first.epoch === each.epoch) === each;
    return (
      ['crashed', 'stopped', 'paused'].includes(each.kind) && diagram.nodes.includes(each.node!)
    );
  });
  return [
    ...due.flatMap(({ id, kind }) =>
      listed.some((each) => each.id === id) ? [] : `omits event ${id} (${kind})`,
    ),
    ...(due.length > 0 && !text.includes('Disruptions from') ? ['prints no disruptions'] : []),
  ];
}
