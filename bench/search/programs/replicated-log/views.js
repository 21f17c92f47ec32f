// The view service. It names a primary and a backup, and replaces either one when its heartbeats stop.
// Bugs, selected by BUG (replica.js has the others):
//   promote-unready: a backup is promoted although it has not caught up. Needs two faults.
const disk = require('./disk');
const { serve } = require('./rpc');

const { BUG } = process.env;
const REPLICAS = process.env.REPLICAS.split(',');
const DEAD_AFTER = 2000;

const lastSeen = new Map(REPLICAS.map((name) => [name, performance.now()]));
const alive = (name) => performance.now() - lastSeen.get(name) < DEAD_AFTER;
let view;

function publish(next) {
  disk.replace('view.json', JSON.stringify(next));
  view = next;
}

function replaceDeadMember() {
  const { number, primary, backup, ready } = view;
  const spare = REPLICAS.find((name) => name !== primary && name !== backup && alive(name));
  if (!spare) return;
  if (alive(primary) && !alive(backup)) {
    publish({ number: number + 1, primary, backup: spare, ready: false });
  } else if (!alive(primary) && alive(backup) && (ready || BUG === 'promote-unready')) {
    publish({ number: number + 1, primary: backup, backup: spare, ready: false });
  }
}

const saved = disk.read('view.json');
publish(
  saved
    ? JSON.parse(saved)
    : { number: 1, primary: REPLICAS[0], backup: REPLICAS[1], ready: false },
);
setInterval(replaceDeadMember, 250);
serve({
  '/view': () => view,
  '/heartbeat'({ name, readyIn }) {
    lastSeen.set(name, performance.now());
    if (name === view.primary && readyIn === view.number && !view.ready)
      publish({ ...view, ready: true });
    return view;
  },
});
