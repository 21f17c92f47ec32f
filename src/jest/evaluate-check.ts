/** Evaluates a scenario check against a finished or unfinished run. */

import { Expectations } from '../analysis/checks/expectations';
import { isExplainable, type Verdict } from '../history/verdict';
import { type CheckToExplain, replayPasses } from '../experiment/explain-run';
import { type Address, nodeName } from '../node/base/address';
import type { Expectation } from '../scenario/model/expectation';
import type { Passes } from '../analysis/explain/passes';
import { object } from '../common/validators';
import { mapDefined, omitUndefined } from '../common/omit-undefined';
import { type EventSink, RENAMED_EVENTS } from '../node/base/events';
import { checks } from '../scenario/generated/validators';
import { requireExpectation } from '../scenario/validate/expectation';
import { asRecorded, type ObservedRun, requireOptions } from './observation';
import { ticksOf } from '../scenario/parts/ticks';
import { pluginEventsOf } from '../scenario/model/cluster-plugins';

/** Returns the name that scenario files use for a time parameter. Other names stay as they are. */
function fileKeyOf(field: string): string {
  return field === 'firstTick' ? 'from' : field === 'lastTick' ? 'to' : field.replace(/Ticks$/, '');
}

/** Returns the check with a matcher's parameters. Throws if they are invalid for the run. */
export function expectationOf(
  check: Expectation['check'],
  parameters: object,
  { scenario, events }: ObservedRun,
): Expectation {
  const fields = Object.keys(checks[check]);
  const fieldsByKey = new Map(fields.map((field) => [field, field]));
  for (const field of fields) fieldsByKey.set(fileKeyOf(field), field);
  requireOptions(parameters, [...fieldsByKey.keys()]);
  const inTicks: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(parameters as Readonly<Record<string, unknown>>)) {
    const field = fieldsByKey.get(key)!;
    if (field in inTicks) throw new TypeError(`give either ${field} or ${fileKeyOf(field)}`);
    inTicks[field] = key === field ? value : ticksOf(`${check}.${key}`, value, scenario.tickMicros);
  }
  object(checks[check])(inTicks, check);
  const expectation = { check, ...inTicks } as Expectation;
  requireExpectation(check, expectation, scenario);
  // The name of a plug-in's event is not an event kind.
  if (
    expectation.check === 'sometimes' &&
    !pluginEventsOf(scenario.cluster).includes(expectation.kind)
  ) {
    const { kind, member, key } = expectation;
    const pattern = omitUndefined({ member: mapDefined(member, nodeName), key });
    events.resolvePattern(pattern, [RENAMED_EVENTS[kind] ?? kind]);
  }
  return expectation;
}

export function evaluateCheck(expectation: Expectation, run: ObservedRun): Verdict {
  const scenario = { ...run.scenario, expect: [expectation], expectFailure: [] };
  const expectations = new Expectations(scenario);
  const { sinks } = expectations;
  const recorded = asRecorded(run);
  if (sinks.every(({ kinds }) => kinds.every((kind) => run.events.kinds.includes(kind))))
    for (const sink of sinks) run.events.replayInto(sink);
  // The check needs events that the history does not keep, so produce them again.
  else if (recorded === undefined) replayPasses(run.record(), run.now, onePass(sinks));
  else recorded.runPasses(onePass(sinks));
  return expectations.finish(run.record(), run.now)[0]!.verdict;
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
