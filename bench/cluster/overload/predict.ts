/** Runs the plan in the simulator. Its only input from the real cluster is the usual request rate. */

import { writeFileSync } from 'node:fs';
import { createApplication } from '../../../src/application/create-application';
import { isAnswered } from '../../../src/history/operation-span';
import { requestKey, type RequestKey } from '../../../src/history/request-key';
import { loadScenario } from '../../../src/inputs/load-scenario';
import {
  CONNECTIONS,
  DEADLINE_MS,
  IN_FLIGHT,
  KEYS,
  PERIOD_MS,
  PERIODS,
  Successes,
  USUAL_LOAD,
} from './plan';

/** The time for the cluster to form, and for the clients to reach a steady state. */
const START_MS = 5_000;
const TRIAL_MICROS = 200;

/** @param file where to write the scenario, which `ringsim run` can then repeat */
export function predict(rate: number, file: string): Successes {
  // Choose the time per message that gives the simulated cluster the capacity of the real one.
  const closed = { clients: IN_FLIGHT, thinkTime: '1ms' };
  const capacity = (1000 * simulate(file, TRIAL_MICROS, 1, closed, []).length) / PERIOD_MS;
  const intervalMs = Math.round((1000 * CONNECTIONS) / rate);
  const successes = new Successes((1000 * CONNECTIONS) / intervalMs);
  const micros = Math.round((TRIAL_MICROS * capacity * USUAL_LOAD) / successes.rate);
  const faults = PERIODS.flatMap(({ slow, surge }, i): object[] => {
    const at = `${START_MS + i * PERIOD_MS}ms`;
    const change = { by: slow ?? surge, for: `${PERIOD_MS}ms` };
    if (slow !== undefined) return [{ at, slow: { nodes: ['n1', 'n2', 'n3'], ...change } }];
    return surge === undefined ? [] : [{ at, surge: change }];
  });
  const open = { clients: CONNECTIONS, ratePerClient: `1/${intervalMs}ms` };
  for (const times of simulate(file, micros, PERIODS.length, open, faults)) successes.add(...times);
  return successes;
}

/** Returns when each successful request was sent and answered, relative to `START_MS`. */
function simulate(file: string, micros: number, periods: number, pace: object, faults: object[]) {
  const scenario = {
    duration: `${START_MS + periods * PERIOD_MS}ms`,
    cluster: { nodes: 3, preset: 'production', cpu: { perMessage: `${micros}us` } },
    network: { latency: '1ms', selfMessages: 'local' },
    workload: {
      ...pace,
      from: '2s',
      keys: { count: KEYS, preload: true },
      mix: { read: '50%', put: '50%' },
      timeout: `${DEADLINE_MS}ms`,
      retries: 0,
    },
    faults,
  };
  writeFileSync(file, JSON.stringify(scenario, undefined, 2));
  const application = createApplication(loadScenario(file), '1');
  const sentAt = new Map<RequestKey, number>();
  const successes: [number, number][] = [];
  application.kernel.subscribe({
    kinds: ['asked', 'answered'],
    on: ({ kind, time, data }) => {
      if (kind === 'asked') sentAt.set(requestKey(data), time - START_MS);
      else if (time >= START_MS && isAnswered(data))
        successes.push([sentAt.get(requestKey(data))!, time - START_MS]);
    },
  });
  application.advance();
  return successes;
}
