# The broker crashes after it logs a lease, but before the worker hears of it.
apps:
  - { name: broker, run: ./broker.js, env: { BUG: orphaned-lease } }
  - { name: worker, run: ./worker.js, copies: 3, env: { SELF: $NAME } }
  - { run: ./client.mjs, client: true }
faults:
  - { at: 300ms, interrupt: { with: crash, call: fsync, before: return, apps: [broker] } }
