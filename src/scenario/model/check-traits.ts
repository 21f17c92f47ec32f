/** What each check needs and asserts. `analysis/checks/evaluators.ts` has the code of each. */

import type { CheckOptions } from '../generated/validators';

/**
 * What a check reads: aggregate counts, every node's membership view, the ring, the internals of the
 * built-in store, the records that a transparent store also shows, only what clients observe,
 * which every custom store shows, or how the nodes of a custom store answer and place keys.
 */
type Input = 'counts' | 'views' | 'ring' | 'replicas' | 'records' | 'clients' | 'customStore';

/**
 * `safety` holds at all times, and `convergence` once the cluster has recovered from all faults. No
 * settings guarantee `performance` under faults.
 */
type Property = 'safety' | 'convergence' | 'performance';

/** Whether a failure cites the event that shows it, or an earlier write or ring change. */
type Evidence = 'effect' | 'cause';

type Assumption =
  /** Each write stores its own value in one round trip, unlike an atomic operation. */
  | 'plainWrites'
  /** Concurrent writes are not kept as siblings. */
  | 'singleValue'
  /** No cache answers a read without validating it. */
  | 'freshReads'
  /** Nothing else is certain to repair a replica that missed the last write of a key. */
  | 'antiEntropy'
  /** A live node that was removed from its peers' views returns to them. */
  | 'readmission'
  /** Every attempt of a write has the same version. */
  | 'oneStamp';

function row<I extends Input, P extends Property>(
  reads: I,
  property: P,
  cites: Evidence,
  assumes: readonly Assumption[],
) {
  return { reads, property, cites, assumes };
}

export const CHECK_TRAITS = {
  viewsAgree: row('views', 'convergence', 'effect', ['readmission']),
  failedRemoved: row('views', 'convergence', 'effect', []),
  noFalseRemovals: row('views', 'performance', 'effect', []),
  newerIncarnations: row('views', 'safety', 'effect', []),
  conforms: row('views', 'performance', 'effect', []),
  oneRingPerEpoch: row('ring', 'safety', 'effect', []),
  // Ring states spread only among the members of each other's views.
  ringChangesFinish: row('ring', 'convergence', 'cause', ['readmission']),
  healthyQuorumServes: row('replicas', 'safety', 'effect', []),
  healthyQuorumStaysFast: row('replicas', 'safety', 'effect', []),
  replicated: row('records', 'convergence', 'cause', ['antiEntropy']),
  stabilizes: row('records', 'convergence', 'cause', ['readmission']),
  acknowledgedWritesSurvive: row('clients', 'safety', 'effect', ['plainWrites', 'freshReads']),
  noLostUpdates: row('replicas', 'safety', 'effect', ['plainWrites']),
  deletesStayDeleted: row('clients', 'safety', 'effect', ['plainWrites', 'freshReads']),
  readsWereWritten: row('clients', 'safety', 'effect', ['plainWrites']),
  writesReachQuorum: row('records', 'safety', 'effect', ['plainWrites']),
  coordinatorsAnswer: row('customStore', 'safety', 'cause', []),
  placementsAgree: row('customStore', 'safety', 'cause', []),
  replicasAgree: row('records', 'convergence', 'cause', ['antiEntropy']),
  goesQuiet: row('replicas', 'convergence', 'effect', ['readmission']),
  readsAreMonotone: row('replicas', 'safety', 'effect', ['freshReads']),
  linearizable: row('clients', 'safety', 'effect', ['singleValue', 'freshReads']),
  lemmasHold: row('replicas', 'safety', 'effect', []),
  locksAreExclusive: row('replicas', 'safety', 'effect', []),
  tokensNeverFall: row('replicas', 'safety', 'effect', []),
  cacheCoherent: row('replicas', 'safety', 'effect', []),
  versionsNeverFall: row('replicas', 'safety', 'effect', []),
  quorumsMeet: row('replicas', 'safety', 'effect', ['plainWrites']),
  quorumsKeepAcknowledged: row('replicas', 'safety', 'cause', []),
  oneVersionPerRequest: row('replicas', 'safety', 'effect', [
    'plainWrites',
    'singleValue',
    'oneStamp',
  ]),
  storageKeepsAcknowledged: row('replicas', 'safety', 'effect', []),
  damageIsNotHidden: row('replicas', 'safety', 'effect', []),
  recovers: row('clients', 'performance', 'effect', []),
  availability: row('clients', 'performance', 'effect', []),
  messageLoad: row('counts', 'performance', 'effect', []),
  detectionTime: row('counts', 'performance', 'effect', []),
  disseminationTime: row('counts', 'performance', 'effect', []),
  falseSuspicions: row('counts', 'performance', 'effect', []),
  outcome: row('clients', 'performance', 'effect', []),
  invariants: row('counts', 'safety', 'effect', []),
  eventually: row('counts', 'convergence', 'effect', []),
  appsPass: row('counts', 'safety', 'effect', []),
  assertion: row('counts', 'performance', 'effect', []),
  sometimes: row('counts', 'safety', 'effect', []),
} satisfies Record<keyof CheckOptions, ReturnType<typeof row>>;

type Traits = typeof CHECK_TRAITS;

/** The checks with the given input that settings can guarantee under faults. */
export type GuaranteeOn<I extends Input> = {
  [K in keyof Traits]: Traits[K] extends { reads: I; property: 'safety' | 'convergence' }
    ? K
    : never;
}[keyof Traits];

/** Returns undefined for a failure that is not a check's, such as a crash or a course test. */
export function traitsOfCheck(name: string): ReturnType<typeof row> | undefined {
  return CHECK_TRAITS[name as keyof Traits];
}

export function assumes(check: keyof CheckOptions, assumption: Assumption): boolean {
  return CHECK_TRAITS[check].assumes.includes(assumption);
}

export function needsStore(check: keyof CheckOptions): boolean {
  return !['counts', 'views'].includes(CHECK_TRAITS[check].reads);
}

/** The checks of the promises that limits.md makes under "Availability". */
export const AVAILABILITY_CHECKS = ['healthyQuorumServes', 'healthyQuorumStaysFast'] as const;

export function isAvailabilityCheck(name: string): boolean {
  return AVAILABILITY_CHECKS.some((each) => each === name);
}

export function isConvergenceCheck(name: string): boolean {
  return traitsOfCheck(name)?.property === 'convergence';
}

/** Whether a check examines the store's keys, as clients or replicas see them. */
export function readsData(name: string): boolean {
  return ['clients', 'records', 'replicas'].includes(traitsOfCheck(name)?.reads ?? '');
}
