/** Builds the evaluator for each check. */

import type { RunRecord } from '../../history/run';
import type { Expectation } from '../../scenario/model/expectation';
import { workloadClientsOf } from '../../scenario/model/machines';
import { type Scenario, startingNodes } from '../../scenario/model/scenario';
import { acknowledgedWritesSurvive, deletesStayDeleted } from './store/stale-reads';
import { overdueAtEndOf } from '../measures/overdue';
import { AvailabilityCheck } from './store/availability';
import { withForgottenRequests } from '../trackers/forgotten-requests';
import { COMMAND_KINDS } from '../../scenario/sections/clients';
import { CacheCoherent } from './store/cache-coherent';
import type { SinkRegistry } from './sink-registry';
import { GoesQuiet } from './store/goes-quiet';
import { HealthyQuorumServes } from './store/healthy-quorum-serves';
import { HealthyQuorumStaysFast } from './store/healthy-quorum-stays-fast';
import { conforms } from './conformance/conforms';
import { LemmasHold } from './consensus/lemmas-hold';
import { LinearizableCheck } from './store/linearizable';
import { LockChecks } from './store/locks';
import { OneVersionPerRequest } from './store/one-version-per-request';
import { ScriptedOutcomes } from './store/outcome';
import { Recovers } from './store/recovers';
import { QuorumsMeet } from './store/quorums-meet';
import { ReadsAreMonotone } from './store/reads-are-monotone';
import { ReadsWereWritten } from './store/reads-were-written';
import { findOldDisagreement, replicasAgree } from './store/replicas-agree';
import { findMissingCopies, replicated } from './store/replicated';
import { type FindLag, ReplicaDeadline } from './store/replica-deadline';
import { Stabilizes } from './store/stabilizes';
import { siblingReads } from './store/sibling-reads';
import { DamageIsNotHidden } from './store/damage-is-not-hidden';
import { StorageKeepsAcknowledged } from './store/storage-keeps-acknowledged';
import type { RawVerdict } from '../../history/verdict';
import { VersionsNeverFall } from './store/versions-never-fall';
import { QuorumsKeepAcknowledged } from './store/quorums-keep-acknowledged';
import { CoordinatorsAnswer } from './store/coordinators-answer';
import { PlacementsAgree } from './store/placements-agree';
import { WritesKeepHolders } from './store/writes-keep-holders';
import { WritesReachQuorum } from './store/writes-reach-quorum';
import { hasWal } from '../../hash-table/storage/storage-options';
import { CorruptRecords } from '../trackers/corrupt-records';
import { PurgeTracker } from '../trackers/purge-tracker';
import { ReplicaTracker } from '../state/replica-tracker';
import { DetectionTracker } from '../measures/detection';
import { detectionTime, disseminationTime } from './membership/detection-time';
import { failedRemoved } from './membership/failed-removed';
import { falseSuspicions } from './membership/false-suspicions';
import { MessageLoadCheck } from './membership/message-load';
import { NewerIncarnations } from './membership/newer-incarnations';
import { noFalseRemovals } from './membership/no-false-removals';
import { OneRingPerEpoch } from './ring/one-ring-per-epoch';
import { healthyScope, RingChangesFinish } from './ring/ring-changes-finish';
import {
  antiEntropyCycleTicks,
  mergeTicksOf,
  ringBackoffTicks,
  settleTicksOf,
} from '../measures/settle-time';
import { LastFault, lastSilentFault, WrittenDeadline } from './last-fault';
import { savedAssertion } from './saved-assertion';
import { Sometimes } from './sometimes';
import { ViewTracker } from './membership/view-tracker';
import { viewsAgree } from './membership/views-agree';
import { notApplicable } from './applicability';
import { AppsPass } from './apps-pass';
import { Invariants } from './invariants';
import { Eventually } from './eventually';

/**
 * Evaluates a check after its event listeners have observed the run. `now` is the tick at which the
 * run ended (exclusive).
 */
export type CheckEvaluator = (run: RunRecord, now: number) => RawVerdict;

type Factory<Check> = (
  sinks: SinkRegistry,
  scenario: Scenario,
  expectation: Extract<Expectation, { readonly check: Check }>,
) => CheckEvaluator;

