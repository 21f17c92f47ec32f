/** A short, fixed fault schedule for the harness of `make test-cluster`. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RandomRoot } from '../../src/simulation/random';
import { APPLICATION } from '../support/cli-program';
import { sweep } from '../support/trials';
import type { FaultStep } from './faults';
import { ClusterHarness } from './harness';

const STEPS: readonly FaultStep[] = [
  { fault: 'disk full', node: 2, operations: 50 },
  { fault: 'paused', node: 3, operations: 50 },
  { fault: 'all nodes restarted in turn', node: 1, operations: 0 },
  { fault: 'slow disk', node: 2, operations: 0 },
  { fault: 'first node wiped', node: 1, operations: 50 },
  { fault: 'restored from an old backup', node: 3, operations: 50 },
  { fault: 'clock jumped forward', node: 2, operations: 50 },
  { fault: 'killed while another node joins', node: 3, operations: 50 },
  { fault: 'all nodes restarted on new ports', node: 1, operations: 0 },
];

const PINNED = STEPS.filter(({ fault }) => fault === 'paused' || fault === 'first node wiped');

test.each(sweep<{ steps: readonly FaultStep[] }>([{ steps: PINNED }], [{ steps: STEPS }]))(
  'a cluster of real processes stays linearizable and available under $steps.length faults, and its recordings replay',
  async ({ steps }) => {
    const directory = mkdtempSync(join(tmpdir(), 'ringsim-trial-'));
    const harness = new ClusterHarness({
      application: APPLICATION,
      directory,
      recordings: join(directory, 'recordings'),
      random: new RandomRoot('1'),
    });
    try {
      await harness.start();
      for (const step of steps) await harness.injectFault(step);
      await harness.readAll();
      expect(await harness.verifyRecordings()).toContain('The replay matches all');
    } finally {
      await harness.stop();
      rmSync(directory, { recursive: true });
    }
  },
  600_000,
);
