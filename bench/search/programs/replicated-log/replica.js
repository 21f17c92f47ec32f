// A replica of an append-only log. The primary acknowledges an entry once it and its backup have both synced it.
// Bugs, selected by BUG (views.js has another):
//   no-fencing: a replica accepts entries from the primary of an earlier view.
//   forget-ids: a backup does not index the IDs it receives, so a retry after a fail-over is appended twice.
//   keep-tail: a former primary that becomes a backup keeps its unacknowledged entries. Needs two faults.
const { setTimeout: sleep } = require('node:timers/promises');
const disk = require('./disk');
const { call, failure, serve } = require('./rpc');

const { BUG, SELF } = process.env;
const FILE = 'entries.log';
const BATCH = 10;

const encode = (entries) => entries.map((entry) => `${JSON.stringify(entry)}\n`).join('');
const agrees = (entry, viewNumber) => BUG === 'keep-tail' || entry.view === viewNumber;
let log; // Entries of the form { id, view }.
let positions; // The index in the log of each ID.
let view = { number: 0 };
let readyIn = 0; // The latest view in which this replica, as primary, brought its backup up to date.
let cursor = 0; // An estimate of how many entries the backup has.

function rewrite(entries) {
  disk.replace(FILE, encode(entries));
  log = entries;
  positions = new Map(log.map(({ id }, index) => [id, index]));
}

function extend(entries) {
  disk.append(FILE, encode(entries));
  for (const entry of entries) {
    if (BUG !== 'forget-ids' || view.primary === SELF) positions.set(entry.id, log.length);
    log.push(entry);
  }
}

// Returns the present length of the log, once the backup has that many entries and has confirmed the view.
async function replicate() {
  const { number, primary, backup } = view;
  if (primary !== SELF) throw failure(421, 'not the primary');
  const length = log.length;
  let reply = { next: cursor };
  do {
    const from = reply.next;
    const entries = log.slice(from, from + BATCH);
    reply = await call(backup, '/replicate', {
      number,
      from,
      previous: log[from - 1]?.view,
      entries,
    });
    if (view.number !== number) throw failure(421, 'the view has changed');
    cursor = reply.next;
  } while (!reply.matched || reply.next < length);
  readyIn = number;
  return length;
}

function receive({ number, from, previous, entries }) {
  if (number !== view.number && BUG !== 'no-fencing')
    throw failure(409, `in view ${view.number}, not ${number}`);
  if (from > log.length) return { matched: false, next: log.length };
  if (from > 0 && !agrees(log[from - 1], previous)) return { matched: false, next: from - 1 };
  const fresh = entries.findIndex(
    (entry, i) => from + i >= log.length || !agrees(log[from + i], entry.view),
  );
  if (fresh >= 0) {
    if (from + fresh < log.length) rewrite(log.slice(0, from + fresh));
    extend(entries.slice(fresh));
  }
  return { matched: true, next: from + entries.length };
}

async function append({ id }) {
  if (view.primary !== SELF) throw failure(421, 'not the primary');
  if (!positions.has(id)) extend([{ id, view: view.number }]);
  const index = positions.get(id);
  await replicate();
  return { index };
}

async function sendHeartbeats() {
  for (;;) {
    const latest = await call('views', '/heartbeat', { name: SELF, readyIn }).catch(() => view);
    if (latest.number > view.number) {
      view = latest;
      cursor = log.length;
    }
    if (view.primary === SELF && readyIn !== view.number)
      replicate().catch((error) => console.log(error.message));
    await sleep(600);
  }
}

// Rewriting the file drops a torn last line, and makes everything else that was read durable.
rewrite(
  disk
    .read(FILE)
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line)),
);
sendHeartbeats();
const ids = (length) => log.slice(0, length).map(({ id }) => id);
serve({
  '/append': append,
  '/replicate': receive,
  '/read': async () => ids(await replicate()),
  '/dump': () => ids(log.length),
});
