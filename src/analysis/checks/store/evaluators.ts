/** Builds the evaluator for each store check. */

import type { RunRecord } from '../../../history/run';
import type { Expectation } from '../../../scenario/model/expectation';
import type { Scenario } from '../../../scenario/model/scenario';
import type { EventSink } from '../../../node/base/events';
import { acknowledgedWritesSurvive, deletesStayDeleted } from './stale-reads';
import { AvailabilityCheck } from './availability';
import { CacheCoherent } from './cache-coherent';
import type { SinkRegistry } from '../sink-registry';
import { HealthyQuorumServes } from './healthy-quorum-serves';
import { LemmasHold } from '../consensus/lemmas-hold';
import { LinearizableCheck } from './linearizable';
import { LockChecks } from './locks';
import { OneVersionPerRequest } from './one-version-per-request';
import { ScriptedOutcomes } from './outcome';
import { QuorumsMeet } from './quorums-meet';
import { ReadsAreMonotone } from './reads-are-monotone';
import { ReadsWereWritten } from './reads-were-written';
import { replicasAgree } from './replicas-agree';
import { replicated } from './replicated';
import { siblingReads } from './sibling-reads';
import { StorageKeepsAcknowledged } from './storage-keeps-acknowledged';
import type { RawVerdict } from '../../../history/verdict';
import { VersionsNeverFall } from './versions-never-fall';

/**
 * Evaluates a check after its event listeners have observed the run. `now` is the tick at which the
 * run ended (exclusive).
 */
export type CheckEvaluator = (run: RunRecord, now: number) => RawVerdict;

type MembershipCheckName =
  | 'viewsAgree'
  | 'failedRemoved'
  | 'noFalseRemovals'
  | 'oneRingPerEpoch'
  | 'ringChangesFinish'
  | 'messageLoad'
  | 'detectionTime'
  | 'disseminationTime'
  | 'falseSuspicions'
  | 'invariants'
  | 'appsPass'
  | 'sometimes';

export type StoreExpectation = Exclude<Expectation, { readonly check: MembershipCheckName }>;

/** How long the cluster may take to restore missing replicas. */
interface SettleTimes {
  readonly settleTicks: number;
  /** Extra ticks allowed for membership views to merge if a live node was removed by mistake. */
  readonly mergeTicks: number;
}

/**
 * The checks that take no options. Each is a single event listener that also produces the verdict.
 */
const INVARIANTS = {
  readsWereWritten: ReadsWereWritten,
  versionsNeverFall: VersionsNeverFall,
  oneVersionPerRequest: OneVersionPerRequest,
  storageKeepsAcknowledged: StorageKeepsAcknowledged,
} as const;

export function createStoreEvaluator(
  expectation: StoreExpectation,
  scenario: Scenario,
  registry: SinkRegistry,
  { settleTicks, mergeTicks }: SettleTimes,
): CheckEvaluator {
  const { cluster } = scenario;
  switch (expectation.check) {
    case 'replicated': {
      const copies = registry.replicaTracker(expectation.copies ?? cluster.store?.replicas ?? 0);
      return (_run, now) => replicated(copies, now, settleTicks, mergeTicks);
    }
    case 'noLostUpdates':
    case 'acknowledgedWritesSurvive':
    case 'deletesStayDeleted': {
      const { check } = expectation;
      if (check === 'noLostUpdates' || cluster.store?.clock === 'vector') {
        const tracker = registry.siblingTracker(scenario);
        return () => siblingReads(check, tracker);
      }
      const ledger = registry.staleReadDetector(scenario);
      const verdictOf =
        check === 'deletesStayDeleted' ? deletesStayDeleted : acknowledgedWritesSurvive;
      return () => verdictOf(ledger);
    }
    case 'replicasAgree': {
      const copies = registry.replicaTracker(cluster.store?.replicas ?? 0);
      const forgotten = registry.purgeTracker();
      return (_run, now) => replicasAgree(copies, forgotten, now, settleTicks, mergeTicks);
    }
    case 'writesReachQuorum': {
      const sink = registry.writesReachQuorum();
      return () => sink.verdict();
    }
    case 'readsAreMonotone': {
      const sink = registry.withPurgeTracker(ReadsAreMonotone);
      return () => sink.verdict();
    }
    case 'quorumsKeepAcknowledged': {
      const sink = registry.quorumsKeepAcknowledged();
      return () => sink.verdict();
    }
    case 'quorumsMeet': {
      const sink = registry.withPurgeTracker(QuorumsMeet);
      return () => sink.verdict();
    }
    case 'readsWereWritten':
    case 'versionsNeverFall':
    case 'oneVersionPerRequest':
    case 'storageKeepsAcknowledged': {
      const sink = registry.of<EventSink & { verdict(): RawVerdict }>(
        INVARIANTS[expectation.check],
      );
      return () => sink.verdict();
    }
    case 'linearizable': {
      const check = new LinearizableCheck(scenario, expectation);
      registry.add(check.recorder);
      return () => check.verdict();
    }
    case 'lemmasHold': {
      const lemmas = registry.add(new LemmasHold(scenario));
      if (scenario.cluster.store?.atomic === true) registry.add(lemmas.purge);
      return (run) => lemmas.verdict(run);
    }
    case 'locksAreExclusive': {
      const locks = registry.add(new LockChecks(scenario));
      return () => locks.exclusionVerdict();
    }
    case 'tokensNeverFall': {
      const locks = registry.add(new LockChecks(scenario));
      return () => locks.tokenVerdict();
    }
    case 'cacheCoherent': {
      const check = registry.add(new CacheCoherent(scenario));
      return () => check.verdict();
    }
    case 'availability': {
      const availability = registry.add(new AvailabilityCheck(expectation));
      return () => availability.verdict();
    }
    case 'healthyQuorumServes': {
      const check = registry.add(new HealthyQuorumServes(scenario, registry.health(scenario)));
      return (run, now) => check.verdict(run, now);
    }
    case 'outcome': {
      const outcomes = registry.of(ScriptedOutcomes);
      return (run) => outcomes.verdict(run, expectation);
    }
  }
}
