// A worker. Each step of a job turns the output of the step before it into a new output, which differs on every try.
// This file has no bugs; broker.js lists them.
const { randomBytes } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const { call, serve } = require('./rpc');

const { SELF } = process.env;
let current = null;

async function compute(id, step) {
  await sleep(400 + Math.random() * 400);
  return `${id}.${step}.${randomBytes(3).toString('hex')}`;
}

// Repeats the request until the broker answers, and returns whether this worker still had the lease.
async function save(checkpoint) {
  for (;;) {
    try {
      await call('broker', '/checkpoint', checkpoint);
      return true;
    } catch (error) {
      if (error.status === 409) return false;
      await sleep(500);
    }
  }
}

async function run({ id, steps, attempt, checkpoints }) {
  let input = checkpoints.at(-1)?.output ?? id;
  for (let step = checkpoints.length; step < steps; step++) {
    const output = await compute(id, step);
    if (!(await save({ id, worker: SELF, attempt, step, input, output }))) return;
    input = output;
  }
}

async function work() {
  for (;;) {
    const { job } = await call('broker', '/claim', { worker: SELF }).catch(() => ({ job: null }));
    current = job?.id ?? null;
    await (job ? run(job) : sleep(600));
  }
}

work();
serve({ '/status': () => ({ current }) });
