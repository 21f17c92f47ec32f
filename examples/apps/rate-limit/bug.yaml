name: INCR, then EXPIRE
duration: 16s
cluster: { nodes: 3, preset: production }
apps:
  - { run: ./bug.mjs, at: 2s, restartAfter: 1s, env: { REDIS_URL: $REDIS_URL } }
  - { run: ./audit.mjs, at: 15s, mustFinish: true, env: { REDIS_URL: $REDIS_URL } }
expect: [appsPass]
