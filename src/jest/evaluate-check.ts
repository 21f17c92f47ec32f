/** Evaluates a scenario check against a finished or unfinished run. */

import type { MatchedCheck } from '../search/runs/assertion';
import { isExplainable, type Verdict } from '../history/verdict';
import type { CheckToExplain } from '../explain/explain-run';
import { type Address, parseAddress } from '../host/base/address';
import { type Expectation, samplesWork } from '../scenario/model/expectation';
import { InputError } from '../common/input-error';
import { object } from '../common/validators';
import { type EventName, mergeSinks } from '../host/base/events';
import { checks } from '../scenario/generated/validators';
import { requireExpectation } from '../scenario/validate/expectation';
import { asRecorded } from '../api/view-run';
import type { ObservedRun } from './observation';
import { parsePercentage, parseRate } from '../common/quantities';
import { ticksOf } from '../scenario/values/ticks';
import { requireOptions } from '../api/require-options';
import { isInSearch } from '../api/search/watch-assertion';
import { replayUntil } from '../history/replay-scenario';
import type { RunRecord } from '../history/run';
import { drive } from '../run/drive';
import { runAndCheck } from '../run/run-and-check';
import { recorded } from '../run/sources/recorded';
import { simulated } from '../run/sources/simulated';
import type { Source } from '../run/sources/source';
import type { Scenario } from '../scenario/model/scenario';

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
  requireExpectation('expect', expectation, scenario, operations);
  return expectation;
}

function operationIdsOf(run: ObservedRun): Set<string> | undefined {
  const { workload } = run.scenario;
  if ('course' in workload) return undefined;
  return new Set([...workload.operations, ...run.record().plan.operations].map(({ id }) => id));
}

export function evaluateCheck(expectation: Expectation, run: ObservedRun): Verdict & MatchedCheck {
  const scenario = { ...run.scenario, rubric: undefined, expect: [expectation], expectFailure: [] };
  const checked = drive(runAndCheck(scenario, sourceFor(scenario, run)));
  const { expected, unmet } = checked.evaluate(run.now);
  return { ...expected![0]!.verdict, expectation, unmet: unmet[0] };
}

/** Returns the cheapest source of the events that the checks of `scenario` need. */
function sourceFor(scenario: Scenario, run: ObservedRun): Source {
  const record = run.record();
  const history = asRecorded(run)?.history;
  const rerun = (of: RunRecord) => simulated({ scenario: replayUntil(of, run.now), seed: of.seed });
  // Every history has the looks into a transparent store, although they are no events.
  const isKept = (kind: EventName) => kind === 'looked' || run.events.kinds.includes(kind);
  return function* (pass) {
    const all = mergeSinks(pass.sinks);
    // Nodes report their pending work only if the scenario asks for it.
    if (history === undefined && samplesWork(scenario) && !samplesWork(run.scenario))
      yield* rerun({ ...record, scenario })(pass);
    else if (all.kinds.every(isKept)) run.events.replayInto(all);
    // The check needs events that the run does not keep, so produce them again.
    else yield* (history === undefined ? rerun(record) : recorded(history))(pass);
    return { run: record };
  };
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
