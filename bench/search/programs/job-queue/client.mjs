import assert from 'node:assert';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, withFaults } from 'ringsim/check';
import rpc from './rpc.js';

const { call } = rpc;
const STEPS = 3;
const accepted = new Map(); // The checkpoints that the client has seen for each job that the broker accepted.

await withFaults(async () => {
  const until = performance.now() + 24_000;
  for (let count = 1; performance.now() < until; count++) {
    try {
      await call('broker', '/submit', { id: `job${count}`, steps: STEPS });
      accepted.set(`job${count}`, []);
      const { job } = await call('broker', '/job', { id: `job${count - 1}` });
      if (job) accepted.set(job.id, job.checkpoints);
    } catch {
      // A job whose submission got no answer may or may not exist.
    }
    await sleep(1000 + Math.random() * 400);
  }
});

await eventually(() => call('broker', '/submit', { id: 'last', steps: STEPS }));
accepted.set('last', []);
for (const [id, seen] of accepted) {
  const job = await eventually(async () => {
    const { job } = await call('broker', '/job', { id });
    assert.ok(!job || job.checkpoints.length >= STEPS, `${id} has not finished`);
    return job;
  });
  assert.ok(job, `${id} was accepted, but is lost`);
  assert.equal(job.checkpoints.length, STEPS, `the number of checkpoints of ${id}`);
  assert.deepEqual(
    job.checkpoints.slice(0, seen.length),
    seen,
    `a saved checkpoint of ${id} has changed`,
  );
  for (const [step, { input }] of job.checkpoints.entries()) {
    const expected = job.checkpoints[step - 1]?.output ?? id;
    assert.equal(
      input,
      expected,
      `step ${step} of ${id} started from ${input} instead of ${expected}`,
    );
  }
}
