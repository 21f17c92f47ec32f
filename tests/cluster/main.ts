/**
 * `make test-cluster`: injects faults into a real cluster and checks linearizability and availability, for `MINUTES`
 * (60 by default). With `RECORD=1`, it also records the nodes, and replays and checks the recordings.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RandomRoot } from '../../src/simulation/random';
import { faultSchedule } from './faults';
import { NODES, ClusterHarness } from './harness';

const MINUTE_MS = 60_000;

async function main(): Promise<void> {
  const minutes = Number(process.env['MINUTES'] ?? 60);
  if (!(minutes > 0)) {
    console.error('MINUTES must be a positive number');
    process.exitCode = 2;
    return;
  }
  const seed = process.env['SEED'] ?? String(Date.now());
  const directory = mkdtempSync(join(tmpdir(), 'ringsim-cluster-'));
  console.log(`Injecting faults into a ${NODES}-node cluster for ${minutes} min, SEED=${seed}`);
  const application = join(__dirname, '..', 'Application');
  const random = new RandomRoot(seed);
  const plan = faultSchedule(random.stream('faults'), NODES);
  const recordings = process.env['RECORD'] === '1' ? join(directory, 'recordings') : undefined;
  const harness = new ClusterHarness({ application, directory, recordings, random });
  const startedAt = performance.now();
  const elapsedMinutes = () => (performance.now() - startedAt) / MINUTE_MS;
  let reportedMinutes = 0;
  try {
    await harness.start();
    while (elapsedMinutes() < minutes) {
      await harness.injectFault(plan.next().value);
      if (elapsedMinutes() < reportedMinutes + 1) continue;
      reportedMinutes = Math.floor(elapsedMinutes());
      console.log(`${reportedMinutes} min: ${harness.summary}`);
    }
    await harness.readAll();
    if (recordings !== undefined) console.log(await harness.verifyRecordings());
    console.log(harness.faultCounts);
  } catch (error) {
    console.log(harness.faultCounts);
    console.log(`${(error as Error).message}\n\nFAILED: ${harness.summary}.`);
    console.log(`SEED=${seed} repeats the fault schedule, but not its exact timing.`);
    console.log(`Data directories and node logs are in ${directory}`);
    process.exitCode = 1;
    return;
  } finally {
    await harness.stop();
  }
  rmSync(directory, { recursive: true });
  console.log(
    `PASSED: the history is linearizable, and single faults caused no errors. ${harness.summary}.`,
  );
}

void main();
