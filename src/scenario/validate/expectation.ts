/** Decides whether a scenario can have a check, be it listed in a file or in code, or a matcher. */

import type { ErrorLocation } from '../../common/field-location';
import { InputError, quoteInput } from '../../common/input-error';
import { suggestName } from '../../common/nearest-word';
import type { Address } from '../../host/base/address';
import { RENAMED_EVENTS } from '../../host/base/events';
import { eventFieldsOf } from '../model/event-fields';
import { assumes, CHECK_TRAITS, needsStore } from '../model/check-traits';
import { type Expectation, PAIRS_NODES_MAX } from '../model/expectation';
import type { Scenario } from '../model/scenario';
import { NEEDS_STORE } from './assertions';
import { describeMissingHost } from './hosts';
import { eventKindsOf, type EventPattern } from '../model/event-pattern';
import { pluginEventsOf } from '../model/cluster-plugins';

const CHECKS_WITHOUT_CLUSTER = ['appsPass', 'sometimes', 'assertion'];

/** @throws InputError if the cluster's settings rule out a check that the scenario lists */
export function requireSupportedChecks(scenario: Scenario): void {
  for (const list of ['expect', 'expectFailure'] as const)
    for (const each of scenario[list]) requireSupported(list, each, scenario);
  if (scenario.expectFailure.some(({ check }) => check === 'sometimes')) {
    const problem = '`sometimes` cannot fail in a single run: list it under `expect`';
    throw new InputError('expectFailure', problem);
  }
}

/** What a check's parameters can refer to. A file reader knows it before the scenario is complete. */
interface CheckContext {
  readonly nodes: number;
  readonly storeEvents?: readonly string[] | undefined;
  /** The IDs of the scripted operations; undefined if there may be others. */
  readonly operations?: ReadonlySet<string> | undefined;
  describeMissingHost(address: Address): string | undefined;
  hintOf(name: string, names: readonly string[]): string;
}

interface ParameterProblem {
  /** The parameter as a file names it; empty if the problem is with the whole check. */
  readonly path: readonly (string | number)[];
  readonly text: string;
}

/**
 * Validates a check that was written in code.
 * @throws InputError if the check is ruled out, has nothing to test, or names an unknown thing
 */
export function requireExpectation(
  place: ErrorLocation,
  expectation: Expectation,
  scenario: Scenario,
  operations?: CheckContext['operations'],
): void {
  const { check } = expectation;
  const { cluster } = scenario;
  requireSupported(place, expectation, scenario);
  if (needsStore(check) && cluster.store === undefined)
    throw new InputError(place, `${check} ${NEEDS_STORE}`);
  const [problem] = parameterProblems(expectation, {
    nodes: cluster.nodes,
    storeEvents: pluginEventsOf(cluster),
    operations,
    describeMissingHost: (address) => describeMissingHost(address, scenario),
    hintOf: (name, names) => `, ${suggestName(name, names)}`,
  });
  if (problem === undefined) return;
  const { path, text } = problem;
  throw new InputError(place, path.length === 0 ? text : `${check}.${path[0]!}: ${text}`);
}

function requireSupported(
  place: ErrorLocation,
  { check }: Expectation,
  { cluster }: Scenario,
): void {
  const conflict = conflictOf(check, cluster);
  if (conflict !== undefined) throw new InputError(place, `${check} ${conflict}`);
}

function conflictOf(
  check: Expectation['check'],
  { nodes, store, recorded }: Scenario['cluster'],
): string | undefined {
  const { reads } = CHECK_TRAITS[check];
  if (nodes === 0 && !CHECKS_WITHOUT_CLUSTER.includes(check)) return 'needs a `cluster`';
  if (reads === 'views' && nodes > PAIRS_NODES_MAX)
    return `tracks every node's view and supports at most ${PAIRS_NODES_MAX} nodes; use detectionTime, disseminationTime, falseSuspicions or messageLoad instead`;
  // A recording presents its clients' atomic changes as plain writes.
  const seesPlainWrites = store?.atomic !== true || (recorded !== undefined && reads === 'clients');
  if (assumes(check, 'plainWrites') && !seesPlainWrites)
    return 'cannot be combined with `replication.atomic`, which the production preset turns on; use linearizable, which is stricter';
  if (assumes(check, 'singleValue') && store?.clock === 'vector')
    return 'assumes one value per key, so it cannot be combined with `clock: vector`; use acknowledgedWritesSurvive instead';
  return undefined;
}

/** Finds the problems of parameters that have the right type. A value of NaN has been reported. */
export function* parameterProblems(
  expectation: Expectation,
  context: CheckContext,
): Generator<ParameterProblem> {
  const { nodes, operations } = context;
  if (expectation.check === 'availability') {
    const { firstTick = 0, lastTick = Infinity } = expectation;
    if (firstTick > lastTick) yield { path: ['to'], text: '`from` is after `to`' };
  } else if (expectation.check === 'replicated') {
    if ((expectation.copies ?? 0) > nodes)
      yield { path: ['copies'], text: `must be at most ${nodes}, the number of nodes` };
  } else if (expectation.check === 'noFalseRemovals') {
    for (const [i, node] of (expectation.except ?? []).entries())
      yield* hostProblems(['except', i], node, context);
  } else if (expectation.check === 'conforms') {
    const { rule, node, atMost } = expectation;
    if ((rule === 'unsuspected' || rule === 'keptOnReturn') !== (node !== undefined))
      yield {
        path: [],
        text: 'conforms needs `node` for unsuspected and keptOnReturn, and for no other rule',
      };
    if (atMost !== undefined && rule !== 'keptOnReturn')
      yield { path: ['atMost'], text: 'applies only to the rule keptOnReturn; remove it' };
    yield* hostProblems(['node'], node, context);
  } else if (expectation.check === 'detectionTime') {
    if ((expectation.firstTicks ?? expectation.allTicks) === undefined)
      yield { path: [], text: 'detectionTime needs `first` or `all`' };
  } else if (expectation.check === 'outcome' && operations?.has(expectation.operation) === false) {
    const id = expectation.operation;
    const text = `no operation has the id ${quoteInput(id)}${context.hintOf(id, [...operations])}`;
    yield { path: ['operation'], text };
  } else if (expectation.check === 'sometimes') yield* patternProblems(expectation, context);
}

function* patternProblems(
  pattern: EventPattern,
  context: CheckContext,
): Generator<ParameterProblem> {
  const { kind } = pattern;
  const known = eventKindsOf(context.storeEvents);
  if (!known.includes(kind)) {
    const text = `unknown event ${quoteInput(kind)}${context.hintOf(kind, known)}`;
    yield { path: ['event'], text };
  }
  for (const name of ['node', 'member'] as const)
    yield* hostProblems([name], pattern[name], context);
  const fields = eventFieldsOf(RENAMED_EVENTS[kind] ?? kind);
  // A pattern also sees the fields of a message, and those of a plug-in's event.
  if ('type' in fields || 'fields' in fields || context.storeEvents?.includes(kind)) return;
  for (const name of ['member', 'key'] as const) {
    const text = `${kind} events have no field "${name}", so none can match; remove it`;
    if (pattern[name] !== undefined && !(name in fields)) yield { path: [name], text };
  }
}

function hostProblems(
  path: ParameterProblem['path'],
  address: Address | undefined,
  context: CheckContext,
): ParameterProblem[] {
  if (address === undefined || Number.isNaN(address)) return [];
  const text = context.describeMissingHost(address);
  return text === undefined ? [] : [{ path, text }];
}
