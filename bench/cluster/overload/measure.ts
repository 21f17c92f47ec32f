/** Runs the plan against real processes. */

import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Processes, until } from '../processes';
import type { System } from '../systems';
import { connect, type Connection } from './connections';
import { CONNECTIONS, IN_FLIGHT, KEYS, PERIOD_MS, PERIODS, Successes, USUAL_LOAD } from './plan';

/** Each node's usual share of a core. It leaves the load generator a core of its own. */
const CORES = 0.2;
const SEND_INTERVAL_MS = 5;
const VALUE = 'x'.repeat(10);

export async function measure(system: System, processes: Processes): Promise<Successes> {
  const ports = await system.start(processes);
  const connections: Connection[] = [];
  try {
    for (let i = 0; i < CONNECTIONS; i++)
      connections.push(await connect(system, ports[i % ports.length]!));
    await until('a successful write', () => connections[0]!.send('k0', VALUE));
    // Warm up, which also creates the keys.
    await closedLoop(connections, 3 * PERIOD_MS);
    processes.limitCpu(CORES);
    const capacity = await closedLoop(connections, 2 * PERIOD_MS);
    return await openLoop(connections, processes, USUAL_LOAD * capacity);
  } finally {
    for (const connection of connections) connection.close();
  }
}

function request(connection: Connection): Promise<boolean> {
  return connection.send(`k${randomInt(KEYS)}`, randomInt(2) === 0 ? VALUE : undefined);
}

/** Resolves to the successful requests per second. */
async function closedLoop(connections: readonly Connection[], ms: number): Promise<number> {
  const startedAt = performance.now();
  let successes = 0;
  const callers = Array.from({ length: IN_FLIGHT }, async (_, i) => {
    while (performance.now() - startedAt < ms)
      if (await request(connections[i % CONNECTIONS]!)) successes++;
  });
  await Promise.all(callers);
  return (1000 * successes) / (performance.now() - startedAt);
}

async function openLoop(
  connections: readonly Connection[],
  processes: Processes,
  rate: number,
): Promise<Successes> {
  const successes = new Successes(rate);
  const startedAt = performance.now();
  const now = () => performance.now() - startedAt;
  let dueAt = 0;
  for (const [i, { slow = 1, surge = 1 }] of PERIODS.entries()) {
    processes.limitCpu(CORES / slow);
    for (; dueAt < (i + 1) * PERIOD_MS; dueAt += 1000 / (rate * surge)) {
      while (now() < dueAt) await sleep(SEND_INTERVAL_MS);
      // Latency counts from when a request was due, so a late sender cannot hide a delay.
      const sentAt = dueAt;
      void request(connections[randomInt(CONNECTIONS)]!).then((isOk) => {
        if (isOk) successes.add(sentAt, now());
      });
    }
  }
  return successes;
}
