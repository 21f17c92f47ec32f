/**
 * Decides which of the operations that are still in progress at the end of a run count as
 * unanswered. Leaving out all of them would hide an outage that lasts until the end, because its
 * operations are still being retried. Counting all of them would blame a healthy cluster for the
 * requests of the last moment.
 */

import type { RunRecord } from '../../history/run';
import { ATTEMPT_TICKS } from '../../node/client/cluster-client';
import { workloadClientsOf } from '../../scenario/model/machines';

/** An operation in progress. `client` is 0 or less if the scenario submitted it directly to a node. */
export interface PendingOperation {
  readonly client: number;
  readonly since: number;
}

export type OverdueTest = (operation: PendingOperation) => boolean;

/**
 * Returns whether an operation has outlasted the timeout of its first attempt when a run ends.
 * @param now the first tick that was not run
 */
export function overdueAtEndOf(
  { scenario, counts }: RunRecord,
  now = counts.ticks ?? scenario.durationTicks,
): OverdueTest {
  const clients = workloadClientsOf(scenario);
  const timeoutOf = (client: number): number => {
    if (client <= 0) return scenario.cluster.store?.operationTimeoutTicks ?? Infinity;
    // A program may have exited without waiting for its operation.
    if (clients === undefined || client > clients.count) return Infinity;
    return client <= (clients.libraryCount ?? 0) ? ATTEMPT_TICKS : clients.timeoutTicks;
  };
  return ({ client, since }) => since + timeoutOf(client) < now;
}
