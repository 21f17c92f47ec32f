// A job queue with a write-ahead log. A worker leases a job, and saves a checkpoint after each of its steps.
// When a lease expires, another worker continues from the last checkpoint, with a higher attempt number.
// Bugs, selected by BUG:
//   late-checkpoint: a worker that has lost its lease can still save the next step of the job.
//   grant-not-logged: a lease is not logged until its first checkpoint, so a restart can reuse its attempt number.
//   orphaned-lease: recovery does not restart the timers of leases, so one that nobody renews never expires.
//   torn-tail: recovery appends after a torn record, so the next recovery loses what follows it. Needs two faults.
const disk = require('./disk');
const { failure, serve } = require('./rpc');

const { BUG } = process.env;
const LEASE = 2000;
const COMPACT_AFTER = 40;

let state = { sequence: 0, jobs: {} };
let recordsInLog = 0;
const deadlines = new Map();

const finished = (job) => job.checkpoints.length >= job.steps;
const renew = (job) => deadlines.set(job.id, performance.now() + LEASE);

function apply({ sequence, type, id, steps, worker, attempt, checkpoint }) {
  const job = state.jobs[id];
  if (type === 'submit') state.jobs[id] = { id, steps, worker: null, attempt: 0, checkpoints: [] };
  if (type === 'grant' || type === 'checkpoint') Object.assign(job, { worker, attempt });
  if (type === 'checkpoint') job.checkpoints.push(checkpoint);
  if (type === 'expire' || (type === 'checkpoint' && finished(job))) job.worker = null;
  state.sequence = sequence;
}

function compact() {
  disk.replace('snapshot.json', JSON.stringify(state));
  disk.replace('queue.log', '');
  recordsInLog = 0;
}

function commit(change) {
  const record = { sequence: state.sequence + 1, ...change };
  if (BUG !== 'grant-not-logged' || record.type !== 'grant')
    disk.append('queue.log', `${JSON.stringify(record)}\n`);
  apply(record);
  if (++recordsInLog >= COMPACT_AFTER) compact();
}

function parseLog(text) {
  const records = [];
  for (const line of text.split('\n').slice(0, -1)) {
    try {
      records.push(JSON.parse(line));
    } catch {
      break;
    }
  }
  return records;
}

function recover() {
  const snapshot = disk.read('snapshot.json');
  if (snapshot) state = JSON.parse(snapshot);
  const text = disk.read('queue.log');
  for (const record of parseLog(text)) {
    if (record.sequence > state.sequence) apply(record);
  }
  // Compaction drops a torn last record, and makes everything else that was read durable.
  if (BUG !== 'torn-tail' || !text) compact();
  if (BUG !== 'orphaned-lease')
    Object.values(state.jobs)
      .filter((job) => job.worker)
      .forEach(renew);
}

function expireLeases() {
  for (const [id, deadline] of deadlines) {
    if (deadline > performance.now()) continue;
    deadlines.delete(id);
    if (state.jobs[id].worker) commit({ type: 'expire', id });
  }
}

function submit({ id, steps }) {
  if (!state.jobs[id]) commit({ type: 'submit', id, steps });
  return { id };
}

function claim({ worker }) {
  const job = Object.values(state.jobs).find(
    (candidate) => !candidate.worker && !finished(candidate),
  );
  if (!job) return { job: null };
  commit({ type: 'grant', id: job.id, worker, attempt: job.attempt + 1 });
  renew(job);
  return { job };
}

function saveCheckpoint({ id, worker, attempt, step, input, output }) {
  const job = state.jobs[id];
  if (!job) throw failure(409, `${id} is unknown`);
  const isNext = step === job.checkpoints.length;
  const holdsLease = job.worker !== null && attempt === job.attempt;
  if (!holdsLease && !(BUG === 'late-checkpoint' && isNext))
    throw failure(409, `attempt ${attempt} of ${id} is over`);
  // Any other step is a repeated request, whose checkpoint is already saved.
  if (isNext)
    commit({ type: 'checkpoint', id, worker, attempt: job.attempt, checkpoint: { input, output } });
  renew(job);
  return { id };
}

recover();
setInterval(expireLeases, 250);
serve({
  '/submit': submit,
  '/claim': claim,
  '/checkpoint': saveCheckpoint,
  '/job': ({ id }) => ({ job: state.jobs[id] }),
});
