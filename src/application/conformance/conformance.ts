/** Builds and checks the conformance cases for a protocol. */

import type { RunRecord } from '../../history/run';
import { Expectations } from '../../analysis/checks/expectations';
import { mergeTicksOf, settleTicksOf } from '../../analysis/measures/settle-time';
import { NOTHING_TO_CHECK, type Verdict } from '../../history/verdict';
import type { CheckOptions } from '../../scenario/generated/validators';
import { largestClockStepOf } from '../../scenario/model/gentle-faults';
import { type AnyProtocol, protocolOf, type Protocols } from '../../membership/protocols';
import type { Expectation } from '../../scenario/model/expectation';
import { hasEffect } from '../../scenario/model/fault-traits';
import type { Scenario } from '../../scenario/model/scenario';
import { timedScenario } from '../../scenario/fluent/timed-scenario';
import type { EventSink } from '../../host/base/events';
import { type ConformanceCase, ms, type ProtocolTiming } from './case';
import { runsOnlyPlugin } from '../../scenario/model/under-test';
import { InputError } from '../../common/input-error';

const NODES = 5;
const MANY_NODES = 30;
/** The fraction of messages dropped in the conformance case that tests message loss. */
const LOSS = 0.1;
/**
 * If a protocol does not declare how long an outage it tolerates, a brief outage lasts its failure
 * detection time divided by this number.
 */
const BLINKS_TO_NOTICE = 30;
/** How long a case keeps running after the deadline for membership views to converge. */
const MARGIN_MS = 1000;

export interface CaseResult {
  readonly result: 'pass' | 'fail' | 'unknown';
  /** The checks that did not pass. */
  readonly unmet: readonly Verdict[];
}

/** Returns why a case does not apply to a protocol, if it does not. */
export function reasonToSkip(
  { nodes = NODES, stepsClocks }: ConformanceCase,
  { maxNodes = Infinity, tolerates }: AnyProtocol,
): string | undefined {
  if (nodes !== 'many' && nodes > maxNodes) return `its ${nodes} nodes exceed \`maxNodes\``;
  return stepsClocks && tolerates?.includes('clock') === false
    ? '`tolerates` omits clock'
    : undefined;
}

/**
 * Builds the scenario that runs a conformance case against a membership protocol.
 * @param protocol the name of a protocol in `protocols`
 */
export function scenarioOfCase(
  conformanceCase: ConformanceCase,
  protocol: string,
  protocols: Protocols,
  seed: string,
): Scenario {
  const { nodes: size = NODES, introducers, later, network, name } = conformanceCase;
  const { maxNodes = Infinity } = protocols.get(protocol)!;
  const nodes = size === 'many' ? Math.min(MANY_NODES, maxNodes) : size;
  const cluster = { nodes, ...(later === undefined ? {} : { later }), ring: 'auto' };
  const membership = { protocol, ...(introducers === undefined ? {} : { introducers }) };
  const common = { ...cluster, membership, name: `${name} of ${protocol}` };
  const shortest = timedScenario({ duration: '1s', ...common }, seed, { protocols });
  if (runsOnlyPlugin(shortest.cluster))
    throw new InputError(
      protocol,
      'declares `ownsNode`, but the conformance suite needs a complete view; use search',
    );
  const { promised, pace } = timingOf(shortest);
  const { last, faults } = conformanceCase;
  const words = {
    ...common,
    duration: ms(last(pace) + pace.settle + MARGIN_MS),
    ...(network === undefined ? {} : { network }),
    faults: faults(pace),
  };
  const scenario = timedScenario(words, seed, { protocols });
  return { ...scenario, ...expected(conformanceCase, promised, scenario) };
}

/** Whether a protocol declares that it tolerates short outages (`patience`) and message loss. */
type OptionalGuarantees = Readonly<Record<NonNullable<ConformanceCase['requires']>, boolean>>;

function timingOf(scenario: Scenario): {
  readonly promised: OptionalGuarantees;
  readonly pace: ProtocolTiming;
} {
  const { membership, nodes } = scenario.cluster;
  const protocol = protocolOf(membership);
  const notice = protocol.noticeTicks(membership, nodes, scenario.tickMicros);
  const patience = protocol.pauseToleranceTicks?.(membership, nodes) ?? 0;
  return {
    promised: { patience: patience > 0, loss: (protocol.lossTolerance ?? 0) >= LOSS },
    pace: {
      notice,
      settle: settleTicksOf(scenario) + mergeTicksOf(scenario),
      blink: patience > 0 ? patience / 2 : notice / BLINKS_TO_NOTICE,
      clockStep: largestClockStepOf(scenario),
      nodes,
    },
  };
}

function expected(
  conformanceCase: ConformanceCase,
  promised: OptionalGuarantees,
  { faults, cluster }: Scenario,
): Pick<Scenario, 'expect' | 'expectFailure'> {
  const { removals, requires, isCalm } = conformanceCase;
  const expect: Expectation[] = [{ check: 'viewsAgree' }];
  // Expect `failedRemoved` only if a node crashes or leaves; otherwise it has nothing to check.
  if (faults.some((step) => hasEffect(step, 'down'))) expect.push({ check: 'failedRemoved' });
  // Random gossip is sometimes late, so each node may be wrong about one member.
  if (isCalm) expect.push({ check: 'falseSuspicions', atMost: cluster.nodes });
  const noRemovals: Expectation = { check: 'noFalseRemovals' };
  if (removals === 'none' && (requires === undefined || promised[requires]))
    expect.push(noRemovals);
  expect.push({ check: 'newerIncarnations' });
  for (const rule of rulesOf(conformanceCase)) expect.push({ check: 'conforms', ...rule });
  return { expect, expectFailure: removals === 'some' ? [noRemovals] : [] };
}

function* rulesOf(conformanceCase: ConformanceCase): Generator<CheckOptions['conforms']> {
  const { unsuspected, returns, refutes, isQuiet, isExtended, removals } = conformanceCase;
  yield { rule: 'selfJoined' };
  yield { rule: 'presentLives' };
  if (unsuspected !== undefined) yield { rule: 'unsuspected', node: unsuspected };
  if (returns !== undefined) yield { rule: 'keptOnReturn', node: returns };
  if (refutes) yield { rule: 'keptOnReturn', node: refutes.node, atMost: refutes.times - 1 };
  if (isQuiet) yield { rule: 'quietTraffic' };
  if (isExtended) yield { rule: 'suspicionsEnd' };
  // A false removal can be refuted by news that outlives its sender.
  if (isExtended && removals === 'none') yield { rule: 'staysRemoved' };
}

/** Observes the events of a conformance case's run, and evaluates the case's checks. */
export class CaseChecker {
  readonly sinks: readonly EventSink[];
  private readonly expectations: Expectations;

  constructor(scenario: Scenario) {
    this.expectations = new Expectations(scenario);
    this.sinks = this.expectations.sinks;
  }

  /** Evaluates the case's checks on the finished run. A rule of `conforms` has its own name. */
  finish(run: RunRecord): CaseResult {
    // A node that restarts quickly need not be removed, which leaves `failedRemoved` nothing to judge.
    const unmet = this.expectations
      .evaluate(run)
      .flatMap(([each, [problem]]) =>
        each.result === 'pass' || problem?.code === NOTHING_TO_CHECK ? [] : each,
      );
    const results = unmet.map(({ result }) => result);
    return {
      result: results.includes('fail') ? 'fail' : (results[0] ?? 'pass'),
      unmet: unmet.map(({ expectation, verdict }) =>
        expectation.check === 'conforms' ? { ...verdict, check: expectation.rule } : verdict,
      ),
    };
  }
}
