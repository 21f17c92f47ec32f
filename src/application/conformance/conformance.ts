/** Builds and checks the conformance cases for a protocol. */

import type { RunRecord } from '../../history/run';
import { Expectations } from '../../analysis/checks/expectations';
import { mergeTicksOf, settleTicksOf } from '../../analysis/measures/settle-time';
import type { RawVerdict, Verdict } from '../../history/verdict';
import { ViewTracker } from '../../analysis/checks/membership/view-tracker';
import { newsTicksOf } from '../../analysis/state/restart-races';
import { largestClockStepOf } from '../../scenario/model/gentle-faults';
import { QuietTraffic } from './quiet-traffic';
import { KeptOnReturn, SuspicionsEnd } from './recovery-checks';
import { type AnyProtocol, protocolOf, type Protocols } from '../../membership/protocols';
import type { Expectation } from '../../scenario/model/expectation';
import { hasEffect } from '../../scenario/model/fault-traits';
import type { Scenario } from '../../scenario/model/scenario';
import { timedScenario } from '../../scenario/fluent/timed-scenario';
import type { EventSink } from '../../host/base/events';
import { type ConformanceCase, ms, type ProtocolTiming } from './case';
import { NewerIncarnations } from '../../analysis/checks/membership/newer-incarnations';
import {
  checkRestartsKnown,
  checkSelfJoined,
  StaysRemoved,
  Unsuspected,
} from './incarnation-checks';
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
/** How to fix a protocol that fails one of the suite's own checks. */
const FIXES: Readonly<Record<string, string>> = {
  selfJoined: "In start(), call host.record({ kind: 'joined', member: host.self, incarnation })",
  newerIncarnations: 'Remember removed members, and readmit one only with a higher incarnation',
  presentLives: 'Raise the incarnation in each boot, and pass a higher one to host.updateView',
  unsuspected: "Notify the peers in onLeave(), so that they pass 'left' to host.updateView",
  keptOnReturn: 'Let a new boot or a refutation override all that peers knew about the node',
  staysRemoved: 'Remember a removed member for as long as gossip about it may circulate',
  suspicionsEnd: "Pass 'alive' to host.updateView when a suspected member answers",
  quietTraffic: 'Look for a timer, a loop or a list that each failure or rejoin adds to',
};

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
  const notice = protocol.noticeTicks(membership, nodes);
  const patience = protocol.patienceTicks?.(membership, nodes) ?? 0;
  return {
    promised: { patience: patience > 0, loss: (protocol.lossStood ?? 0) >= LOSS },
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
  { removals, requires, isCalm }: ConformanceCase,
  promised: OptionalGuarantees,
  { faults, cluster }: Scenario,
): Pick<Scenario, 'expect' | 'expectFailure'> {
  // Expect `failedRemoved` only if a node crashes or leaves; otherwise it has nothing to check.
  const isLeft = faults.some((step) => hasEffect(step, 'down'));
  const removed: readonly Expectation[] = isLeft ? [{ check: 'failedRemoved' }] : [];
  // Random gossip is sometimes late, so each node may be wrong about one member.
  const calm: Expectation[] = isCalm ? [{ check: 'falseSuspicions', atMost: cluster.nodes }] : [];
  const always: readonly Expectation[] = [{ check: 'viewsAgree' }, ...removed, ...calm];
  const noRemovals: Expectation = { check: 'noFalseRemovals' };
  const isNone = removals === 'none' && (requires === undefined || promised[requires]);
  return {
    expect: isNone ? [...always, noRemovals] : always,
    expectFailure: removals === 'some' ? [noRemovals] : [],
  };
}

/** Observes the events of a conformance case's run, and evaluates the case's checks. */
export class CaseChecker {
  readonly sinks: readonly EventSink[];
  private readonly expectations: Expectations;
  private readonly views = new ViewTracker();
  private readonly checks: (EventSink & { verdict(): RawVerdict })[] = [new NewerIncarnations()];

  constructor(
    { unsuspected, returns, refutes, quiet, isExtended, removals }: ConformanceCase,
    scenario: Scenario,
  ) {
    const { checks } = this;
    const { durationTicks, tickMicros } = scenario;
    const { pace } = timingOf(scenario);
    if (unsuspected !== undefined) checks.push(new Unsuspected(unsuspected));
    const newsTicks = newsTicksOf(settleTicksOf(scenario));
    if (returns !== undefined) checks.push(new KeptOnReturn(returns, newsTicks, 0, tickMicros));
    // One success is enough, so the time need not cover the slowest news.
    if (refutes !== undefined)
      checks.push(new KeptOnReturn(refutes.node, newsTicks / 2, refutes.times - 1, tickMicros));
    if (quiet !== undefined) checks.push(new QuietTraffic(quiet(pace), pace.settle));
    if (isExtended) checks.push(new SuspicionsEnd(durationTicks - pace.settle, tickMicros));
    // A false removal can be refuted by news that outlives its sender.
    if (isExtended && removals === 'none') checks.push(new StaysRemoved());
    this.expectations = new Expectations(scenario);
    this.sinks = [...this.expectations.sinks, this.views, ...checks];
  }

  /** Evaluates the case's checks on the finished run. */
  finish(run: RunRecord): CaseResult {
    // A node that restarts quickly need not be removed, which leaves `failedRemoved` nothing to judge.
    const expected = this.expectations
      .finish(run)
      .filter(
        ({ result, verdict }) =>
          !(verdict.check === 'failedRemoved' && result === 'unknown' && verdict.examined === 0),
      );
    const failing = [
      checkSelfJoined(this.views),
      checkRestartsKnown(this.views),
      ...this.checks.map((check) => check.verdict()),
    ].filter(({ verdict }) => verdict === 'fail');
    const results = [...expected.map(({ result }) => result), ...failing.map((v) => v.verdict)];
    const unmet = expected.flatMap(({ result, verdict }) => (result === 'pass' ? [] : [verdict]));
    return {
      result: results.includes('fail') ? 'fail' : (results.find((r) => r !== 'pass') ?? 'pass'),
      unmet: [
        ...unmet,
        ...failing.map(({ problems: _, ...each }) => ({
          ...each,
          reason: `${each.reason}. ${FIXES[each.check]!}`,
        })),
      ],
    };
  }
}
