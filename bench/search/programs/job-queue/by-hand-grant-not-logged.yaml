# The broker crashes just after it grants a lease, and grants the same job again.
apps:
  - { name: broker, run: ./broker.js, env: { BUG: grant-not-logged } }
  - { name: worker, run: ./worker.js, copies: 3, env: { SELF: $NAME } }
  - { run: ./client.mjs, client: true }
faults:
  - { at: 1900ms, crash: { nodes: broker, restartAfter: 500ms } }
