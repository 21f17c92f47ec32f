/** Evaluates a scenario check against a finished or unfinished run. */

import { RunEvaluator } from '../run/run-evaluator';
import type { MatchedCheck } from '../search/assertion';
import { isExplainable, type Verdict } from '../history/verdict';
import { type CheckToExplain, replayPasses } from '../run/explain-run';
import { type Address, parseAddress } from '../host/base/address';
import { type Expectation, samplesWork } from '../scenario/model/expectation';
import type { Passes } from '../analysis/explain/passes';
import { InputError } from '../common/input-error';
import { object } from '../common/validators';
import { type EventSink, mergeSinks } from '../host/base/events';
import { checks } from '../scenario/generated/validators';
import { requireExpectation } from '../scenario/validate/expectation';
import { asRecorded, type ObservedRun } from './observation';
import { parsePercentage, parseRate } from '../common/quantities';
import { ticksOf } from '../scenario/parts/ticks';
import { requireOptions } from '../api/require-options';
import { isInSearch } from '../api/search/watch-assertion';

const FILE_KEYS: Readonly<Record<string, string>> = {
  firstTick: 'from',
  lastTick: 'to',
  kind: 'event',
};

/** Returns the name that scenario files use for a parameter. */
function fileKeyOf(field: string): string {
  return FILE_KEYS[field] ?? field.replace(/Ticks$/, '');
}

/** Converts a node, percentage or rate as a file writes it. Other values stay as they are. */
function parseValue(place: string, value: unknown, tickMicros: number | undefined): unknown {
  if (Array.isArray(value)) return value.map((each) => parseValue(place, each, tickMicros));
  if (typeof value !== 'string') return value;
  if (/\.(except|node|member)$/.test(place)) return parseAddress(value) ?? value;
  if (place === 'availability.atLeast') return parsePercentage(value) ?? value;
  const rate = place === 'messageLoad.atMost' ? parseRate(value) : undefined;
  if (rate === undefined) return value;
  const { count, per } = rate;
  if ('ticks' in per) return count / (per.ticks / 1000);
  if (tickMicros === undefined)
    throw new InputError(place, "the scenario is in ticks, so give a rate such as '5/10 ticks'");
  return count / (per.micros / tickMicros / 1000);
}

/** Returns the check with a matcher's parameters. Throws if they are invalid for the run. */
export function expectationOf(
  check: Expectation['check'],
  parameters: object,
  run: ObservedRun,
): Expectation {
  const { scenario } = run;
  const fields = Object.keys(checks[check]);
  const fieldsByKey = new Map(fields.map((field) => [field, field]));
  for (const field of fields) fieldsByKey.set(fileKeyOf(field), field);
  const { after, ...others } = Object(parameters) as Readonly<Record<string, unknown>>;
  // A file may spell out the only point from which a deadline can be measured.
  if (after === 'lastFault' && fields.includes('withinTicks'))
    return expectationOf(check, others, run);
  requireOptions(parameters, [...fieldsByKey.keys()]);
  const inTicks: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(parameters as Readonly<Record<string, unknown>>)) {
    const field = fieldsByKey.get(key)!;
    if (field in inTicks) throw new TypeError(`give either ${field} or ${fileKeyOf(field)}`);
    const parse = key !== field && field.includes('Tick') ? ticksOf : parseValue;
    inTicks[field] = parse(`${check}.${key}`, value, scenario.tickMicros);
  }
  object(checks[check])(inTicks, check);
  const expectation = { check, ...inTicks } as Expectation;
  // Another seed of a search may have the operation.
  const operations = check === 'outcome' && !isInSearch() ? operationIdsOf(run) : undefined;
  const [warning] = requireExpectation('expect', expectation, scenario, operations);
  if (warning !== undefined) throw new InputError('expect', warning);
  return expectation;
}

function operationIdsOf(run: ObservedRun): Set<string> | undefined {
  const { workload } = run.scenario;
  if ('course' in workload) return undefined;
  return new Set([...workload.operations, ...run.record().plan.operations].map(({ id }) => id));
}

export function evaluateCheck(expectation: Expectation, run: ObservedRun): Verdict & MatchedCheck {
  const scenario = { ...run.scenario, rubric: undefined, expect: [expectation], expectFailure: [] };
  const evaluator = new RunEvaluator(scenario);
  const { sinks } = evaluator;
  const recorded = asRecorded(run);
  const all = mergeSinks(sinks);
  // Nodes report their pending work only if the scenario asks for it.
  if (recorded === undefined && samplesWork(scenario) && !samplesWork(run.scenario))
    replayPasses({ ...run.record(), scenario }, run.now, onePass(sinks));
  else if (all.kinds.every((kind) => run.events.kinds.includes(kind))) run.events.replayInto(all);
  // The check needs events that the history does not keep, so produce them again.
  else if (recorded === undefined) replayPasses(run.record(), run.now, onePass(sinks));
  else recorded.runPasses(onePass(sinks));
  const { expected, unmet } = evaluator.finish(run.record(), run.now);
  return { ...expected![0]!.verdict, expectation, unmet: unmet[0] };
}

function* onePass(sinks: readonly EventSink[]): Passes<void> {
  yield { sinks, isEnough: () => false };
}

/**
 * Evaluates a check and returns a request to explain its result, or undefined if the result cannot
 * be explained.
 * @param about for a membership check, the node that the explanation should focus on
 */
export function findCheckToExplain(
  expectation: Expectation,
  run: ObservedRun,
  about?: Address,
): CheckToExplain | undefined {
  if (!isExplainable(evaluateCheck(expectation, run))) return undefined;
  return { expectation, ...(about === undefined ? {} : { about }) };
}
