name: an increment that the client resends
duration: 8s
cluster: { nodes: 3, preset: production }
apps:
  - { run: ./bug.mjs, at: 2s, env: { REDIS_URL: $REDIS_URL } }
expect: [appsPass]
