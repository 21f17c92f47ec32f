# The client upgrades one server itself. The bug that this shows is not fixed yet.
apps:
  - { name: shop, run: ./v1.js, upgrade: ./v2.js, copies: 2, env: { SELF: $NAME } }
  - { run: ./mixed.mjs, client: true }
knownFailures: [an old shop understands]
