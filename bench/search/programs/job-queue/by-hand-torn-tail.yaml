# A short write tears a record and stops the broker. It crashes again before the next compaction.
apps:
  - { name: broker, run: ./broker.js, env: { BUG: torn-tail } }
  - { name: worker, run: ./worker.js, copies: 3, env: { SELF: $NAME } }
  - { run: ./client.mjs, client: true }
faults:
  - { at: 2s, interrupt: { with: short-write, call: write, apps: [broker], restartAfter: 200ms } }
  - { at: 6s, crash: { nodes: broker, restartAfter: 200ms } }
