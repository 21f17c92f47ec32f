/** Builds the evaluator for each store check. */

import type { RunRecord } from '../../history/run';
import type { Expectation } from '../../scenario/expectation';
import type { Scenario } from '../../scenario/scenario';
import type { EventSink } from '../../node/events';
import { acknowledgedWritesSurvive } from './acknowledged-writes-survive';
import { Availability } from './availability';
import { deletesStayDeleted } from './deletes-stay-deleted';
import type { Folds } from './folds';
import { OneVersionPerRequest } from './one-version-per-request';
import { ScriptedOutcomes } from './outcome';
import { QuorumsMeet } from './quorums-meet';
import { ReadsAreMonotone } from './reads-are-monotone';
import { ReadsWereWritten } from './reads-were-written';
import { replicasAgree } from './replicas-agree';
import { replicated } from './replicated';
import { StorageKeepsAcknowledged } from './storage-keeps-acknowledged';
import type { Judged } from '../../history/verdict';
import { VersionsNeverFall } from './versions-never-fall';

/**
 * Evaluates a check after its sinks have seen the run. `now` is the first tick that was not run.
 */
export type StoreJudge = (run: RunRecord, now: number) => Judged;

type OfMembership =
  | 'viewsAgree'
  | 'failedRemoved'
  | 'noFalseRemovals'
  | 'messageLoad'
  | 'detectionTime'
  | 'disseminationTime'
  | 'falseSuspicions'
  | 'sometimes';

export type StoreExpectation = Exclude<Expectation, { readonly check: OfMembership }>;

/** How long the cluster may take to restore missing replicas. */
interface Patience {
  readonly settleTicks: number;
  /** Extra time allowed if live nodes were removed from views. */
  readonly mergeTicks: number;
}

/** Checks whose sink takes no arguments and produces its own verdict. */
const INVARIANTS = {
  readsWereWritten: ReadsWereWritten,
  versionsNeverFall: VersionsNeverFall,
  oneVersionPerRequest: OneVersionPerRequest,
  storageKeepsAcknowledged: StorageKeepsAcknowledged,
} as const;

export function judgeOfStore(
  expectation: StoreExpectation,
  scenario: Scenario,
  folds: Folds,
  { settleTicks, mergeTicks }: Patience,
): StoreJudge {
  const { cluster } = scenario;
  switch (expectation.check) {
    case 'replicated': {
      const copies = folds.copies(expectation.copies ?? cluster.store?.replicas ?? 0);
      return (_run, now) => replicated(copies, now, settleTicks, mergeTicks);
    }
    case 'acknowledgedWritesSurvive': {
      const ledger = folds.ledger(scenario);
      return () => acknowledgedWritesSurvive(ledger);
    }
    case 'deletesStayDeleted': {
      const ledger = folds.ledger(scenario);
      return () => deletesStayDeleted(ledger);
    }
    case 'replicasAgree': {
      const copies = folds.copies(cluster.store?.replicas ?? 0);
      const forgotten = folds.forgotten();
      return (_run, now) => replicasAgree(copies, forgotten, now, settleTicks, mergeTicks);
    }
    case 'writesReachQuorum': {
      const fold = folds.writesReachQuorum();
      return () => fold.verdict();
    }
    case 'readsAreMonotone': {
      const fold = folds.withForgotten(ReadsAreMonotone);
      return () => fold.verdict();
    }
    case 'quorumsKeepAcknowledged': {
      const fold = folds.quorumsKeepAcknowledged();
      return () => fold.verdict();
    }
    case 'quorumsMeet': {
      const fold = folds.withForgotten(QuorumsMeet);
      return () => fold.verdict();
    }
    case 'readsWereWritten':
    case 'versionsNeverFall':
    case 'oneVersionPerRequest':
    case 'storageKeepsAcknowledged': {
      const fold = folds.of<EventSink & { verdict(): Judged }>(INVARIANTS[expectation.check]);
      return () => fold.verdict();
    }
    case 'availability': {
      const availability = folds.add(new Availability(expectation));
      return () => availability.verdict();
    }
    case 'outcome': {
      const outcomes = folds.of(ScriptedOutcomes);
      return (run) => outcomes.verdict(run, expectation);
    }
  }
}
