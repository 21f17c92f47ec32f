/** Compares the explanation of a failed check with the history of its run. */

import type { ExplainedVerdict } from '../../src/explain/explain-check';
import { explainCheck } from '../../src/explain/explain-failure';
import { timeOf } from '../../src/explain/format/times';
import { runPasses } from '../../src/explain/explain-run';
import { runToEnd } from '../../src/run/run-to-end';
import type { SimulationEvent } from '../../src/history/event';
import { History } from '../../src/history/history';
import type { Scenario } from '../../src/scenario/model/scenario';
import { formatBrief, SCREEN_LINES } from '../../src/explain/render/brief';
import { formatExplanation, formatLine } from '../../src/explain/render/format-explanation';
import {
  type AnySection,
  type Diagram,
  type Explanation,
  type Line,
  listsOf,
  sectionOf,
} from '../../src/explain/model/types';
import { stepOf } from '../../src/analysis/state/fault-steps';
import { unwrap } from './explained-runs';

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

/** What is left of a screen beside a command's title and verdict. */
const BRIEF_LINES = SCREEN_LINES - 9;
const COLUMNS = 80;
/** A point in time. It is not the end of an interval, which may follow the interval's effect. */
const MOMENT = /\b(?:[Aa]t|since|from) (?:tick (\d+)|([\d.]+) ([mu]?s)\b)/g;
const MICROSECONDS: Readonly<Record<string, number>> = { s: 1e6, ms: 1e3, us: 1 };

/** Returns the faults of the explanations of a failed check. It is empty if they are sound. */
export function auditCheck(scenario: Scenario, seed: string, check: string): string[] {
  const all = runPasses({ scenario, seed }, explainCheck(scenario, check));
  const failed = all.filter(({ verdict }) => verdict.verdict === 'fail');
  if (failed.length === 0) return [`${check} did not fail`];
  return failed
    .flatMap((each) => {
      const { faults, history } = audit(each, scenario, seed);
      return [...faults, ...gaps(each, history, scenario)];
    })
    .map((text) => `${check}: ${text}`);
}

/** Explains and audits the first failure of a check. `claims` is what it says about its reruns. */
export function auditFailure(scenario: Scenario, seed: string, check: string) {
  const explained = runPasses({ scenario, seed }, explainCheck(scenario, check))[0]!;
  const claims = listsOf(explained.explanation, 'needs', 'costs')
    .flatMap(({ lines }) => lines.map((line) => formatLine(line, scenario)))
    .join('\n');
  return { ...audit(explained, scenario, seed), cause: explained.cause!, claims };
}

/**
 * Finds what is false or badly laid out in an explanation. `named` has the IDs of the steps that it
 * gives as the reason, by their names or by their events.
 */
