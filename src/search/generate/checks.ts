/** Selects the checks of a run with generated faults. */

import { answerTicksOf } from '../../analysis/checks/store/coordinators-answer';
import { settleTicksOf } from '../../analysis/measures/settle-time';
import type { FaultKindName } from '../../common/fault-kinds';
import { canonicalJson } from '../../history/canonical-json';
import { type Expectation, PAIRS_NODES_MAX } from '../../scenario/model/expectation';
import {
  AVAILABILITY_CHECKS,
  type GuaranteeOn,
  isAvailabilityCheck,
  isConvergenceCheck,
} from '../../scenario/model/check-traits';
import { type Scenario, withoutSkipped } from '../../scenario/model/scenario';
import { triggersOf } from './cluster/overload';
import { promisesAvailability, type RunShape } from './cluster/run-shape';
import { isGuarantee, isSafe, losesData } from '../plan/fault-tolerance';
import { guaranteedChecks, selectChecks, unconditionalChecks } from '../plan/guaranteed-checks';
import { lastingFaultsOf } from '../plan/lasting-faults';
import { hasBuiltInInvariants, hasPlugins, runsOnlyPlugin } from '../../scenario/model/under-test';

/**
 * Returns the scenario's checks that must hold under faults, with their options, plus the checks
 * that its settings guarantee.
 */
export function checksOf(scenario: Scenario): Expectation[] {
  const goals = scenario.expect.filter(({ check }) => check === 'sometimes');
  const own = scenario.expect.filter((each) => each.check !== 'sometimes');
  const store = storeChecks(scenario);
  if (isSafe(scenario) && hasBuiltInInvariants(scenario.cluster))
    store.push({ check: 'invariants' });
  const implied: Expectation[] =
    scenario.apps === undefined ? [...clusterChecks(scenario), ...store] : [{ check: 'appsPass' }];
  const added = withoutSkipped(implied, scenario).filter(
    (each) => !own.some(({ check }) => check === each.check),
  );
  const checks = [...own, ...added].filter((each) => isGuarantee(each, scenario));
  return [...goals, ...checks.map((each) => withLongerDeadline(each, scenario))];
}

/**
 * Returns the checks of a run whose timeout may have been lowered. A store may look for expired
 * operations at its own pace, so it keeps the time for an answer that the written scenario gives it.
 */
export function checksOfVaried(varied: Scenario, written: Scenario): Expectation[] {
  return checksOf(varied).map((each) =>
    each.check === 'coordinatorsAnswer' && answerTicksOf(varied) < answerTicksOf(written)
      ? { withinTicks: answerTicksOf(written), ...each }
      : each,
  );
}

/**
 * Adds the availability checks. A liveness run loses the checks that need every node to recover,
 * and requires only the ring changes that its healthy nodes can finish.
 */
export function withAvailabilityChecks(
  checks: readonly Expectation[],
  shape: RunShape,
): Expectation[] {
  const kept = checks.flatMap((each): Expectation[] => {
    if (isAvailabilityCheck(each.check)) return [];
    if (shape !== 'liveness' || !isConvergenceCheck(each.check)) return [each];
    return each.check === 'ringChangesFinish' ? [{ ...each, healthyOnly: true }] : [];
  });
  return [...kept, ...AVAILABILITY_CHECKS.map((check) => ({ check }))];
}

/** Returns the names of the scenario's checks that its settings do not guarantee under faults. */
export function skippedChecks(scenario: Scenario): string[] {
  const { expect, expectFailure } = scenario;
  const checked = checksOf(scenario)
    .map(({ check }) => check)
    .filter(
      (check) =>
        !isAvailabilityCheck(check) ||
        scenario.apps !== undefined ||
        promisesAvailability(scenario),
    );
  if (triggersOf(scenario).length > 0) checked.push('recovers');
  const names = new Set([...expect, ...expectFailure].map(({ check }) => check));
  return [...names].filter((check) => !checked.includes(check));
}

/** Returns the written scenario with only the checks that a generated one omits or relaxes, if any. */
export function withOmittedChecks(written: Scenario, generated: Scenario): Scenario | undefined {
  const kept = generated.expect.map((each) => canonicalJson(each));
  const expect = written.expect.filter((each) => !kept.includes(canonicalJson(each)));
  return expect.length + written.expectFailure.length === 0 ? undefined : { ...written, expect };
}

/** Whether a correct cluster can fail a listed check, as written, under generated faults. */
export function isExempt(listed: Expectation, written: Scenario): boolean {
  const hasDeadline = listed.check === 'failedRemoved' && listed.withinTicks !== undefined;
  return hasDeadline || skippedChecks(written).includes(listed.check);
}

/** Returns undefined if the scenario does not say. */
export function isRequiredUnderFaults(listed: Expectation): boolean | undefined {
  return 'underFaults' in listed ? listed.underFaults : undefined;
}

/**
 * Whether runs with generated faults decide a listed check. It may then stay undecided on the
 * scenario as written, which can be too short or lack a crash.
 */
export function isDecidedUnderFaults(
  listed: Expectation,
  written: Scenario,
  named?: readonly FaultKindName[],
): boolean {
  if (listed.check === 'recovers') return triggersOf(written, named).length > 0;
  return !isExempt(listed, written) || isRequiredUnderFaults(listed) === true;
}

function storeChecks(scenario: Scenario): Expectation[] {
  const guaranteed = isSafe(scenario) ? withoutSkipped(guaranteedChecks(scenario), scenario) : [];
  const has = (name: string) => guaranteed.some(({ check }) => check === name);
  // `replicated` requires more than `stabilizes`, and neither holds while nodes cannot talk.
  const isStabilizationIdle = has('replicated') || lastingFaultsOf(scenario).separatesNodes;
  const others = unconditionalChecks(scenario).filter(
    ({ check }) => !has(check) && !(check === 'stabilizes' && isStabilizationIdle),
  );
  return [...guaranteed, ...others];
}

/** Returns the membership and ring checks that the scenario's own faults do not rule out. */
function clusterChecks(scenario: Scenario): Expectation[] {
  const { cluster } = scenario;
  if (runsOnlyPlugin(cluster)) return [];
  const { stopsNodes, separatesNodes } = lastingFaultsOf(scenario);
  const viewsConverge = cluster.nodes < PAIRS_NODES_MAX && !separatesNodes;
  const keepsVotes = !losesData(scenario);
  const hasConsensus = cluster.store !== undefined && cluster.ring.policy === 'operator';
  return selectChecks<GuaranteeOn<'views' | 'ring'>>({
    viewsAgree: viewsConverge,
    failedRemoved: viewsConverge,
    newerIncarnations: cluster.nodes < PAIRS_NODES_MAX && !hasPlugins(cluster),
    oneRingPerEpoch: hasConsensus && keepsVotes,
    ringChangesFinish: hasConsensus && keepsVotes && !stopsNodes && !separatesNodes,
  });
}

/**
 * The deadline of `failedRemoved` counts from each failure, so it is extended by the time during
 * which other faults can delay the detection.
 */
function withLongerDeadline(expectation: Expectation, scenario: Scenario): Expectation {
  if (expectation.check !== 'failedRemoved') return expectation;
  const { withinTicks = settleTicksOf(scenario) } = expectation;
  return { ...expectation, withinTicks: scenario.durationTicks + withinTicks };
}
