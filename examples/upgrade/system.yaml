# Each version works alone. A search finds the bug of a cluster that runs both.
apps:
  - { name: shop, run: ./v1.js, upgrade: ./v2.js, copies: 2, env: { SELF: $NAME } }
  - { run: ./client.mjs, client: true }
