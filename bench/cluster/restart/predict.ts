/** Runs the plan in the simulator, through the library's public interface. */

import { cluster, runScenario, type StepSpec } from '../../../src';
import {
  DOWN_MS,
  KEYS,
  LIBRARY_CLIENTS,
  NODES,
  type Outcome,
  REDIS_CLIENTS,
  REQUESTS_PER_SECOND,
  TIMEOUT_MS,
  WINDOW_MS,
} from './plan';

/** The time for the cluster to form, and for the clients to connect. */
const START_MS = 5_000;
/** The library gives up on a call after this time. */
const CALL_MS = 10_000;

/** @param startupMs how long a real process takes to open its port; a simulated one takes no time */
export function predict(waits: boolean, startupMs: number, seed: number): Outcome {
  const downFor = `${DOWN_MS + startupMs}ms` as const;
  const at = `${START_MS}ms` as const;
  // Without waiting, the next node stops when the process of the previous one is launched.
  const next = (stopped: 'n1' | 'n2', nodes: 'n2' | 'n3'): StepSpec => ({
    when: { event: 'stopped', node: stopped },
    after: `${DOWN_MS}ms`,
    stop: { nodes, restartAfter: downFor },
  });
  const faults: StepSpec[] = waits
    ? [{ at, rollingRestart: { downFor, gap: '0s' } }]
    : [{ at, stop: { nodes: 'n1', restartAfter: downFor } }, next('n1', 'n2'), next('n2', 'n3')];
  const scenario = cluster({
    duration: `${START_MS + WINDOW_MS + CALL_MS}ms`,
    nodes: NODES,
    preset: 'production',
    network: { latency: '1ms' },
    workload: {
      clients: LIBRARY_CLIENTS + REDIS_CLIENTS,
      libraryClients: LIBRARY_CLIENTS,
      ratePerClient: `${REQUESTS_PER_SECOND}/s`,
      keys: KEYS,
      mix: { read: '50%', put: '50%' },
      timeout: `${TIMEOUT_MS}ms`,
      retries: 0,
      from: '3s',
      to: `${START_MS + WINDOW_MS}ms`,
    },
    faults,
  });
  const { operations, plan } = runScenario(scenario, { seed });
  const requests = operations
    .filter(({ invokedAt }) => invokedAt >= START_MS)
    .map(({ client, outcome, invokedAt, completedAt = scenario.durationTicks }) => ({
      isLibrary: client! <= LIBRARY_CLIENTS,
      isOk: outcome === 'ok',
      ms: completedAt - invokedAt,
    }));
  return { requests, ms: plan.faults.at(-1)!.at - startupMs - START_MS };
}