/** Registers the event listeners that a check needs, and returns the function that evaluates it. */
export function createEvaluator(
  expectation: Expectation,
  scenario: Scenario,
  sinks: SinkRegistry,
): CheckEvaluator {
  const skipped = notApplicable(expectation.check, scenario);
  if (skipped !== undefined) return () => skipped;
  const evaluate = (FACTORIES[expectation.check] as Factory<string>)(sinks, scenario, expectation);
  const { storage } = scenario.cluster;
  if (!hasWal(storage) || storage.checksum || !TRUST_VERSIONS.includes(expectation.check))
    return evaluate;
  const corrupt = sinks.of(CorruptRecords);
  return (run, now) => corrupt.qualify(evaluate(run, now));
}

/** The checks that take a node with the version of a write to have its value. */
const TRUST_VERSIONS: readonly Expectation['check'][] = [
  'replicated',
  'quorumsMeet',
  'quorumsKeepAcknowledged',
  'storageKeepsAcknowledged',
];

const FACTORIES: { readonly [Check in Expectation['check']]: Factory<Check> } = {
  viewsAgree: (sinks, scenario, { withinTicks }) => {
    const views = viewsOf(sinks, scenario);
    const deadlineIn = writtenDeadline(sinks, withinTicks);
    return (run, now) => {
      const ticks = settleTicksOf(scenario) + Math.max(0, lastSilentFault(run) - views.lastChange);
      return viewsAgree(views, now, ticks, mergeTicksOf(scenario), deadlineIn(run));
    };
  },
  failedRemoved: (sinks, scenario, { withinTicks = settleTicksOf(scenario) }) => {
    const views = viewsOf(sinks, scenario);
    return (_run, now) => failedRemoved(views, now, withinTicks, scenario.tickMicros);
  },
  noFalseRemovals: (sinks, scenario, options) => {
    const views = viewsOf(sinks, scenario);
    return () => noFalseRemovals(views, options, scenario.tickMicros);
  },
  newerIncarnations: (sinks) => verdictOf(sinks.add(new NewerIncarnations())),
  conforms: (sinks, scenario, options) =>
    conforms(sinks, scenario, viewsOf(sinks, scenario), options),
  oneRingPerEpoch: (sinks, { tickMicros }) => verdictOf(sinks.add(new OneRingPerEpoch(tickMicros))),
  ringChangesFinish: (sinks, scenario, { withinTicks, healthyOnly }) => {
    const allowed = settleTicksOf(scenario) + ringBackoffTicks(scenario) + mergeTicksOf(scenario);
    const changes = sinks.of(RingChangesFinish, startingNodes(scenario.cluster), allowed);
    const deadlineIn = writtenDeadline(sinks, withinTicks);
    const health = healthyOnly === true ? sinks.health(scenario) : undefined;
    return (run, now) =>
      changes.verdict(run, now, deadlineIn(run), health && healthyScope(health, run));
  },
  healthyQuorumServes: (sinks, scenario) =>
    verdictOf(sinks.add(new HealthyQuorumServes(scenario, sinks.health(scenario)))),
  healthyQuorumStaysFast: (sinks, scenario) =>
    verdictOf(sinks.add(new HealthyQuorumStaysFast(scenario, sinks.health(scenario)))),
  replicated: replicasConverge(replicated, findMissingCopies),
  stabilizes: (sinks, scenario) => verdictOf(sinks.add(new Stabilizes(scenario))),
  acknowledgedWritesSurvive: freshReads,
  noLostUpdates: freshReads,
  deletesStayDeleted: freshReads,
  readsWereWritten: (sinks, { tickMicros }) =>
    verdictOf(sinks.add(new ReadsWereWritten(tickMicros))),
  writesReachQuorum: (sinks, scenario) => {
    const { cluster, tickMicros } = scenario;
    const check = cluster.customStore
      ? sinks.add(new WritesKeepHolders(scenario))
      : sinks.add(new WritesReachQuorum(cluster.store?.writeQuorum ?? 0, tickMicros));
    return verdictOf(check);
  },
  coordinatorsAnswer: (sinks, scenario, { withinTicks }) =>
    verdictOf(sinks.add(new CoordinatorsAnswer(scenario, withinTicks))),
  placementsAgree: (sinks, scenario) => verdictOf(sinks.add(new PlacementsAgree(scenario))),
  replicasAgree: replicasConverge(replicasAgree, findOldDisagreement),
  goesQuiet: (sinks, scenario, { withinTicks }) =>
    verdictOf(sinks.add(new GoesQuiet(scenario, sinks.health(scenario), withinTicks))),
  readsAreMonotone: (sinks, { tickMicros }) =>
    verdictOf(sinks.add(new ReadsAreMonotone(sinks.purgeTracker(), tickMicros))),
  linearizable: (sinks, scenario, options) => {
    const check = new LinearizableCheck(scenario, options);
    sinks.add(check.recorder);
    return verdictOf(check);
  },
  lemmasHold: (sinks, scenario) => {
    const lemmas = sinks.add(new LemmasHold(scenario));
    if (scenario.cluster.store?.atomic === true) sinks.add(lemmas.purge);
    if (lemmas.corrections !== undefined) sinks.add(lemmas.corrections);
    return verdictOf(lemmas);
  },
  locksAreExclusive: (sinks, scenario) => {
    const locks = sinks.add(new LockChecks(scenario));
    return () => locks.exclusionVerdict();
  },
  tokensNeverFall: (sinks, scenario) => {
    const locks = sinks.add(new LockChecks(scenario));
    return () => locks.tokenVerdict();
  },
  cacheCoherent: (sinks, scenario) => {
    // Commands such as EXPIRE rule out a cache, and uncached reads must be linearizable.
    const mix = workloadClientsOf(scenario)?.mix;
    if (COMMAND_KINDS.some((kind) => (mix?.[kind] ?? 0) > 0)) {
      const evaluate = FACTORIES.linearizable(sinks, scenario, { check: 'linearizable' });
      return (run, now) => ({ ...evaluate(run, now), check: 'cacheCoherent' });
    }
    const check = new CacheCoherent(scenario);
    sinks.add(withForgottenRequests(check, scenario));
    return verdictOf(check);
  },
  versionsNeverFall: (sinks, { tickMicros }) =>
    verdictOf(sinks.add(new VersionsNeverFall(tickMicros))),
  quorumsMeet: (sinks, { tickMicros }) =>
    verdictOf(sinks.add(new QuorumsMeet(sinks.purgeTracker(), tickMicros))),
  quorumsKeepAcknowledged: (sinks, scenario) => {
    const { cluster, tickMicros } = scenario;
    const { readQuorum = 0, graceTicks = Infinity } = cluster.store ?? {};
    const copies = ReplicaTracker.of(scenario);
    const purges = new PurgeTracker(graceTicks);
    return verdictOf(
      sinks.add(
        new QuorumsKeepAcknowledged(
          readQuorum,
          copies,
          purges,
          tickMicros,
          cluster.store?.startsSmall,
          cluster.store?.quorum === 'sloppy' || cluster.ring.policy === 'auto',
        ),
      ),
    );
  },
  oneVersionPerRequest: (sinks, { cluster }) =>
    verdictOf(sinks.of(OneVersionPerRequest, cluster.store?.quorum === 'sloppy')),
  storageKeepsAcknowledged: (sinks, { tickMicros }) =>
    verdictOf(sinks.add(new StorageKeepsAcknowledged(tickMicros))),
  damageIsNotHidden: (sinks, { cluster, tickMicros }) => {
    const copies = sinks.replicaTracker(cluster.store?.replicas ?? 0);
    return verdictOf(sinks.add(new DamageIsNotHidden(copies, tickMicros)));
  },
  recovers: (sinks, scenario, { withinTicks }) => {
    const check = sinks.add(new Recovers(scenario));
    return (run, now) => check.verdict(run, now, withinTicks);
  },
  availability: (sinks, { tickMicros }, options) => {
    const check = sinks.add(new AvailabilityCheck(options, tickMicros));
    return (run, now) => check.verdict(now, overdueAtEndOf(run, now), run.plan.operations);
  },
  messageLoad: (sinks, { tickMicros }, { atMost }) => {
    const load = sinks.of(MessageLoadCheck);
    return (_run, now) => load.verdict(now, atMost, tickMicros);
  },
  detectionTime: (sinks, scenario, options) => {
    const detection = sinks.of(DetectionTracker, settleTicksOf(scenario));
    return (_run, now) => detectionTime(detection, now, options, scenario.tickMicros);
  },
  disseminationTime: (sinks, scenario, { atMostTicks }) => {
    const detection = sinks.of(DetectionTracker, settleTicksOf(scenario));
    return (_run, now) => disseminationTime(detection, now, atMostTicks, scenario.tickMicros);
  },
  falseSuspicions: (sinks, scenario, { atMost }) => {
    const detection = sinks.of(DetectionTracker, settleTicksOf(scenario));
    return () => falseSuspicions(detection, atMost);
  },
  outcome: (sinks, _, options) => {
    const outcomes = sinks.of(ScriptedOutcomes);
    return (run) => outcomes.verdict(run, options);
  },
  invariants: (sinks, scenario) => verdictOf(sinks.add(new Invariants(scenario))),
  eventually: (sinks, scenario) => verdictOf(sinks.add(new Eventually(scenario))),
  appsPass: (sinks, scenario) => {
    const apps = sinks.add(new AppsPass(scenario));
    return (_run, now) => apps.verdict(now);
  },
  assertion: (_sinks, _, saved) => (run) => savedAssertion(saved, run),
  sometimes: (sinks, _, options) => verdictOf(sinks.add(new Sometimes(options))),
};

