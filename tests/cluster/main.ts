/** `make test-cluster`: a cluster of real processes with clients and faults, for an hour or `MINUTES`. */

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
    console.error('MINUTES has to be a number above 0');
    process.exitCode = 2;
    return;
  }
  const seed = process.env['SEED'] ?? String(Date.now());
  const folder = mkdtempSync(join(tmpdir(), 'ringsim-cluster-'));
  console.log(`Three nodes with clients and faults, for ${minutes} min, SEED=${seed}`);
  const application = join(__dirname, '..', 'Application');
  const random = new RandomRoot(seed);
  const plan = planOf(random.stream('faults'), NODES);
  const trial = new Trial({ application, folder, random });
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
    console.log(`${(error as Error).message}\n\nFAILED after ${trial.summary}.`);
    console.log(`SEED=${seed} has the same faults again, at other moments.`);
    console.log(`What nodes stored and said is in ${folder}`);
    process.exitCode = 1;
    return;
  } finally {
    await trial.end();
  }
  rmSync(folder, { recursive: true });
  console.log(`All is explained: ${trial.summary}.`);
}

void main();
