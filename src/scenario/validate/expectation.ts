/** Decides whether a scenario can have a check, be it listed in a file or in code, or a matcher. */

import type { ErrorLocation } from '../../common/field-location';
import { InputError, quoteInput } from '../../common/input-error';
import { suggestName } from '../../common/nearest-word';
import { assumes, CHECK_TRAITS, needsStore } from '../model/check-traits';
import { type Expectation, PAIRS_NODES_MAX } from '../model/expectation';
import type { Scenario } from '../model/scenario';
import { NEEDS_STORE } from './assertions';
import { describeMissingHost } from './hosts';
import { eventKindsOf } from '../model/event-pattern';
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

/**
 * Validates a check that was written in code. The file reader finds the problems with parameters
 * itself, because it reports all of them with their lines.
 * @throws InputError if the check is ruled out, has nothing to test, or names an unknown thing
 */
export function requireExpectation(
  place: ErrorLocation,
  expectation: Expectation,
  scenario: Scenario,
): void {
  requireSupported(place, expectation, scenario);
  const problem = problemOf(expectation, scenario);
  if (problem !== undefined) throw new InputError(place, problem);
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

function problemOf(expectation: Expectation, scenario: Scenario): string | undefined {
  const unknownHost = (addresses: readonly (number | undefined)[]) =>
    addresses
      .map((address) =>
        address === undefined ? undefined : describeMissingHost(address, scenario),
      )
      .find((problem) => problem !== undefined);
  if (needsStore(expectation.check) && scenario.cluster.store === undefined)
    return `${expectation.check} ${NEEDS_STORE}`;
  if (expectation.check === 'availability') {
    const { firstTick = 0, lastTick = Infinity } = expectation;
    return firstTick > lastTick ? 'availability: `from` is after `to`' : undefined;
  }
  if (expectation.check === 'replicated' && (expectation.copies ?? 0) > scenario.cluster.nodes)
    return `replicated: \`copies\` must be at most ${scenario.cluster.nodes}, the number of nodes`;
  if (expectation.check === 'noFalseRemovals') return unknownHost(expectation.except ?? []);
  if (expectation.check === 'sometimes') {
    const { kind, node, member } = expectation;
    const known = eventKindsOf(pluginEventsOf(scenario.cluster));
    if (known.includes(kind)) return unknownHost([node, member]);
    return `unknown event ${quoteInput(kind)}, ${suggestName(kind, known)}`;
  }
  if (expectation.check === 'detectionTime') {
    const hasLimit = (expectation.firstTicks ?? expectation.allTicks) !== undefined;
    return hasLimit ? undefined : 'detectionTime needs `firstTicks` or `allTicks`';
  }
  return undefined;
}
