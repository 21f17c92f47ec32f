apps:
  - { name: broker, run: ./broker.js, env: { BUG: none } }
  - { name: worker, run: ./worker.js, copies: 3, env: { SELF: $NAME } }
  - { run: ./client.mjs, client: true }
