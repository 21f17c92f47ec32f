/**
 * `make test-cluster`: injects faults into a real cluster and checks linearizability, for `MINUTES`
 * (60 by default).
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RandomRoot } from '../../src/simulation/random';
import { planOf } from './faults';
import { NODES, Trial } from './trial';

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
  const plan = planOf(random.stream('faults'), NODES);
  const trial = new Trial({ application, directory, random });
  const begunAt = performance.now();
  const minutesGone = () => (performance.now() - begunAt) / MINUTE_MS;
  let told = 0;
  try {
    await trial.begin();
    while (minutesGone() < minutes) {
      await trial.live(plan.next().value);
      if (minutesGone() < told + 1) continue;
      told = Math.floor(minutesGone());
      console.log(`${told} min: ${trial.summary}`);
    }
    await trial.readAll();
    console.log(trial.incidentCounts);
  } catch (error) {
    console.log(trial.incidentCounts);
    console.log(`${(error as Error).message}\n\nFAILED: ${trial.summary}.`);
    console.log(`SEED=${seed} repeats the fault schedule, but not its exact timing.`);
    console.log(`Data directories and node logs are in ${directory}`);
    process.exitCode = 1;
    return;
  } finally {
    await trial.stop();
  }
  rmSync(directory, { recursive: true });
  console.log(`PASSED: the history is linearizable. ${trial.summary}.`);
}

void main();