function audit({ explanation }: ExplainedVerdict, scenario: Scenario, seed: string) {
  const history = new History('messages');
  const { plan } = runToEnd(scenario, seed, [history]);
  const lines = formatExplanation(explanation, scenario);
  const text = unwrap(lines);
  const last = sectionOf(explanation, 'diagram')?.last;
  const reasons = sentencesOf(explanation.filter(isReason), scenario).join(' ');
  const named = [
    ...Array.from(reasons.matchAll(/step "(.*?)"/g), ([, id]) => id!),
    ...Array.from(reasons.matchAll(/\bevent (\d+)/g)).flatMap(([, id]) => {
      const event = history.at(Number(id) - 1);
      return (event && stepOf(event, plan)?.id) ?? [];
    }),
  ];
  const faults = [
    ...(/undefined|NaN|\[object/.test(text) ? ['a value is missing'] : []),
    ...wrongCitations(text, history, scenario),
    ...(last === undefined ? [] : wrongStates(text, history.where({}).slice(0, last))),
    ...lateCauses(explanation, history, scenario),
    ...lines.flatMap((line) => (line.length > COLUMNS ? `too wide: ${line}` : [])),
    ...overflow(explanation, scenario),
    ...sentencesOf(explanation, scenario).flatMap((sentence, i, all) =>
      all.indexOf(sentence) < i ? `said twice: ${sentence}` : [],
    ),
  ];
  return { faults, named, history, lines };
}

function isReason({ role }: AnySection): boolean {
  return role === 'headline' || role === 'cause' || role === 'origin';
}

function sentencesOf(explanation: Explanation, scenario: Scenario): string[] {
  return explanation
    .flatMap((section) => {
      if (section.role === 'headline') return section.text;
      return 'lines' in section ? section.lines.map((line) => formatLine(line, scenario)) : [];
    })
    .flatMap((line) => line.trim().split(/(?<=\.) (?=\S)/))
    .filter((sentence) => /[^.]\.$/.test(sentence));
}

/** Finds what an explanation should say and does not. */
function gaps({ verdict, explanation }: ExplainedVerdict, history: History, scenario: Scenario) {
  const text = unwrap(formatExplanation(explanation, scenario));
  const diagram = sectionOf(explanation, 'diagram');
  // The load of a whole run has no single event, so its explanation is a table.
  if (verdict.check === 'messageLoad') return text.includes('By type') ? [] : ['no table'];
  // The table of a plug-in's failure has a property test of its own.
  if (sectionOf(explanation, 'table') !== undefined) return [];
  if (diagram === undefined) return ['no event is explained'];
  const headline = sectionOf(explanation, 'headline')!.text;
  return [
    ...(/\. \S/.test(headline) ? [] : [`only the event is described: ${headline}`]),
    ...omissions(diagram, history.where({}).slice(0, diagram.last), text),
  ];
}

/** Finds out whether one screen lacks the cause, the advice, what happened or the main reason. */
function overflow(explanation: Explanation, scenario: Scenario): string[] {
  const brief = formatBrief(explanation, scenario, BRIEF_LINES);
  const squeeze = (text: string) => text.replace(/\s/g, '');
  const headline = explanation.filter(({ role }) => role === 'headline').slice(0, 1);
  const due = [
    ...sentencesOf(listsOf(explanation, 'needs', 'cure'), scenario),
    ...sentencesOf(headline, scenario).slice(0, 2),
  ];
  return [
    ...(brief.length > BRIEF_LINES ? [`the default explanation has ${brief.length} lines`] : []),
    ...brief.flatMap((line) => (line.length > COLUMNS ? `too wide: ${line}` : [])),
    ...due.flatMap((each) =>
      squeeze(brief.join('')).includes(squeeze(each)) ? [] : `cuts: ${each}`,
    ),
  ];
}

/** Finds the reasons that are later than what they explain. */
function lateCauses(explanation: Explanation, history: History, scenario: Scenario): string[] {
  const latestIn = (text: string) =>
    Math.max(
      ...Array.from(text.matchAll(MOMENT), ([, tick, count, unit]) =>
        tick === undefined
          ? Math.round((Number(count) * MICROSECONDS[unit!]!) / scenario.tickMicros!)
          : Number(tick),
      ),
    );
  const late = sentencesOf(explanation, scenario)
    .flatMap((sentence) => sentence.split('; '))
    .filter((clause) => {
      const [effect, ...causes] = clause.split('because').map(latestIn);
      return effect! >= 0 && causes.some((cause) => cause > effect!);
    });
  const why = sectionOf(explanation, 'headline')?.why ?? '';
  // A failure such as a missing replica lasts from its event to the last one that is covered.
  const last = sectionOf(explanation, 'diagram')?.last;
  const isOver = last === undefined || history.at(last) === undefined;
  if (latestIn(why) > (isOver ? scenario.durationTicks : history.at(last - 1)!.time))
    late.push(why);
  return late.map((text) => `a cause follows its effect: ${text}`);
}

/** Finds citations such as `n3 crashed at 10 s (event 14` that the history contradicts. */
function wrongCitations(text: string, history: History, scenario: Scenario): string[] {
  const verbs = Object.keys(VERBS).join('|');
  const time = 'tick \\d+|[\\d.]+ [mu]?s';
  const cited = new RegExp(
    `(?:(?:(${verbs})(?: n\\d+)? at )?(${time}) +\\(?)?\\bevent +(\\d+)`,
    'g',
  );
  return [...text.matchAll(cited)].flatMap(([citation, verb, at, id]) => {
    const event = history.at(Number(id) - 1);
    const isRight =
      event !== undefined &&
      (at === undefined || timeOf(event.time, scenario) === at) &&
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
  // The list drops each sentence that the explanation has already stated, and so can become empty.
  const isStated = (line: Line) => typeof line === 'string' && text.includes(line);
  const { lines } = disruptions;
  const isPrinted =
    text.includes('Disruptions from') || (lines.length > 0 && lines.every(isStated));
  return [
    ...due.flatMap(({ id, kind }) =>
      listed.some((each) => each.id === id) ? [] : `omits event ${id} (${kind})`,
    ),
    ...(due.length > 0 && !isPrinted ? ['prints no disruptions'] : []),
  ];
}
