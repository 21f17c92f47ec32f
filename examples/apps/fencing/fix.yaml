name: a lock with a fencing token
duration: 10s
cluster: { nodes: 3, preset: production }
apps:
  - { run: ./fix.mjs, copies: 2, at: 2s, restartAfter: 1s, env: { REDIS_URL: $REDIS_URL } }
expect: [appsPass]
