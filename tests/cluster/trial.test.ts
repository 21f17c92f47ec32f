/** Nodes as real processes, with clients and faults: half a minute of what `make test-cluster` does for an hour. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RandomRoot } from '../../src/simulation/random';
import { APPLICATION } from '../support/cli-program';
import type { Step } from './faults';
import { Trial } from './trial';

const STEPS: readonly Step[] = [
  { fault: 'out of room', node: 2, answers: 50 },
  { fault: 'paused', node: 3, answers: 50 },
  { fault: 'first node wiped', node: 1, answers: 50 },
  { fault: 'clock ahead and back', node: 2, answers: 50 },
  { fault: 'killed while another joins', node: 3, answers: 50 },
  { fault: 'on new ports with all others', node: 1, answers: 0 },
];

test('whatever befalls nodes, each answer is explained by those before', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ringsim-trial-'));
  const trial = new Trial({ application: APPLICATION, folder, random: new RandomRoot('1') });
  try {
    await trial.begin();
    for (const step of STEPS) await trial.live(step);
    await trial.readAll();
  } finally {
    await trial.end();
    rmSync(folder, { recursive: true });
  }
}, 600_000);