function replicasConverge(
  judge: typeof replicated,
  findLag: FindLag,
): Factory<'replicated'> & Factory<'replicasAgree'> {
  return (sinks, scenario, options: { copies?: number; withinTicks?: number }) => {
    const { cluster, tickMicros } = scenario;
    const { copies: required, withinTicks } = options;
    const count = cluster.store?.replicas ?? 0;
    const ownTracker = () => ReplicaTracker.of(scenario, count, required);
    if (withinTicks === undefined) {
      const copies = required === undefined ? sinks.replicaTracker(count) : sinks.add(ownTracker());
      const ticks = settleTicksOf(scenario) + antiEntropyCycleTicks(scenario);
      return (_run, now) => judge(copies, now, { ticks, mergeTicks: mergeTicksOf(scenario) });
    }
    const copies = ownTracker();
    const deadline = sinks.add(new ReplicaDeadline(copies, findLag, withinTicks, tickMicros));
    const faults = sinks.of(LastFault);
    return (run, now) => {
      const lastFault = faults.timeIn(run);
      return judge(copies, now, {
        ticks: withinTicks,
        lastFault,
        missed: deadline.missed(lastFault, now),
      });
    };
  };
}

function viewsOf(sinks: SinkRegistry, scenario: Scenario): ViewTracker {
  return sinks.of(ViewTracker, settleTicksOf(scenario), scenario.cluster.recorded !== undefined);
}

function writtenDeadline(
  sinks: SinkRegistry,
  withinTicks: number | undefined,
): (run: RunRecord) => WrittenDeadline | undefined {
  if (withinTicks === undefined) return () => undefined;
  const lastFault = sinks.of(LastFault);
  return (run) => new WrittenDeadline(lastFault.timeIn(run), withinTicks, run.scenario.tickMicros);
}

function verdictOf(check: { readonly verdict: CheckEvaluator }): CheckEvaluator {
  return (run, now) => check.verdict(run, now);
}

function freshReads(
  sinks: SinkRegistry,
  scenario: Scenario,
  { check }: { readonly check: Parameters<typeof siblingReads>[0] },
): CheckEvaluator {
  if (check === 'noLostUpdates' || scenario.cluster.store?.clock === 'vector') {
    const siblings = sinks.siblingTracker(scenario);
    return () => siblingReads(check, siblings, scenario.tickMicros);
  }
  const reads = sinks.staleReadDetector(scenario);
  return () =>
    ({ acknowledgedWritesSurvive, deletesStayDeleted })[check](reads, scenario.tickMicros);
}
