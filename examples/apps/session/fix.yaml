name: compare-and-set of a session
duration: 8s
cluster: { nodes: 3, preset: production }
apps:
  - { run: ./fix.mjs, args: [pear], at: 2s, env: { REDIS_URL: $REDIS_URL } }
  - { run: ./fix.mjs, args: [plum], at: 2300ms, env: { REDIS_URL: $REDIS_URL } }
expect: [appsPass]
